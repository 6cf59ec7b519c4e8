package io.tamada.agent;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.ConfigurationReference;
import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.Diagnostic.Severity;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.configuration.YamlWriter;
import io.tamada.configuration.launch.AdjacentBackends;
import io.tamada.configuration.launch.DnsCache;
import io.tamada.configuration.launch.ProcessName;
import io.tamada.configuration.launch.SystemdJournal;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.internal.Errors;
import io.tamada.node.NodeException;
import io.tamada.node.TamadaNode;
import io.tamada.node.internal.DoctorReport;
import io.tamada.node.internal.NodeChecks;
import io.tamada.rest.internal.ProductVersion;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.logging.Level;

/// The entry point of the `tamada` command.
public final class AgentMain {

    /// Success.
    static final int OK = 0;

    /// Invalid configuration or failed preflight check.
    static final int REFUSED = 1;

    /// Invalid command line.
    static final int USAGE = 2;

    /// Clean shutdown, but some log lines could not be written.
    static final int LOG_INCOMPLETE = 5;

    private static final System.Logger LOG = System.getLogger(AgentMain.class.getName());

    private final PrintStream out;
    private final PrintStream err;
    private final Map<String, String> environment;
    private final BiPredicate<Consumer<String>, Runnable> signals;

    /// Creates a program that installs no signal handlers.
    AgentMain(PrintStream out, PrintStream err, Map<String, String> environment) {
        this(out, err, environment, (_, _) -> true);
    }

    /// Creates a program.
    ///
    /// @param signals installs handlers like [Signals#handle]
    private AgentMain(
            PrintStream out,
            PrintStream err,
            Map<String, String> environment,
            BiPredicate<Consumer<String>, Runnable> signals) {
        this.signals = signals;
        this.out = out;
        this.err = err;
        this.environment = Map.copyOf(environment);
    }

    public static void main(String[] arguments) {
        ProcessName.setFromLauncher();
        DnsCache.shorten();
        HeapTrimmer.start();
        // By default Java starts programs through jspawnhelper. An update of Java replaces that
        // helper with one that rejects the running JVM.
        System.getProperties().putIfAbsent("jdk.lang.Process.launchMechanism", "FORK");
        var _ = AdjacentBackends.install();
        // The launcher replaces LC_ALL for the JVM alone; initdb and callbacks get the original.
        String locale = System.getProperty("tamada.lc_all");
        if (locale != null && !ProcessState.setVariable("LC_ALL", locale)) {
            System.err.println("tamada: warning: child processes do not inherit LC_ALL=" + locale);
        }
        System.setOut(new PrintStream(System.out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(System.err, true, StandardCharsets.UTF_8));
        int code =
                new AgentMain(System.out, System.err, System.getenv(), Signals::handle)
                        .run(List.of(arguments));
        System.out.flush();
        System.err.flush();
        System.exit(code);
    }

    /// Runs until the agent has stopped.
    ///
    /// @return the exit code
    int run(List<String> arguments) {
        Options options;
        try {
            options = Options.parse(arguments);
        } catch (Options.UsageException e) {
            err.println("tamada: " + Errors.text(e) + "; see tamada --help");
            return USAGE;
        }
        return switch (options.task()) {
            case HELP -> {
                out.print(Options.HELP);
                yield OK;
            }
            case VERSION -> {
                out.println(
                        Boolean.getBoolean("tamada.compat")
                                ? "patroni " + ProductVersion.COMPATIBLE
                                : "tamada " + version());
                yield OK;
            }
            case SAMPLE, GENERATE ->
                    new GenerateTask(out, err, environment, providers()).run(options);
            case MEMBERS ->
                    new MembersTask(out, err, providers())
                            .run(Objects.requireNonNull(options.members()));
            case RENEW ->
                    new MembersTask(out, err, providers())
                            .renew(Objects.requireNonNull(options.file()));
            case DOCTOR ->
                    refusesSystem(System.getProperty("os.name", "")) ? REFUSED : doctor(options);
            case DESCRIBE -> {
                out.print(ConfigurationReference.markdown(providers()));
                yield OK;
            }
            case VALIDATE -> validate(options);
            case RUN -> refusesSystem(System.getProperty("os.name", "")) ? REFUSED : start(options);
        };
    }

    /// Prints an error and returns true on Windows, because the agent needs POSIX signals and file
    /// modes.
    boolean refusesSystem(String system) {
        if (!system.startsWith("Windows")) {
            return false;
        }
        err.println(
                "tamada: the agent runs only on Linux, and for development on macOS, and this is "
                        + system
                        + "; use a Linux container or virtual machine");
        return true;
    }

    private ConfigurationReader reader(Options options) {
        return new ConfigurationReader(options.file(), environment, providers());
    }

    private static DcsProviders providers() {
        return DcsProviders.visibleTo(Thread.currentThread().getContextClassLoader());
    }

    private int validate(Options options) {
        ConfigurationReader reader = reader(options);
        LocalConfiguration configuration = reader.read();
        List<Diagnostic> findings =
                NodeChecks.validate(configuration, environment, !options.ignoreListenPort());
        findings.forEach(finding ->
                err.println((finding.severity() == Severity.NOTICE ? "warning: " : "") + finding));
        if (findings.stream().anyMatch(f -> f.severity() != Severity.NOTICE)) {
            return REFUSED;
        }
        if (options.print()) {
            out.print(YamlWriter.block(reader.withoutSecretsFromFiles(configuration).root()));
        }
        return OK;
    }

    private int doctor(Options options) {
        try {
            DoctorReport report =
                    NodeChecks.diagnose(reader(options).read(), environment, providers());
            out.print(options.json() ? report.json() : report.text());
            return report.exitCode();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return REFUSED;
        }
    }

    private int start(Options options) {
        Path file = options.file();
        ReloadResult result = ReloadResult.of(environment);
        // Each signal has a thread of its own, which waits here until the node exists.
        CompletableFuture<TamadaNode> started = new CompletableFuture<>();
        boolean handled =
                signals.test(
                        signal -> stop(started.join(), signal),
                        () -> result.write(reload(started.join())));
        try (AgentHost host = new AgentHost(err, environment)) {
            TamadaNode node =
                    (file == null ? TamadaNode.builder() : TamadaNode.fromConfig(file))
                            .environment(environment)
                            .providers(providers())
                            .host(host)
                            .start();
            result.write(true);
            if (!handled) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Signal handling is not available in this JVM; SIGTERM terminates the agent without a graceful shutdown");
            }
            host.started();
            started.complete(node);
            int code = node.awaitTermination();
            return !host.finishLog() && code == OK ? LOG_INCOMPLETE : code;
        } catch (NodeException e) {
            return refused(Errors.text(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return REFUSED;
        }
    }

    private static void stop(TamadaNode node, String signal) {
        LOG.log(System.Logger.Level.INFO, "Received SIG{0}; shutting down", signal);
        node.stop();
    }

    private static boolean reload(TamadaNode node) {
        try {
            node.reload();
            return true;
        } catch (NodeException e) {
            // The node has logged the error and keeps the previous configuration.
            return false;
        }
    }

    private int refused(String why) {
        err.println(SystemdJournal.STDERR.withPriority(Level.SEVERE, "tamada: " + why));
        return REFUSED;
    }

    static String version() {
        String version = AgentMain.class.getPackage().getImplementationVersion();
        return version == null ? "(unpackaged)" : version;
    }
}
