package io.tamada.ctl;

import io.tamada.client.ClientException;
import io.tamada.client.internal.Pauses;
import io.tamada.ctl.command.Commands;
import io.tamada.ctl.terminal.Console;
import io.tamada.ctl.terminal.ConsoleWriter;
import io.tamada.ctl.terminal.TerminalConsole;
import io.tamada.ha.time.SystemTime;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `tamadactl`: parses the command line, runs one command, and turns whatever comes of it into an
/// exit code.
@Command(
        name = "tamadactl",
        synopsisSubcommandLabel = "COMMAND",
        description = "Shows and steers clusters that Tamada or Patroni members keep.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamadactl -c /etc/tamada/pg0.yaml list",
            "  tamadactl -d 10.0.0.1:2379 switchover batman",
            "  tamadactl COMMAND --help"
        })
public final class CtlMain implements Runnable {

    @Mixin private final GlobalOptions options = new GlobalOptions();

    @Spec private CommandSpec spec = CommandSpec.create();

    CtlMain() {}

    /// Runs one command and exits with its code: 0, 1 for an error, 2 for wrong usage, and with
    /// `--strict-exit` 3 and 4.
    public static void main(String[] args) {
        Console console = new TerminalConsole(System.out, System.err);
        AtomicBoolean finished = new AtomicBoolean();
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () -> {
                                    if (!finished.get()) {
                                        console.complain("\nAborted!");
                                        Runtime.getRuntime().halt(1);
                                    }
                                },
                                "left with ctrl-c"));
        ToolLog.start(System.getenv());
        World world =
                new World(
                        console,
                        System.getenv(),
                        home(System.getenv()),
                        new SystemTime.Brief(),
                        ZoneId.systemDefault(),
                        Pauses::inRealTime,
                        CtlMain.class.getClassLoader());
        int code = run(world, args);
        System.out.flush();
        finished.set(true);
        System.exit(code);
    }

    /// As shells see it; the JVM's own is that of the list of users, where a container's user
    /// needn't be.
    private static Path home(Map<String, String> environment) {
        return Path.of(environment.getOrDefault("HOME", System.getProperty("user.home", "/")));
    }

    /// Runs one command.
    ///
    /// @return the exit code
    static int run(World world, String... args) {
        CtlMain root = new CtlMain();
        try (Ctl ctl = new Ctl(world, root.options)) {
            CommandLine line = commandLine(root, ctl, args);
            line.setOut(new PrintWriter(new ConsoleWriter(t -> help(world.console(), t)), true));
            line.setErr(
                    new PrintWriter(
                            new ConsoleWriter(t -> world.console().complain(t.stripTrailing())),
                            true));
            line.setParameterExceptionHandler((e, _) -> wrongUsage(world.console(), e));
            line.setExecutionExceptionHandler((e, _, _) -> failed(world.console(), e));
            return line.execute(args);
        }
    }

    private static void help(Console console, String text) {
        try {
            console.print(text);
        } catch (CtlError.Unread e) {
            // It comes to its end by itself.
        }
    }

    /// The tool's description, with the commands that the arguments can mean.
    static CommandLine commandLine(CtlMain root, Ctl ctl, String... args) {
        CommandLine line = new CommandLine(root);
        Commands.addTo(line, ctl, args);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        return line;
    }

    /// Without a command there is nothing to do but to say what there is.
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing command");
    }

    private static int wrongUsage(Console console, ParameterException e) {
        String path = e.getCommandLine().getCommandSpec().qualifiedName();
        String usage = e.getCommandLine().getHelp().synopsis(0).strip();
        console.complain("Usage: " + usage);
        console.complain("Try '" + path + " --help' for help.");
        console.complain("");
        console.complain("Error: " + e.getMessage());
        return CommandLine.ExitCode.USAGE;
    }

    private static int failed(Console console, Exception e) {
        console.progress("");
        switch (e) {
            case CtlError.Aborted _, ClientException.Interrupted _ -> console.complain("Aborted!");
            case ClientException error -> console.complain("Error: " + error.getMessage());
            case CtlError.Unread _ -> {}
            default -> {
                ToolLog.unexpected(e);
                console.complain(
                        "Error: unexpected: %s. This is a bug; LOGLEVEL=DEBUG shows where."
                                .formatted(e));
            }
        }
        return CommandLine.ExitCode.SOFTWARE;
    }
}
