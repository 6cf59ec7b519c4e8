package io.tamada.pg.config;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PendingRestart;
import io.tamada.pg.ConfigurationCheck;
import io.tamada.pg.config.trial.ConfigTrialResult;
import io.tamada.pg.config.trial.TrialOutcome;
import io.tamada.pg.config.trial.Trials;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.settings.ServerSettings;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Reports the settings that are not used as the user wrote them, for the installed configuration
/// and for a proposed one.
final class ConfigReport {

    private static final System.Logger LOG = System.getLogger(Configuration.class.getName());

    private volatile List<String> recoveryProblems = List.of();
    private volatile List<Finding> logged = List.of();

    private final Trials trials;
    private final LastGoodConfig lastGood;
    private final RunningParameters running;
    private final Programs programs;
    private final ServerRole role;

    ConfigReport(
            Trials trials,
            LastGoodConfig lastGood,
            RunningParameters running,
            Programs programs,
            ServerRole role) {
        this.trials = trials;
        this.lastGood = lastGood;
        this.running = running;
        this.programs = programs;
        this.role = role;
    }

    /// Replaces the messages about the recovery settings.
    void setRecoveryProblems(List<String> problems) {
        recoveryProblems = problems;
        logNewProblems();
    }

    void logNewProblems() {
        List<Finding> before = logged;
        logged = problems();
        logged.stream()
                .filter(problem -> !before.contains(problem))
                .forEach(problem -> LOG.log(System.Logger.Level.WARNING, problem.text()));
    }

    List<Finding> problems() {
        List<Finding> problems = new ArrayList<>();

        ConfigTrialResult own = trials.verdict(role.current());
        if (own != null) {
            own.corrections().forEach(text -> problems.add(correctionFinding(text)));
        }
        // A mistake in the settings of another role must not wait for a failover to be noticed.
        rejections(trials.verdicts())
                .forEach(text ->
                        problems.add(
                                ServerAlarms.CONFIGURATION_REJECTED.finding(
                                        text,
                                        "the previous value stays in force; correct it, or run tamadactl edit-config --undo")));
        StartRecord.Fallback fallback = lastGood.fallback();
        if (fallback != null) {
            problems.add(
                    ServerAlarms.CONFIGURATION_FALLBACK.finding(
                            "running with the previous values of "
                                    + ServerConfig.paths(fallback.settings())
                                    + ", because with the new ones "
                                    + fallback.reason(),
                            "correct them, run tamadactl edit-config --undo, or remove the cause and restart this member"));
        }
        recoveryProblems.forEach(text -> problems.add(correctionFinding(text)));
        return problems;
    }

    private static Finding correctionFinding(String text) {
        return ServerAlarms.SETTING_REJECTED.finding(
                text, "correct it with tamadactl edit-config or in the local file");
    }

    private static List<String> rejections(Collection<ConfigTrialResult> verdicts) {
        return verdicts.stream().flatMap(ConfigTrialResult::rejectionTexts).distinct().toList();
    }

    private static List<String> errorMessages(Collection<ConfigTrialResult> verdicts) {
        return Stream.concat(
                        verdicts.stream().flatMap(v -> v.corrections().stream()),
                        rejections(verdicts).stream())
                .distinct()
                .toList();
    }

    /// Tries settings without installing them.
    ///
    /// @param role the role for which the files are currently written
    ConfigurationCheck check(ServerSettings settings, ClusterSettings cluster, MemberRole role)
            throws InterruptedException {
        Programs candidatePrograms =
                new Programs(
                        new DataDirectory(settings.dataDir),
                        new Binaries(() -> settings),
                        new CommandRunner());
        Map<MemberRole, ConfigTrialResult> all =
                trials.check(settings, candidatePrograms.version(), cluster);
        ConfigTrialResult own =
                Objects.requireNonNull(all.get(role.isPrimary() ? MemberRole.PRIMARY : role));
        List<String> rejected = new ArrayList<>(errorMessages(all.values()));
        List<String> known = new ArrayList<>(errorMessages(trials.verdicts()));
        List<String> warnings =
                new ArrayList<>(
                        all.values().stream()
                                .flatMap(v -> v.warnings().stream())
                                .distinct()
                                .toList());
        StartRecord.Fallback fallback = lastGood.fallback();
        if (fallback != null && fallback.appliesTo(own.accepted())) {
            String text = ServerConfig.paths(fallback.settings()) + ": " + fallback.reason();
            rejected.add(text);
            known.add(text);
        }
        Optional<Finding> obstacle = candidatePrograms.obstacle();
        if (obstacle.isPresent()) {
            rejected.add(obstacle.get().text());
            programs.obstacle().map(Finding::text).ifPresent(known::add);
        }
        switch (own.outcome()) {
            case TrialOutcome.Passed _ -> {}
            case TrialOutcome.NotRun(String problem) ->
                    warnings.add(
                            "the values were checked individually, but not in a trial start: "
                                    + problem);
            case TrialOutcome.Failed(String reason) ->
                    warnings.add(
                            "a trial start also fails with the current configuration: " + reason);
        }
        rejected.addAll(harmfulSettings(cluster, own.accepted()));
        ServerConfig present =
                Optional.ofNullable(trials.verdict(role))
                        .map(ConfigTrialResult::accepted)
                        .orElse(null);
        if (present != null) {
            known.addAll(harmfulSettings(cluster, present));
        }
        known.retainAll(rejected);
        return new ConfigurationCheck(rejected, known, warnings, pendingRestart(own.accepted()));
    }

    /// Returns the harmful settings that a member would install anyway, because keeping the
    /// previous value might weaken durability or archiving.
    private List<String> harmfulSettings(ClusterSettings cluster, ServerConfig config)
            throws InterruptedException {
        List<String> found = new ArrayList<>();
        if (trials.lacksProgram(config.parameters().getOrDefault("archive_command", ""))) {
            found.add(
                    "postgresql.parameters.archive_command: its program was not found on this host");
        }
        String names = config.parameters().getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, "");
        try {
            if (!names.isBlank()
                    && !cluster.replication().isSynchronous()
                    && running.commitsWouldWait(names)) {
                found.add(
                        ServerConfig.paths(SynchronousNamesSetting.NAME)
                                + ": every commit would wait, because too few standbys of '"
                                + names
                                + "' are connected");
            }
        } catch (SQLException e) {
            // This check needs a running primary.
        }
        return found;
    }

    private PendingRestart pendingRestart(ServerConfig config) throws InterruptedException {
        ServerConfig present = lastGood.inForce();
        try {
            return present == null || !running.exists()
                    ? PendingRestart.NONE
                    : running.pending(config.parameters(), config.changesFrom(present));
        } catch (SQLException e) {
            return PendingRestart.NONE;
        }
    }
}
