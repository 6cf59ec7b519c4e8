package io.tamada.ctl.command;

import io.tamada.ctl.Ctl;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The registry of subcommands.
public final class Commands {

    private record Entry(Class<?> type, Function<Ctl, ?> maker) {}

    private static final Map<String, Entry> ALL = new TreeMap<>();

    static {
        add("chaos", ChaosCommand.class, ChaosCommand::new);
        add("clusters", ClustersCommand.class, ClustersCommand::new);
        add("completion", CompletionCommand.class, CompletionCommand::new);
        add("configure", ConfigureCommand.class, ConfigureCommand::new);
        add("demote-cluster", DemoteClusterCommand.class, DemoteClusterCommand::new);
        add("doctor", DoctorCommand.class, DoctorCommand::new);
        add("drain", DrainCommand.class, DrainCommand::new);
        add("dsn", DsnCommand.class, DsnCommand::new);
        add("edit-config", EditConfigCommand.class, EditConfigCommand::new);
        add("failover", FailoverCommand.class, FailoverCommand::new);
        add("flush", FlushCommand.class, FlushCommand::new);
        add("history", HistoryCommand.class, HistoryCommand::new);
        add("list", ListCommand.class, ListCommand::new);
        add("pause", PauseCommand.class, PauseCommand::new);
        add("promote-cluster", PromoteClusterCommand.class, PromoteClusterCommand::new);
        add("query", QueryCommand.class, QueryCommand::new);
        add("reinit", ReinitCommand.class, ReinitCommand::new);
        add("reload", ReloadCommand.class, ReloadCommand::new);
        add("remove", RemoveCommand.class, RemoveCommand::new);
        add("remove-member", RemoveMemberCommand.class, RemoveMemberCommand::new);
        add("remove-store-server", RemoveStoreServerCommand.class, RemoveStoreServerCommand::new);
        add("restart", RestartCommand.class, RestartCommand::new);
        add("resume", ResumeCommand.class, ResumeCommand::new);
        add("show-config", ShowConfigCommand.class, ShowConfigCommand::new);
        add("store-servers", StoreServersCommand.class, StoreServersCommand::new);
        add("switchover", SwitchoverCommand.class, SwitchoverCommand::new);
        add("tag", TagCommand.class, TagCommand::new);
        add("topology", TopologyCommand.class, TopologyCommand::new);
        add("undrain", UndrainCommand.class, UndrainCommand::new);
        add("upgrade", UpgradeCommand.class, UpgradeCommand::new);
        add("version", VersionCommand.class, VersionCommand::new);
        add("watch", WatchCommand.class, WatchCommand::new);
        add("why", WhyCommand.class, WhyCommand::new);
    }

    private Commands() {}

    private static <T> void add(String name, Class<T> type, Function<Ctl, T> maker) {
        ALL.put(name, new Entry(type, maker));
    }

    /// Adds the commands that the arguments name, or all if they name none. Building the model of
    /// every command takes longer than running most of them, so the general help gets only their
    /// summaries.
    public static void addTo(CommandLine line, Ctl ctl, String... arguments) {
        List<String> named = Arrays.stream(arguments).filter(ALL::containsKey).distinct().toList();
        boolean needsAll = named.isEmpty() || named.contains("completion");
        addHelp(line);
        boolean onlyListed = named.isEmpty() && Arrays.asList(arguments).contains("--help");
        ALL.forEach((name, entry) -> {
            if (onlyListed) {
                line.addSubcommand(name, summary(entry.type().getAnnotation(Command.class)));
            } else if (needsAll || named.contains(name)) {
                line.addSubcommand(name, entry.maker().apply(ctl));
                addHelp(line.getSubcommands().get(name));
            }
        });
    }

    private static CommandSpec summary(Command command) {
        CommandSpec spec = CommandSpec.create();
        spec.usageMessage().description(command.description());
        return spec;
    }

    private static void addHelp(@Nullable CommandLine command) {
        if (command != null) {
            command.getCommandSpec()
                    .addOption(
                            OptionSpec.builder("--help")
                                    .type(boolean.class)
                                    .arity("0")
                                    .usageHelp(true)
                                    .description("Show this message and exit.")
                                    .build());
        }
    }
}
