package io.tamada.pg.config.trial;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.format.Programs;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the trials of the wanted configuration on a background thread, for all roles at once, so
/// that neither the engine nor a promotion waits for them.
public final class Trials implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(Trials.class.getName());
    private static final List<MemberRole> ROLES =
            List.of(MemberRole.PRIMARY, MemberRole.REPLICA, MemberRole.STANDBY_LEADER);

    private static final Duration RETRY_MIN = Duration.ofSeconds(4);
    private static final Duration RETRY_MAX = Duration.ofMinutes(1);

    /// How long the result of a successful [#check] is reused as the trial of the same change.
    private static final Duration CHECK_VALIDITY = Duration.ofSeconds(2);

    /// The input of a trial: everything in the settings that its result depends on.
    private record TrialInput(
            Map<MemberRole, CandidateConfig> candidates, String program, boolean trialStart) {}

    private record Request(ServerSettings settings, ClusterSettings cluster, TrialInput input) {}

    /// The result of a trial for all roles.
    ///
    /// @param delay the time until the trial is repeated, unless it has passed entirely
    private record CompletedTrial(
            TrialInput question,
            Map<MemberRole, ConfigTrialResult> verdicts,
            Duration delay,
            Deadline repeat) {}

    /// @param inForce the configuration with which the settings were compared
    private record PassedCheck(
            TrialInput question,
            @Nullable ServerConfig inForce,
            Map<MemberRole, ConfigTrialResult> verdicts,
            Deadline end) {}

    /// Is notified when a trial has ended.
    public interface Listener {
        /// @param installs whether the files may have to change
        void onTrialEnded(boolean installs) throws InterruptedException;
    }

    /// Supplies the configuration whose values are kept when a change is rejected.
    public interface InForce {
        /// @return null if there is nothing to keep
        @Nullable ServerConfig get() throws InterruptedException;
    }

    private final PgInstance instance;
    private final InForce inForce;
    private final Listener listener;
    private final Job worker;
    private volatile Supplier<List<String>> members = List::of;

    private @Nullable Request latest;
    private @Nullable CompletedTrial lastCompleted;
    private volatile @Nullable PassedCheck passedCheck;

    /// The number of trials that have been requested.
    private long requested;

    /// The number of the last request that has a result.
    private long lastCompletedRequest;

    /// Whether any trial start has passed, which shows that trials work on this host.
    private boolean hasPassed;

    public Trials(Background background, PgInstance instance, InForce inForce, Listener listener) {
        this.instance = instance;
        worker = background.job(JobKind.CONFIGURATION_TRIAL);
        this.inForce = inForce;
        this.listener = listener;
    }

    public void useMembers(Supplier<List<String>> hosts) {
        members = hosts;
    }

    /// Starts a trial unless the current settings have had one.
    ///
    /// @return true if their result is available; otherwise the listener is called when it is
    public boolean submit(ClusterSettings cluster) throws InterruptedException {
        ServerSettings settings = instance.settings();
        TrialInput input = trialInput(settings, instance.programs().version(), cluster);
        synchronized (this) {
            Request before = latest;
            latest = new Request(settings, cluster, input);
            if (before == null || !before.input().equals(input)) {
                request();
            }
            return lastCompleted != null && lastCompleted.question().equals(input);
        }
    }

    private static TrialInput trialInput(
            ServerSettings settings, PgVersion version, ClusterSettings cluster) {
        Map<MemberRole, CandidateConfig> candidates = new EnumMap<>(MemberRole.class);
        for (MemberRole role : ROLES) {
            candidates.put(role, CandidateConfig.of(settings, cluster, version, role));
        }
        return new TrialInput(
                candidates,
                new Binaries(() -> settings).path("postgres") + version,
                settings.trialStart);
    }

    /// Tries the same settings again, because files may have changed.
    public synchronized void repeat() {
        passedCheck = null;
        if (latest != null) {
            request();
        }
    }

    private synchronized void request() {
        requested++;
        worker.request(this::work);
    }

    /// Repeats a trial that has not passed entirely, at growing intervals.
    public synchronized void repeatIfDue() {
        if (isDue()) {
            repeat();
        }
    }

    public synchronized boolean isDue() {
        return !worker.isRunning()
                && lastCompleted != null
                && lastCompleted.question().trialStart()
                && lastCompleted.repeat().hasPassed()
                && !lastCompleted.verdicts().values().stream()
                        .allMatch(ConfigTrialResult::hasFullyPassed);
    }

    /// Waits for the result of the last requested trial.
    public synchronized void awaitResult(Deadline by) throws InterruptedException {
        long request = requested;
        while (lastCompletedRequest < request && worker.isRunning() && !by.hasPassed()) {
            TimeUnit.NANOSECONDS.timedWait(this, by.remaining().toNanos());
        }
    }

    /// Waits until the trial has ended and the listener has returned.
    public boolean awaitIdle(Deadline by) throws InterruptedException {
        return worker.awaitIdle(by);
    }

    /// Whether this configuration was submitted last, and the listener has returned from its trial.
    public synchronized boolean hasEnded(ClusterSettings cluster) {
        return latest != null && latest.cluster().equals(cluster) && !worker.isRunning();
    }

    /// Returns the newest trial result for a role, which may belong to earlier settings; null
    /// before the first.
    public synchronized @Nullable ConfigTrialResult verdict(MemberRole role) {
        return lastCompleted == null
                ? null
                : lastCompleted
                        .verdicts()
                        .get(
                                role.isPrimary()
                                        ? MemberRole.PRIMARY
                                        : ROLES.contains(role) ? role : MemberRole.REPLICA);
    }

    /// Returns the newest trial results for all roles.
    public synchronized List<ConfigTrialResult> verdicts() {
        return lastCompleted == null ? List.of() : List.copyOf(lastCompleted.verdicts().values());
    }

    /// Returns the user's current configuration, without any trial.
    public ServerConfig untried(ClusterSettings cluster, MemberRole role)
            throws InterruptedException {
        return CandidateConfig.of(instance.settings(), cluster, instance.programs().version(), role)
                .config();
    }

    /// Returns a standby's settings without the commands that have failed their trial.
    public RecoverySettings usable(RecoverySettings wanted) {
        ConfigTrialResult verdict = verdict(MemberRole.REPLICA);
        RecoverySettings result = wanted;
        for (ConfigTrialResult.RefusedCommand refusal :
                verdict == null
                        ? List.<ConfigTrialResult.RefusedCommand>of()
                        : verdict.refusedCommands()) {
            if (refusal.command().equals(wanted.parameters().get(refusal.name()))) {
                result =
                        refusal.previous().isEmpty()
                                ? result.without(refusal.name())
                                : result.with(refusal.name(), refusal.previous());
            }
        }
        return result;
    }

    /// Returns why the server would not start with the installed files; empty if no reason is
    /// known. A failure is trusted only if a trial start has passed before.
    public synchronized Optional<Finding> failure(MemberRole role) {
        ConfigTrialResult verdict = verdict(role);
        return verdict != null
                        && hasPassed
                        && verdict.outcome() instanceof TrialOutcome.Failed(String reason)
                ? Optional.of(
                        ServerAlarms.restartWouldFail(
                                "PostgreSQL would fail to restart: " + reason))
                : Optional.empty();
    }

    /// Returns why a restart would leave the pending changes unapplied; empty if it would not.
    public Optional<Finding> rejectedPendingChange(MemberRole role, PendingRestart pending) {
        ConfigTrialResult verdict = verdict(role);
        return verdict == null
                ? Optional.empty()
                : verdict.rejections().stream()
                        .filter(r -> r.settings().stream().anyMatch(pending.reasons()::containsKey))
                        .map(r -> ServerAlarms.CONFIGURATION_REJECTED.finding(r.text(), ""))
                        .findFirst();
    }

    /// Whether a command begins with the name of a program that does not exist.
    public boolean lacksProgram(String command) throws InterruptedException {
        return CommandTrial.lacksProgram(instance.data(), command);
    }

    /// Tries settings on the caller's thread, and installs nothing.
    ///
    /// @param version the result of [Programs#version] with these settings
    public Map<MemberRole, ConfigTrialResult> check(
            ServerSettings settings, PgVersion version, ClusterSettings cluster)
            throws InterruptedException {
        passedCheck = null;
        TrialInput input = trialInput(settings, version, cluster);
        ServerConfig good = inForce.get();
        Map<MemberRole, ConfigTrialResult> verdicts =
                evaluate(new Request(settings, cluster, input), good);
        if (verdicts.values().stream().allMatch(ConfigTrialResult::hasFullyPassed)) {
            passedCheck =
                    new PassedCheck(
                            input, good, verdicts, Deadline.after(instance.time(), CHECK_VALIDITY));
        }
        return verdicts;
    }

    private Map<MemberRole, ConfigTrialResult> evaluate(
            Request request, @Nullable ServerConfig good) throws InterruptedException {
        ConfigTrial trial = new ConfigTrial(request.settings(), good, members);
        Map<CandidateConfig, ConfigTrialResult> distinct = new HashMap<>();
        Map<MemberRole, ConfigTrialResult> verdicts = new EnumMap<>(MemberRole.class);
        for (Map.Entry<MemberRole, CandidateConfig> e : request.input().candidates().entrySet()) {
            ConfigTrialResult verdict = distinct.get(e.getValue());
            if (verdict == null) {
                verdict = trial.evaluate(e.getValue());
                distinct.put(e.getValue(), verdict);
            }
            verdicts.put(e.getKey(), verdict);
        }
        return verdicts;
    }

    private void work() throws InterruptedException {
        Request wanted;
        long request;
        synchronized (this) {
            if (lastCompletedRequest == requested) {
                return;
            }
            wanted = Objects.requireNonNull(latest);
            request = requested;
        }
        listener.onTrialEnded(accept(wanted.input(), evaluateOrAccept(wanted), request));
    }

    /// Runs a trial, or reuses a recent check. If the trial itself throws an exception, the
    /// candidates are accepted untested, because such an error must not block all changes.
    private Map<MemberRole, ConfigTrialResult> evaluateOrAccept(Request request)
            throws InterruptedException {
        try {
            ServerConfig good = inForce.get();
            PassedCheck check = passedCheck;
            return check != null
                            && !check.end().hasPassed()
                            && check.question().equals(request.input())
                            && Objects.equals(check.inForce(), good)
                    ? check.verdicts()
                    : evaluate(request, good);
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.ERROR, "Could not try the configuration", e);
            Map<MemberRole, ConfigTrialResult> verdicts = new EnumMap<>(MemberRole.class);
            request.input()
                    .candidates()
                    .forEach((role, candidate) ->
                            verdicts.put(
                                    role,
                                    new ConfigTrialResult(
                                            candidate.config(),
                                            candidate.config(),
                                            candidate.problems(),
                                            List.of(),
                                            List.of(),
                                            new TrialOutcome.NotRun(e.toString()),
                                            List.of())));
            return verdicts;
        }
    }

    /// @return true if there is something new to install
    private synchronized boolean accept(
            TrialInput input, Map<MemberRole, ConfigTrialResult> verdicts, long request) {
        if (latest == null || !latest.input().equals(input)) {
            return false;
        }
        CompletedTrial before = lastCompleted;
        boolean same =
                before != null
                        && before.question().equals(input)
                        && accepted(before.verdicts()).equals(accepted(verdicts));
        Duration doubled = before != null && same ? before.delay().multipliedBy(2) : RETRY_MIN;
        Duration delay = doubled.compareTo(RETRY_MAX) < 0 ? doubled : RETRY_MAX;
        lastCompleted =
                new CompletedTrial(input, verdicts, delay, Deadline.after(instance.time(), delay));
        lastCompletedRequest = request;
        hasPassed |=
                verdicts.values().stream()
                        .anyMatch(v -> v.outcome() instanceof TrialOutcome.Passed);
        notifyAll();
        return !same;
    }

    private static List<List<Object>> accepted(Map<MemberRole, ConfigTrialResult> verdicts) {
        return verdicts.values().stream()
                .map(verdict -> List.of(verdict.accepted(), verdict.refusedCommands()))
                .toList();
    }

    /// Ends the trial in progress, so that nothing is installed afterwards.
    @Override
    public void close() {
        worker.interrupt();
    }
}
