package io.tamada.node.internal;

import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.Diagnostic.Severity;
import io.tamada.configuration.DynamicReview;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.configuration.SourceLocation;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Peer;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import io.tamada.io.file.InputReader;
import io.tamada.node.NodeException;
import io.tamada.node.doctor.DiagnosticContext;
import io.tamada.node.doctor.Doctor;
import io.tamada.node.doctor.FencingCheck;
import io.tamada.node.doctor.GuardTrial;
import io.tamada.node.log.Redactor;
import io.tamada.operations.protocol.MemberIdentity;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.OwnUser;
import io.tamada.pg.os.RuntimeFiles;
import io.tamada.pg.server.RunningPostmaster;
import io.tamada.rest.MemberRelay;
import io.tamada.rest.RestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/// Read-only checks of a configuration against this host. They implement `tamada --validate-config`
/// and `tamada doctor`.
public final class NodeChecks {

    /// The last parts of the names of settings for a directory or a TLS file, which a deployment
    /// may create after the validation.
    private static final Set<String> CREATED_LATER =
            Set.of("dir", "data_dir", "cacert", "cert", "key");

    private static final Duration OWN_AGENT_TIMEOUT = Duration.ofSeconds(3);

    private NodeChecks() {}

    /// Returns all findings about the configuration and the directories and executables it names. A
    /// directory or a TLS file that does not exist yet is only a warning, because a later step of a
    /// deployment can create it.
    ///
    /// @param environment the process environment, for `PATH`
    /// @param ports whether to report ports that are in use
    public static List<Diagnostic> validate(
            LocalConfiguration configuration, Map<String, String> environment, boolean ports) {
        UnaryOperator<Diagnostic> lenient = found -> downgradeIfNotCreated(configuration, found);
        List<Diagnostic> findings = findings(configuration, environment, ports, lenient);
        if (refusals(findings).isEmpty()) {
            findings.addAll(Doctor.notices(configuration));
            findings.addAll(ignoredStoredKeys(configuration));
        }
        if (!configuration.isRefused()) {
            FencingCheck.beforeStart(configuration, GuardTrial::onThisHost)
                    .ifPresent(findings::add);
        }
        return findings;
    }

    /// Validation needs no DCS, so it reads the copy of the dynamic configuration that Patroni and
    /// Tamada keep in the data directory.
    private static List<Diagnostic> ignoredStoredKeys(LocalConfiguration configuration) {
        Path copy = SideFile.DYNAMIC_COPY.of(configuration.dataDir());
        if (!Files.exists(copy)) {
            return List.of();
        }
        List<String> texts;
        try {
            ConfigDocument stored = ConfigDocument.of(Json.parseObject(InputReader.text(copy)));
            texts = DynamicReview.ignoredKeys(stored);
        } catch (IOException | JsonException _) {
            texts =
                    List.of(
                            "this copy of the dynamic configuration cannot be read, so it was not checked; run tamada doctor, which reads the DCS");
        }
        SourceLocation at = SourceLocation.of(copy.toString());
        return texts.stream().map(text -> new Diagnostic(Severity.NOTICE, at, "", text)).toList();
    }

    private static Diagnostic downgradeIfNotCreated(
            LocalConfiguration configuration, Diagnostic found) {
        String[] path = found.path().split("\\.", -1);
        boolean missing =
                CREATED_LATER.contains(path[path.length - 1])
                        && configuration.document().at(path) instanceof String file
                        && !file.isBlank()
                        && file.indexOf(0) < 0
                        && Files.notExists(Path.of(file));
        return missing ? found.as(Severity.NOTICE) : found;
    }

    /// Returns the findings of the validation and the preflight checks.
    ///
    /// @param adjustSeverity adjusts the severity of each finding
    private static List<Diagnostic> findings(
            LocalConfiguration configuration,
            Map<String, String> environment,
            boolean ports,
            UnaryOperator<Diagnostic> adjustSeverity) {
        List<Diagnostic> findings = new ArrayList<>(configuration.findings());
        findings.replaceAll(adjustSeverity);
        if (refusals(findings).isEmpty()) {
            UpgradedPrograms.notice(configuration).ifPresent(findings::add);
            Preflight preflight =
                    new Preflight(UpgradedPrograms.applied(configuration), environment);
            preflight.checkFiles().stream().map(adjustSeverity).forEach(findings::add);
            if (ports) {
                findings.addAll(preflight.checkPorts());
            }
        }
        return findings;
    }

    /// Runs the preflight checks, and fails on a fatal finding.
    ///
    /// @return the warnings
    public static List<Diagnostic> beforeStart(
            LocalConfiguration configuration, Map<String, String> environment)
            throws NodeException {
        if (OwnUser.isRoot() && !configuration.isRefused()) {
            throw new NodeException(
                    "PostgreSQL cannot run as root; start the agent as the user that owns the data directory, for example: setpriv --reuid=postgres --regid=postgres --init-groups tamada CONFIG.yml");
        }
        List<Diagnostic> findings = findings(configuration, environment, true, found -> found);
        refuseOn(findings);
        findings.addAll(Doctor.notices(configuration));
        return findings;
    }

    public static void refuseOn(List<Diagnostic> findings) throws NodeException {
        List<Diagnostic> refusals = refusals(findings);
        if (refusals.size() > 1) {
            throw new NodeException(
                    "%s (and %s more; run tamada --validate-config to list them all)"
                            .formatted(refusals.getFirst(), refusals.size() - 1));
        }
        if (refusals.size() == 1) {
            throw new NodeException(refusals.getFirst().toString());
        }
    }

    private static List<Diagnostic> refusals(List<Diagnostic> findings) {
        return findings.stream().filter(found -> found.severity() == Severity.REFUSED).toList();
    }

    /// Validates the configuration, and also checks the DCS, the running server and the logins.
    public static DoctorReport diagnose(
            LocalConfiguration configuration,
            Map<String, String> environment,
            DcsProviders providers)
            throws InterruptedException {
        return diagnose(
                configuration, environment, providers, GuardTrial::onThisHost, new SystemTime());
    }

    public static DoctorReport diagnose(
            LocalConfiguration configuration,
            Map<String, String> environment,
            DcsProviders providers,
            GuardTrial guard,
            TimeSource time)
            throws InterruptedException {
        Redactor redactor = new Redactor(configuration.secrets());
        if (configuration.isRefused()) {
            return new DoctorReport(Doctor.refused(configuration), redactor);
        }
        List<Diagnostic> findings = findings(configuration, environment, false, found -> found);

        List<Diagnostic> ports = new Preflight(configuration, environment).checkPorts();
        // A running agent uses the ports itself.
        if (!ports.isEmpty() && !isAgentRunning(configuration, time)) {
            findings.addAll(ports);
        }
        DiagnosticContext context =
                new DiagnosticContext(
                        UpgradedPrograms.applied(configuration),
                        findings,
                        environment,
                        guard,
                        time,
                        RunningPostmaster.of(configuration.dataDir()).isPresent(),
                        null);
        return new DoctorReport(Doctor.examine(context, providers), redactor);
    }

    /// Whether an agent runs for this member. The first test is whether a process has the lease
    /// file open. The REST API comes second, because `tamada doctor` is often run when a wrong
    /// address, certificate or password makes it unusable.
    private static boolean isAgentRunning(LocalConfiguration local, TimeSource time)
            throws InterruptedException {
        if (OsProcess.isOpenForWriting(RuntimeFiles.lease(local.dataDir()))) {
            return true;
        }
        String url = RestSettings.of(local.document().section("restapi")).apiUrl();
        Peer self = new Peer(local.name(), url);
        return DiagnosticContext.of(local, time).get(self, "/patroni", OWN_AGENT_TIMEOUT)
                        instanceof MemberRelay.Reply.Answered answer
                && MemberIdentity.ofStatus(answer.text()).is(local.scope(), local.name());
    }
}
