package io.tamada.pg.config;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.Problem;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.reconcile.Reconciler;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.ConfigurationCheck;
import io.tamada.pg.config.ConfigWriter.Plan;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.Background;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.server.ServerStatus;
import io.tamada.pg.server.StartErrors;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.timeline.TargetTimeline;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Installs the settings that have passed their trial, for a start and on the running server.
public final class Configuration implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(Configuration.class.getName());

    /// Longer than a trial takes, even if each of its steps times out.
    private static final Duration TRIAL_WAIT = Duration.ofMinutes(2);

    private static final String FILES = "configuration files";

    private final TimeSource time;
    private final ServerRuntimeState memory;
    private final RoleCallbacks callbacks;
    private final TargetTimeline target;
    private final Supplier<PostgresInstance> current;
    private final Changes changes;
    private final ConfigGate gate;
    public final ConfigWriter writer;

    /// Why the running server would fail to restart; null if no problem is known.
    private volatile @Nullable String obstacle;

    private final Reconciler rewrites;

    /// @param current returns the server with the newest settings
    public Configuration(
            Background background,
            ServerRuntimeState memory,
            RoleCallbacks callbacks,
            TargetTimeline target,
            Changes changes,
            Supplier<PostgresInstance> current) {
        this.changes = changes;
        this.current = current;
        time = background.time();
        gate = new ConfigGate(background, this::trialEnded);
        writer =
                new ConfigWriter(
                        memory,
                        gate,
                        new StreamLogin(
                                background,
                                () -> {
                                    memory.files.requestRewrite();
                                    changes.notifyListeners();
                                }));
        rewrites =
                new Reconciler(
                        time,
                        ServerAlarms.CONFIGURATION_NOT_INSTALLED,
                        Duration.ofSeconds(10),
                        "check that the agent can write the configuration files and log in to the server");
        this.target = target;

        this.memory = memory;
        this.callbacks = callbacks;
    }

    /// Writes everything a start needs.
    ///
    /// @param recovery null for a primary
    public Parameters writeForStart(
            PostgresInstance instance,
            MemberRole role,
            @Nullable RecoverySettings recovery,
            boolean standby)
            throws IOException, InterruptedException {
        writer.lock.lock();
        try {
            PgVersion version = instance.programs.version();
            ControlFile.Read control =
                    recovery == null ? null : instance.control.readAll(Binaries.QUICK);
            // In recovery, limits must be at least those of the server that wrote the WAL.
            Plan plan = writer.plan(instance, role, recovery != null, control);
            if (recovery != null && !standby && recovery.endsByItself()) {
                plan = plan.withoutHotStandby();
            }
            RecoverySettings targeted =
                    standby && recovery != null && control != null
                            ? target.forStart(gate.usable(recovery), control.control())
                            : recovery;
            instance.files.writeRecoveryMarks(targeted, standby, version);
            if (recovery == null) {
                // writeAll removes it only for a server in recovery.
                writer.removeSyncOverride(instance);
            }
            writer.writeAll(instance, plan, targeted);
            return recordStart(plan);
        } finally {
            writer.lock.unlock();
        }
    }

    /// Writes only the parameters. Keeps the recovery settings left by a bootstrap script.
    public Parameters writeAsLeft(PostgresInstance instance)
            throws IOException, InterruptedException {
        writer.lock.lock();
        try {
            Plan plan = writer.plan(instance, MemberRole.REPLICA, true);
            if (memory.creation.isBootstrapping()) {
                // The WAL may require higher limits than the server had at the time of the backup.
                plan = plan.withoutHotStandby();
            }
            writer.writeAll(instance, plan, writer.presentRecovery(instance));
            return recordStart(plan);
        } finally {
            writer.lock.unlock();
        }
    }

    /// Resets the state that was recorded for the previous server process.
    private Parameters recordStart(Plan plan) {
        gate.lastGood.launches();
        Parameters parameters = plan.parameters();
        if (!plan.choice().withheld().isEmpty()) {
            // Only the running server can tell which of them are pending.
            memory.files.requestRewrite();
        }
        memory.files.serverStarts(parameters.raised());
        current.get()
                .checkpointer
                .startsWith(
                        parameters.values().getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, ""));
        obstacle = null;
        boolean _ = rewrites.observed(FILES, null);
        return parameters;
    }

    /// Waits for the trial of the newest settings, before a start. The restart after a crash does
    /// not wait: it uses the last settings that were tried.
    public void awaitTrial() throws InterruptedException {
        if (!gate.trials.submit(current.get(), memory.ordered.cluster())
                && !(memory.run.hasCrashed()
                        && gate.trials.verdict(memory.role.current()) != null)) {
            gate.trials.awaitVerdict(Deadline.after(time, TRIAL_WAIT));
        }
    }

    /// Waits until the trials in progress have ended and their result is installed.
    public boolean awaitInstalled(Deadline by) throws InterruptedException {
        return gate.trials.awaitIdle(by);
    }

    /// Returns what this configuration leaves pending; empty until it has been tried and installed.
    public Optional<PendingRestart> pendingRestart(ClusterSettings cluster) {
        return gate.trials.hasEnded(cluster)
                        && !memory.files.areOutdated()
                        && !writer.lock.isLocked()
                ? Optional.of(memory.files.pendingRestart())
                : Optional.empty();
    }

    /// One attempt to start the server.
    public interface Start {
        TaskResult attempt() throws InterruptedException;
    }

    /// Starts the server. If it fails twice with the same error on parameters that have never been
    /// in effect, tries once more with their previous values.
    public TaskResult startOrFallBack(PostgresInstance instance, Start start)
            throws InterruptedException {
        awaitTrial();
        TaskResult first = start.attempt();
        if (first instanceof TaskResult.Failed
                && RecoverySettings.readsArchive(instance.settings, memory.ordered.cluster())) {
            // The program of restore_command may have been removed since its trial.
            gate.trials.repeat();
        }
        StartRecord.Fallback suspected = proposal(instance, first);
        if (suspected == null) {
            return first;
        }
        TaskResult second = start.attempt();
        StartRecord.Fallback fallback = proposal(instance, second);
        if (fallback == null || !fallback.repeats(suspected)) {
            return second;
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "Starting again with the previous values of {0}, because {1}",
                ServerConfig.paths(fallback.settings()),
                fallback.reason());
        StartRecord.Fallback before = gate.lastGood.fallback();
        TaskResult result = second;
        try {
            gate.lastGood.use(fallback);
            result = start.attempt();
        } finally {
            if (result instanceof TaskResult.Failed) {
                // The configuration is not the cause.
                gate.lastGood.use(before);
            }
        }
        return result instanceof TaskResult.Failed ? second : result;
    }

    private StartRecord.@Nullable Fallback proposal(PostgresInstance instance, TaskResult result)
            throws InterruptedException {
        return result instanceof TaskResult.Failed(String problem, _)
                        && !StartErrors.of(problem).isEmpty()
                        && !memory.creation.isBootstrapping()
                ? gate.lastGood.proposal(instance, problem)
                : null;
    }

    /// Called when a start has completed.
    public void started(PostgresInstance instance) {
        gate.lastGood.started(instance);
    }

    /// Makes the next start try the settings that the last one fell back from.
    public void retryFallback() {
        gate.lastGood.use(null);
    }

    /// Returns why the server runs with previous settings; null if it does not.
    public @Nullable String fallbackReason() {
        StartRecord.Fallback fallback = gate.lastGood.fallback();
        return fallback == null ? null : fallback.reason();
    }

    /// Returns the files that no longer have what the agent wrote. A bootstrap changes them itself.
    public List<Path> editedFiles() {
        return memory.creation.isBootstrapping() ? List.of() : writer.editedFiles();
    }

    /// Returns the configuration problems, each with its remedy.
    public List<Problem> problems() {
        List<Problem> all = new ArrayList<>();
        String text = obstacle;
        if (text != null) {
            all.add(
                    ServerAlarms.RESTART_WOULD_FAIL.problem(
                            text, "correct this before the next restart"));
        }
        all.addAll(writer.settingProblems());
        all.addAll(rewrites.problems());
        return all;
    }

    /// Tries settings without installing them.
    ///
    /// @param candidate the server with these settings
    public ConfigurationCheck check(PostgresInstance candidate, ClusterSettings cluster)
            throws InterruptedException {
        return gate.check(
                candidate,
                cluster,
                writer.role(candidate.data.hasRecoverySignal()),
                current.get().programs.obstacle());
    }

    /// @param hosts returns the hosts of the members, whose replication must not be locked out
    public void useMembers(Supplier<List<String>> hosts) {
        gate.trials.useMembers(hosts);
    }

    /// Restores the configured WAL retention when no more WAL waits for the archive.
    public void releaseWal() {
        if (writer.keepsWal()) {
            memory.files.requestRewrite();
            changes.notifyListeners();
        }
    }

    /// Has the server reload its files, and tries them again.
    public void readFilesAgain() {
        memory.files.requestReload();
        gate.trials.repeat();
    }

    /// Returns why an operator's restart of the running server must be refused; null if it need not
    /// be. The files are tried first, as they are now.
    public @Nullable String restartRefusal(PostgresInstance instance) throws InterruptedException {
        if (gate.trials.submit(current.get(), memory.ordered.cluster())) {
            gate.trials.repeat();
        }
        boolean _ = awaitInstalled(Deadline.after(time, TRIAL_WAIT));
        MemberRole role = memory.role.current();
        String found = restartObstacle(instance);
        if (found == null) {
            found = gate.failure(role);
        }
        return found != null ? found : gate.futility(role, memory.files.pendingRestart());
    }

    /// Returns why the running server certainly cannot restart; null if no such reason is known.
    public @Nullable String restartObstacle(PostgresInstance instance) throws InterruptedException {
        if (checkRestart(instance) == null) {
            return null;
        }
        // The files may still contain settings that have since been corrected.
        catchUp(instance);
        return checkRestart(instance);
    }

    /// Checks whether what was wrong or pending still is. Called periodically.
    public void recheck(PostgresInstance instance) throws InterruptedException {
        if (instance.postmaster.process() != null) {
            writer.restorePasswordFile(instance);
        }
        if (obstacle != null) {
            checkRestart(instance);
        }
        boolean separate = !instance.settings.configDir.equals(instance.data.root());
        boolean pending = memory.files.pendingRestart().isPending();
        if (!(separate || pending || gate.trials.isDue()) || !canTakeConfiguration(instance)) {
            return;
        }
        gate.trials.repeatIfDue();
        if (separate) {
            // A new member gets its access rules from these copies, which must not undo a
            // revocation.
            saveBackups(instance);
        }
        if (pending) {
            recheckPending(instance);
        }
    }

    /// `ALTER SYSTEM RESET` ends a pending restart without the agent.
    private void recheckPending(PostgresInstance instance) {
        Plan plan = writer.written();
        try {
            if (plan != null) {
                Set<String> pending = differing(instance, plan).reasons().keySet();
                if (!memory.files.pendingRestart().reasons().keySet().stream()
                        .allMatch(name ->
                                pending.contains(name) || RecoverySettings.NAMES.contains(name))) {
                    memory.files.requestRewrite();
                }
            }
        } catch (SQLException e) {
            // The next check tries again.
        }
    }

    /// Returns the parameters whose running value differs from the wanted one.
    private static PendingRestart differing(PostgresInstance instance, Plan plan)
            throws SQLException {
        ConfigGate.Choice choice = plan.choice();
        return instance.sql.call(connection ->
                RunningParameters.pending(
                        connection, choice.wanted().parameters(), choice.withheld()));
    }

    /// Returns why the running server certainly cannot restart. Logs and reports that, or else the
    /// failure of a trial start.
    private @Nullable String checkRestart(PostgresInstance instance) throws InterruptedException {
        String certain = instance.programs.obstacle();
        if (certain == null) {
            certain = instance.store.unwritable();
        }
        if (certain == null) {
            certain = PreloadedLibraries.missing(instance);
        }
        String found = certain != null ? certain : gate.failure(memory.role.current());
        if (found != null && !found.equals(obstacle)) {
            LOG.log(System.Logger.Level.WARNING, found);
        }
        obstacle = found;
        return certain;
    }

    public OrderResult configure(PostgresInstance instance, ClusterSettings cluster, Deadline by)
            throws InterruptedException {
        memory.ordered.configure(cluster);
        boolean tried = gate.trials.submit(instance, cluster);
        if (!canTakeConfiguration(instance)) {
            // A start writes all files itself, but a start in progress has already done so.
            memory.files.requestRewrite();
            return OrderResult.DONE;
        }
        try {
            // The server is running as a member, so any recorded operation on its data is complete.
            instance.store.serverRuns();
        } catch (IOException e) {
            return new OrderResult.Failed(
                    "could not delete the intent file of a completed operation: " + e);
        }
        if (!tried) {
            // The end of the trial installs it.
            return OrderResult.DONE;
        }
        OrderResult result = rewriteRunning(instance, by, true);
        if (result instanceof OrderResult.Failed) {
            memory.files.requestRewrite();
        }
        return result;
    }

    private boolean canTakeConfiguration(PostgresInstance instance) {
        return isReady(instance) && !memory.creation.isBootstrapping();
    }

    public static boolean isReady(PostgresInstance instance) {
        Postmaster.Running running = instance.postmaster.find();
        return running != null
                && ServerStatus.of(running.file(), instance.data.version(), instance.sql)
                        .equals("ready");
    }

    /// Applies pending configuration to a server that has just become ready or changed its role.
    public void catchUp(PostgresInstance instance) throws InterruptedException {
        catchUp(instance, false);
    }

    /// Runs on the thread of the trials.
    private void trialEnded(boolean installs) throws InterruptedException {
        PostgresInstance instance = current.get();
        if (installs) {
            memory.files.requestRewrite();
            catchUp(instance, true);
        } else if (gate.failure(memory.role.current()) != null && canTakeConfiguration(instance)) {
            checkRestart(instance);
        }
        writer.logNewProblems();
        changes.notifyListeners();
    }

    private void catchUp(PostgresInstance instance, boolean notifyCallback)
            throws InterruptedException {
        if (!canTakeConfiguration(instance)) {
            return;
        }
        memory.files.rewriteBegins();
        OrderResult result =
                rewriteRunning(
                        instance, Deadline.after(time, ConfigWriter.RELOAD_WAIT), notifyCallback);
        if (result instanceof OrderResult.Failed(String why)) {
            memory.files.requestRewrite();
            boolean _ =
                    rewrites.observed(FILES, "the server does not have its current configuration");
            rewrites.failed(FILES, why);
        }
    }

    /// A standby with logical slots needs `hot_standby_feedback`.
    public void needFeedback(PostgresInstance instance, boolean needed)
            throws InterruptedException {
        if (memory.ordered.needFeedback(needed)) {
            catchUp(instance);
        }
    }

    /// Rewrites the files of a running server for its role. Reloads if they changed or a reload was
    /// requested.
    private OrderResult rewriteRunning(
            PostgresInstance instance, Deadline by, boolean notifyCallback)
            throws InterruptedException {
        writer.lock.lockInterruptibly();
        try {
            boolean standby = instance.data.hasRecoverySignal();
            MemberRole role = writer.role(standby);
            Plan plan = writer.plan(instance, role, standby);
            RecoverySettings recovery = standby ? writer.presentRecovery(instance) : null;
            writer.writeAll(instance, plan, recovery);
            removeHarmlessOverride(instance, plan.parameters());
            if (memory.files.areUnread()) {
                writer.reload(instance, by);
                if (notifyCallback) {
                    callbacks.reloaded(role);
                }
            }
            PendingRestart pending =
                    recovery == null || memory.role.upstream() == null
                            ? differing(instance, plan)
                            : merged(
                                    RunningParameters.pending(instance, recovery),
                                    differing(instance, plan));
            memory.files.compared(pending);
            gate.lastGood.running(instance, pending);
            checkRestart(instance);
            boolean _ = rewrites.observed(FILES, null);
            return OrderResult.DONE;
        } catch (IOException e) {
            return new OrderResult.Failed("could not write the configuration: " + e);
        } catch (SQLException e) {
            return new OrderResult.Failed("could not reload the configuration: " + Sql.problem(e));
        } finally {
            writer.lock.unlock();
        }
    }

    /// Removes an override that is not in effect yet, before the next reload activates it.
    private void removeHarmlessOverride(PostgresInstance instance, Parameters parameters)
            throws IOException {
        try {
            if (SyncSetting.inForce(instance)
                    .equals(parameters.values().get(Parameters.SYNCHRONOUS_STANDBY_NAMES))) {
                writer.removeSyncOverride(instance);
            }
        } catch (SQLException e) {
            // Keep the override, so that the policy sees it once the server responds.
        }
    }

    private static PendingRestart merged(PendingRestart one, PendingRestart other) {
        Map<String, PendingRestart.Change> all = new TreeMap<>(other.reasons());
        all.putAll(one.reasons());
        return new PendingRestart(all);
    }

    /// Removes the recovery settings of a custom bootstrap method.
    public void becomeOrdinary(PostgresInstance instance) throws InterruptedException {
        try {
            instance.files.writeRecoveryMarks(null, false, instance.programs.version());
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not remove the recovery settings: {0}",
                    e.toString());
        }
        catchUp(instance);
    }

    public OrderResult assumeRole(PostgresInstance instance, MemberRole role, Deadline by)
            throws InterruptedException {
        changeRole(role);
        if (!canTakeConfiguration(instance)) {
            return OrderResult.DONE;
        }
        if (role.isPrimary()) {
            memory.role.followsNobody();
        }
        OrderResult result = rewriteRunning(instance, by, false);
        if (result instanceof OrderResult.Failed) {
            memory.files.requestRewrite();
        }
        return result;
    }

    /// Takes over a server that was running before this manager started. Runs `on_start` for it
    /// before any other callback.
    public void join(PostgresInstance instance) {
        if (callbacks.knowServer() || !canTakeConfiguration(instance)) {
            return;
        }
        MemberRole role =
                instance.data.hasRecoverySignal() ? MemberRole.REPLICA : MemberRole.PRIMARY;
        memory.role.assume(role);
        callbacks.assumed(role);
    }

    /// Records the role, and runs `on_role_change` if it differs from the role last passed to a
    /// callback.
    public void changeRole(MemberRole role) {
        memory.role.assume(role);
        if (!memory.creation.isBootstrapping()) {
            callbacks.assumed(role);
        }
    }

    @Override
    public void close() {
        gate.trials.close();
    }

    public static void saveBackups(PostgresInstance instance) {
        try {
            instance.files.saveBackups();
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not back up the configuration files: {0}",
                    e.toString());
        }
    }
}
