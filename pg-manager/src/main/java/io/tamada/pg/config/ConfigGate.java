package io.tamada.pg.config;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.Problem;
import io.tamada.pg.ConfigurationCheck;
import io.tamada.pg.config.trial.Candidate;
import io.tamada.pg.config.trial.CommandTrial;
import io.tamada.pg.config.trial.Culprits;
import io.tamada.pg.config.trial.LastGood;
import io.tamada.pg.config.trial.TrialOutcome;
import io.tamada.pg.config.trial.Trials;
import io.tamada.pg.config.trial.Verdict;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Background;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerConfig;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses the configuration that may be written, from the verdicts of [Trials] and the fallback of
/// [LastGood], and explains the difference from the wanted one.
final class ConfigGate {

    /// @param wanted what the user wants, apart from invalid values
    /// @param withheld the settings in which the two differ
    record Choice(ServerConfig config, ServerConfig wanted, Set<String> withheld) {}

    final LastGood lastGood = new LastGood();
    final Trials trials;

    ConfigGate(Background background, Trials.Listener listener) {
        trials = new Trials(background, lastGood, listener);
    }

    /// Never waits. Until the first verdict, the files keep what they have.
    Choice choose(PostgresInstance instance, ClusterSettings cluster, MemberRole role)
            throws InterruptedException {
        Verdict verdict = trials.verdict(role);
        if (verdict == null) {
            ServerConfig wanted =
                    Candidate.of(instance.settings, cluster, instance.programs.version(), role)
                            .config();
            ServerConfig present = Objects.requireNonNullElse(lastGood.inForce(instance), wanted);
            ServerConfig config = wanted.with(wanted.changesFrom(present), present);
            return new Choice(config, config, Set.of());
        }
        ServerConfig config = lastGood.install(instance, verdict.accepted());
        return new Choice(config, verdict.wanted(), verdict.wanted().changesFrom(config));
    }

    /// Returns a standby's settings without the commands that have failed their trial.
    RecoverySettings usable(RecoverySettings wanted) {
        Verdict verdict = trials.verdict(MemberRole.REPLICA);
        RecoverySettings result = wanted;
        for (CommandTrial.Refusal refusal :
                verdict == null ? List.<CommandTrial.Refusal>of() : verdict.refusedCommands()) {
            if (refusal.command().equals(wanted.parameters().get(refusal.name()))) {
                result =
                        refusal.instead().isEmpty()
                                ? result.without(refusal.name())
                                : result.with(refusal.name(), refusal.instead());
            }
        }
        return result;
    }

    List<Problem> problems(MemberRole role) {
        List<Problem> problems = new ArrayList<>();

        Verdict own = trials.verdict(role);
        if (own != null) {
            own.corrections().forEach(text -> problems.add(corrected(text)));
        }
        // A mistake in the settings of another role must not wait for a failover to be noticed.
        rejections(trials.verdicts())
                .forEach(text ->
                        problems.add(
                                ServerAlarms.CONFIGURATION_REJECTED.problem(
                                        text,
                                        "the previous value stays in force; correct it, or run tamadactl edit-config --undo")));
        StartRecord.Fallback fallback = lastGood.fallback();
        if (fallback != null) {
            problems.add(
                    ServerAlarms.CONFIGURATION_FALLBACK.problem(
                            "running with the previous values of "
                                    + ServerConfig.paths(fallback.settings())
                                    + ", because with the new ones "
                                    + fallback.reason(),
                            "correct them, run tamadactl edit-config --undo, or remove the cause and restart this member"));
        }
        return problems;
    }

    static Problem corrected(String text) {
        return ServerAlarms.SETTING_REJECTED.problem(
                text, "correct it with tamadactl edit-config or in the local file");
    }

    private static List<String> rejections(Collection<Verdict> verdicts) {
        return verdicts.stream()
                .flatMap(v ->
                        Stream.concat(
                                v.rejections().stream(),
                                v.refusedCommands().stream().map(CommandTrial.Refusal::rejection)))
                .map(Culprits.Rejection::text)
                .distinct()
                .toList();
    }

    private static List<String> objections(Collection<Verdict> verdicts) {
        return Stream.concat(
                        verdicts.stream().flatMap(v -> v.corrections().stream()),
                        rejections(verdicts).stream())
                .distinct()
                .toList();
    }

    /// Returns why the installed files would not start; null if that is not known. It is known only
    /// where trial starts have worked before.
    @Nullable String failure(MemberRole role) {
        Verdict verdict = trials.verdict(role);
        return verdict != null
                        && trials.hasPassed()
                        && verdict.outcome() instanceof TrialOutcome.Failed(String reason)
                ? "PostgreSQL would fail to restart: " + reason
                : null;
    }

    /// Returns why a restart would leave the pending changes unapplied; null if it would not.
    @Nullable String futility(MemberRole role, PendingRestart pending) {
        Verdict verdict = trials.verdict(role);
        return verdict == null
                ? null
                : verdict.rejections().stream()
                        .filter(r -> r.settings().stream().anyMatch(pending.reasons()::containsKey))
                        .map(Culprits.Rejection::text)
                        .findFirst()
                        .orElse(null);
    }

    /// @param instance with the settings to check
    /// @param presentObstacle why the server cannot start with its present binaries; null if it can
    ConfigurationCheck check(
            PostgresInstance instance,
            ClusterSettings cluster,
            MemberRole role,
            @Nullable String presentObstacle)
            throws InterruptedException {
        Map<MemberRole, Verdict> all = trials.check(instance, cluster);
        Verdict own = Objects.requireNonNull(all.get(role.isPrimary() ? MemberRole.PRIMARY : role));
        List<String> rejected = new ArrayList<>(objections(all.values()));
        List<String> known = new ArrayList<>(objections(trials.verdicts()));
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
        String obstacle = instance.programs.obstacle();
        if (obstacle != null) {
            rejected.add(obstacle);
            known.addAll(Stream.ofNullable(presentObstacle).toList());
        }
        switch (own.outcome()) {
            case TrialOutcome.Passed _ -> {}
            case TrialOutcome.NotRun(String problem) ->
                    warnings.add("only single values were checked: " + problem);
            case TrialOutcome.Failed(String reason) ->
                    warnings.add("the present configuration fails a trial start too: " + reason);
        }
        rejected.addAll(harmful(instance, cluster, own.accepted()));
        ServerConfig present =
                Optional.ofNullable(trials.verdict(role)).map(Verdict::accepted).orElse(null);
        if (present != null) {
            known.addAll(harmful(instance, cluster, present));
        }
        known.retainAll(rejected);
        return new ConfigurationCheck(rejected, known, warnings, restart(instance, own.accepted()));
    }

    /// Returns the mistakes that a member installs all the same, because the previous value might
    /// weaken durability or archiving.
    private static List<String> harmful(
            PostgresInstance instance, ClusterSettings cluster, ServerConfig config)
            throws InterruptedException {
        List<String> found = new ArrayList<>();
        if (CommandTrial.lacksProgram(
                instance, config.parameters().getOrDefault("archive_command", ""))) {
            found.add(
                    "postgresql.parameters.archive_command: its program was not found on this host");
        }
        String names = config.parameters().getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, "");
        try {
            if (!names.isBlank()
                    && !cluster.replication().isSynchronous()
                    && instance.sql.call(RequiredStandbys.parse(names)::blockCommits)) {
                found.add(
                        ServerConfig.paths(SyncSetting.NAME)
                                + ": every commit would wait, because too few standbys of '"
                                + names
                                + "' are connected");
            }
        } catch (SQLException e) {
            // Only a running primary can tell.
        }
        return found;
    }

    private PendingRestart restart(PostgresInstance instance, ServerConfig config)
            throws InterruptedException {
        ServerConfig present = lastGood.inForce(instance);
        if (present == null || instance.postmaster.find() == null) {
            return PendingRestart.NONE;
        }
        Set<String> unwritten = new TreeSet<>(config.changesFrom(present));
        try {
            return instance.sql.call(connection ->
                    RunningParameters.pending(connection, config.parameters(), unwritten));
        } catch (SQLException e) {
            return PendingRestart.NONE;
        }
    }
}
