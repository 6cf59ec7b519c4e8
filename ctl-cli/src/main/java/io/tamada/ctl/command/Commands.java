package io.tamada.ctl.command;

import io.tamada.ctl.Ctl;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The registry of subcommands.
public final class Commands {

    private static final Map<String, Class<? extends CtlCommand>> ALL = new TreeMap<>();

    static {
        ALL.put("chaos", ChaosCommand.class);
        ALL.put("clusters", ClustersCommand.class);
        ALL.put("completion", CompletionCommand.class);
        ALL.put("configure", ConfigureCommand.class);
        ALL.put("demote-cluster", DemoteClusterCommand.class);
        ALL.put("doctor", DoctorCommand.class);
        ALL.put("drain", DrainCommand.class);
        ALL.put("dsn", DsnCommand.class);
        ALL.put("edit-config", EditConfigCommand.class);
        ALL.put("failover", FailoverCommand.class);
        ALL.put("flush", FlushCommand.class);
        ALL.put("history", HistoryCommand.class);
        ALL.put("list", ListCommand.class);
        ALL.put("pause", PauseCommand.class);
        ALL.put("promote-cluster", PromoteClusterCommand.class);
        ALL.put("query", QueryCommand.class);
        ALL.put("reinit", ReinitCommand.class);
        ALL.put("reload", ReloadCommand.class);
        ALL.put("remove", RemoveCommand.class);
        ALL.put("remove-member", RemoveMemberCommand.class);
        ALL.put("remove-store-server", RemoveStoreServerCommand.class);
        ALL.put("restart", RestartCommand.class);
        ALL.put("resume", ResumeCommand.class);
        ALL.put("show-config", ShowConfigCommand.class);
        ALL.put("store-servers", StoreServersCommand.class);
        ALL.put("switchover", SwitchoverCommand.class);
        ALL.put("tag", TagCommand.class);
        ALL.put("topology", TopologyCommand.class);
        ALL.put("undrain", UndrainCommand.class);
        ALL.put("upgrade", UpgradeCommand.class);
        ALL.put("version", VersionCommand.class);
        ALL.put("watch", WatchCommand.class);
        ALL.put("why", WhyCommand.class);
    }

    private Commands() {}

    /// Adds the commands that the arguments name, or all if they name none. Building the model of
    /// every command takes longer than running most of them, so the general help gets only their
    /// summaries.
    public static void addTo(CommandLine line, Ctl ctl, String... arguments) {
        List<String> named = Arrays.stream(arguments).filter(ALL::containsKey).distinct().toList();
        boolean needsAll = named.isEmpty() || named.contains("completion");
        addHelp(line);
        boolean onlyListed = named.isEmpty() && Arrays.asList(arguments).contains("--help");
        ALL.forEach((name, type) -> {
            if (onlyListed) {
                line.addSubcommand(name, summary(type.getAnnotation(Command.class)));
            } else if (needsAll || named.contains(name)) {
                CommandLine command = new CommandLine(create(type, ctl));
                line.addSubcommand(name, command);
                addHelp(command);
            }
        });
    }

    private static CtlCommand create(Class<? extends CtlCommand> type, Ctl ctl) {
        try {
            CtlCommand command = type.getDeclaredConstructor().newInstance();
            command.ctl = ctl;
            return command;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot create " + type.getName(), e);
        }
    }

    private static CommandSpec summary(Command command) {
        CommandSpec spec = CommandSpec.create();
        spec.usageMessage().description(command.description());
        return spec;
    }

    private static void addHelp(CommandLine command) {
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
