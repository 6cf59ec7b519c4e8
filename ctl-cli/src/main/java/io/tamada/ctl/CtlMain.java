package io.tamada.ctl;

import io.tamada.client.ClientException;
import io.tamada.client.Sleeper;
import io.tamada.configuration.launch.AdjacentBackends;
import io.tamada.configuration.launch.DnsCache;
import io.tamada.configuration.launch.ProcessName;
import io.tamada.ctl.command.Commands;
import io.tamada.ctl.terminal.Console;
import io.tamada.ctl.terminal.ConsoleWriter;
import io.tamada.ctl.terminal.TerminalConsole;
import io.tamada.ha.limits.Input;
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

/// The entry point of `tamadactl`: parses the command line, runs one command and maps its result to
/// an exit code.
@Command(
        name = "tamadactl",
        synopsisSubcommandLabel = "COMMAND",
        description = "Monitors and manages Tamada and Patroni clusters.",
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

    /// Runs one command and exits with 0 on success, 1 on an error, 2 on invalid usage, 3 if the
    /// request was rejected, or 4 if its result is unknown.
    public static void main(String[] args) {
        ProcessName.setFromLauncher();
        DnsCache.shorten();
        Console console = new TerminalConsole(System.in, System.out, System.err);
        AtomicBoolean finished = new AtomicBoolean();
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () -> {
                                    if (!finished.get()) {
                                        console.printError("\nAborted!");
                                        Runtime.getRuntime().halt(1);
                                    }
                                },
                                "ctrl-c handler"));
        ToolLog.start(System.getenv());
        HostEnvironment host =
                new HostEnvironment(
                        console,
                        System.getenv(),
                        home(System.getenv()),
                        new SystemTime.WithoutSuspendTime(),
                        ZoneId.systemDefault(),
                        Sleeper.REAL_TIME,
                        AdjacentBackends.install(),
                        Path.of("/etc/tamada/node.yml"),
                        Boolean.getBoolean("tamada.compat"));
        int code = run(host, args);
        System.out.flush();
        finished.set(true);
        System.exit(code);
    }

    /// Prefers `$HOME`: the JVM reads the user database, which may not contain the user of a
    /// container.
    private static Path home(Map<String, String> environment) {
        return Path.of(environment.getOrDefault("HOME", System.getProperty("user.home", "/")));
    }

    /// Runs one command.
    ///
    /// @return the exit code
    static int run(HostEnvironment host, String... args) {
        for (int i = 0; i < args.length; i++) {
            if (Input.isGarbled(args[i])) {
                host.console().printError("Error: argument " + (i + 1) + ": " + Input.GARBLED);
                return CommandLine.ExitCode.USAGE;
            }
        }
        CtlMain root = new CtlMain();
        try (Ctl ctl = new Ctl(host, root.options)) {
            CommandLine line = commandLine(root, ctl, args);
            line.setOut(new PrintWriter(new ConsoleWriter(t -> help(host.console(), t)), true));
            line.setErr(
                    new PrintWriter(
                            new ConsoleWriter(t -> host.console().printError(t.stripTrailing())),
                            true));
            line.setParameterExceptionHandler((e, _) -> wrongUsage(host.console(), e));
            line.setExecutionExceptionHandler((e, _, _) -> failed(host.console(), e));
            return line.execute(args);
        }
    }

    private static void help(Console console, String text) {
        try {
            console.print(text);
        } catch (CtlError.OutputClosed e) {
            // The help text is the last output, so there is nothing to stop.
        }
    }

    /// Builds the command line with the subcommands that the arguments can refer to.
    static CommandLine commandLine(CtlMain root, Ctl ctl, String... args) {
        CommandLine line = new CommandLine(root);
        Commands.addTo(line, ctl, args);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        // An alias or a wrapper may give `-c`, and its caller may give it again. The last value is
        // used.
        line.setOverwrittenOptionsAllowed(true);
        // The library would replace an argument that starts with @ by the content of a file.
        line.setExpandAtFiles(false);
        return line;
    }

    /// Called when no command is given.
    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing command");
    }

    private static int wrongUsage(Console console, ParameterException e) {
        String path = e.getCommandLine().getCommandSpec().qualifiedName();
        String usage = e.getCommandLine().getHelp().synopsis(0).strip();
        console.printError("Usage: " + usage);
        console.printError("Try '" + path + " --help' for help.");
        console.printError("");
        console.printError("Error: " + CtlError.text(e));
        return CommandLine.ExitCode.USAGE;
    }

    private static int failed(Console console, Exception e) {
        console.progress("");
        switch (e) {
            case CtlError.Aborted _, ClientException.Interrupted _ ->
                    console.printError("Aborted!");
            case ClientException error -> console.printError("Error: " + CtlError.text(error));
            case CtlError.OutputClosed _ -> {}
            default -> {
                ToolLog.unexpected(e);
                console.printError(
                        "Error: unexpected: %s. This is a bug; set LOGLEVEL=DEBUG for a stack trace."
                                .formatted(e));
            }
        }
        return CommandLine.ExitCode.SOFTWARE;
    }
}
