package io.tamada.pg.config;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.reconcile.Reconciler;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.ConfigurationCheck;
import io.tamada.pg.action.Action;
import io.tamada.pg.action.Actions;
import io.tamada.pg.config.trial.Trials;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.os.Background;
import io.tamada.pg.server.ConfigFileState;
import io.tamada.pg.server.OrderedSettings;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.StartRecord.Fallback;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerConfig;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.SqlProbe;
import io.tamada.pg.timeline.TargetTimeline;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Manages the server's configuration files. It installs the settings that have passed their trial,
/// both before a start and on the running server. Thread-safe.
public final class Configuration implements AutoCloseable {

    /// How long a server may take to read its files.
    public static final Duration RELOAD_WAIT = Duration.ofSeconds(1);

    private static final System.Logger LOG = System.getLogger(Configuration.class.getName());

    /// Longer than a trial takes, even if each of its steps times out.
    private static final Duration TRIAL_WAIT = Duration.ofMinutes(2);

    private static final String FILES = "configuration files";

    private final PgInstance instance;
    private final OrderedSettings ordered;
    private final ConfigFileState state;
    private final ServerRole role;
    private final BooleanSupplier bootstrapping;
    private final RoleCallbacks callbacks;
    private final TargetTimeline target;
    private final Actions actions;
    private final Runnable changed;

    private final RunningParameters running;
    private final LastGoodConfig lastGood;
    private final Trials trials;
    private final ConfigReport report;
    private final ConfigRenderer renderer;
    private final StandbySettings standby;
    private final UnconfirmedCommitGuard commitGuard;
    private final ConfigWriter writer;
    private final StartAttempts attempts;
    private final RestartCheck restart;
    private final Reconciler rewrites;

    /// The value of `pg_conf_load_time()` at the last probe.
    private volatile String loadedAt = "";

    /// The value of `loadedAt` at the last check for a pending restart.
    private volatile String comparedAt = "";

    /// @param bootstrapping returns whether a bootstrap is in progress, during which nothing else
    ///   changes the files
    /// @param unwritable returns why the data directory cannot be written; empty if it can
    /// @param changed wakes the engine
    public Configuration(
            Background background,
            PgInstance instance,
            PersistentSession sql,
            OrderedSettings ordered,
            ConfigFileState state,
            ServerRole role,
            BooleanSupplier bootstrapping,
            Supplier<Optional<Finding>> unwritable,
            RoleCallbacks callbacks,
            TargetTimeline target,
            Actions actions,
            Runnable changed) {
        this.instance = instance;
        this.ordered = ordered;
        this.state = state;
        this.role = role;
        this.bootstrapping = bootstrapping;
        this.callbacks = callbacks;
        this.target = target;
        this.actions = actions;
        this.changed = changed;
        running = new RunningParameters(instance, sql);
        lastGood = new LastGoodConfig(instance);
        trials = new Trials(background, instance, lastGood::inForce, this::trialEnded);
        report = new ConfigReport(trials, lastGood, running, instance.programs(), role);
        SynchronousNamesSetting sync =
                new SynchronousNamesSetting(instance, ordered, running, bootstrapping);
        renderer = new ConfigRenderer(instance, ordered, trials, lastGood, sync, report);
        ReplicationLoginChange login =
                new ReplicationLoginChange(background, instance, sql, running, this::rewriteSoon);
        standby = new StandbySettings(instance, role, trials, login);
        commitGuard = new UnconfirmedCommitGuard(instance);
        writer = new ConfigWriter(instance, sql, state);
        attempts = new StartAttempts(lastGood, instance.programs(), bootstrapping);
        restart = new RestartCheck(instance, unwritable, sql, trials, role);
        rewrites =
                new Reconciler(
                        instance.time(),
                        ServerAlarms.CONFIGURATION_NOT_INSTALLED,
                        Duration.ofSeconds(10),
                        "check that the agent can write the configuration files and log in to the server");
    }

    // Starts.

    /// One attempt to start the server. It calls [#writeForStart] or
    /// [#writeKeepingRecoverySettings].
    public interface Start {
        TaskResult attempt() throws InterruptedException;
    }

    /// Starts the server after the trial of the newest settings. If the start fails,
    /// [ConfigPlan#afterFailure] decides whether to try again with previous values.
    ///
    /// @param crashed whether this is a restart after a crash, which does not wait for a trial and
    ///   uses the last settings that were tried
    public TaskResult startOrFallBack(boolean crashed, Start start) throws InterruptedException {
        if (!trials.submit(ordered.cluster())
                && !(crashed && trials.verdict(role.current()) != null)) {
            trials.awaitResult(Deadline.after(instance.time(), TRIAL_WAIT));
        }
        TaskResult result = attempts.run(start);
        if (result instanceof TaskResult.Failed
                && RecoverySettings.readsArchive(instance.settings(), ordered.cluster())) {
            // The program of restore_command may have been removed since its trial.
            trials.repeat();
        }
        return result;
    }

    /// Writes everything a start needs.
    ///
    /// @param recovery null for a primary
    public Parameters writeForStart(
            MemberRole as, @Nullable RecoverySettings recovery, boolean isStandby)
            throws IOException, InterruptedException {
        try (ConfigEdit _ = edit()) {
            renderer.setRunningVersion(PgVersion.UNKNOWN);
            ControlFile.ControlFileContent read =
                    recovery == null ? null : instance.control().readAll(Binaries.SHORT_TIMEOUT);
            RenderedConfig rendered = renderer.render(as, recovery != null, read);
            if (recovery != null && !isStandby && recovery.promotesAutomatically()) {
                rendered = rendered.withoutHotStandby();
            }
            RecoverySettings targeted =
                    isStandby && recovery != null && read != null
                            ? target.forStart(trials.usable(recovery), read.control())
                            : recovery;
            writer.writeRecoverySignals(targeted, isStandby, rendered.version());
            writer.removeSyncOverride();
            if (isStandby) {
                commitGuard.beforeStart(rendered, role.upstream(), read);
            }
            return writeForLaunch(rendered, targeted);
        }
    }

    /// Writes only the parameters. Keeps the recovery settings left by a bootstrap script.
    public Parameters writeKeepingRecoverySettings() throws IOException, InterruptedException {
        try (ConfigEdit _ = edit()) {
            renderer.setRunningVersion(PgVersion.UNKNOWN);
            RenderedConfig rendered = renderer.render(MemberRole.REPLICA, true);
            commitGuard.beforeStart(rendered, null, null);
            // The WAL may require higher limits than the server had at the time of the backup.
            return writeForLaunch(
                    bootstrapping.getAsBoolean() ? rendered.withoutHotStandby() : rendered,
                    standby.currentSettings());
        }
    }

    /// Writes the files, and resets the state that was recorded for the previous server process.
    private Parameters writeForLaunch(RenderedConfig rendered, @Nullable RecoverySettings recovery)
            throws IOException {
        Fallback fallback = rendered.choice().fallback();
        if (fallback == null) {
            writer.write(rendered, recovery);
        } else {
            actions.perform(
                    Action.START_WITH_PREVIOUS_VALUES,
                    "with the new ones " + fallback.reason(),
                    () -> {
                        writer.write(rendered, recovery);
                        return List.of(ServerConfig.paths(fallback.settings()));
                    });
        }
        lastGood.recordLaunch();
        if (!rendered.choice().withheld().isEmpty()) {
            // Only the running server can show which of the withheld settings are pending a
            // restart.
            state.requestRewrite();
        }
        state.serverStarts(rendered.parameters().raised());
        restart.serverStarts();
        boolean _ = rewrites.observed(FILES, null);
        return rendered.parameters();
    }

    /// Called when a start has completed.
    public void started() {
        lastGood.recordStarted();
    }

    /// Saves copies of the configuration files in the data directory, so that a clone includes
    /// them.
    public void saveBackups() {
        writer.saveBackups();
    }

    /// Ensures that the stopped server's next start, by any tool, is as a standby.
    public void markStandby() throws IOException, InterruptedException {
        writer.markStandby(instance.programs().version());
    }

    /// Removes the recovery settings of a custom bootstrap method.
    public void removeRecoverySettings() throws InterruptedException {
        try {
            writer.writeRecoverySignals(null, false, instance.programs().version());
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not remove the recovery settings: {0}",
                    e.toString());
        }
        applyPending();
    }

    // Restarts.

    /// Returns why an operator's restart of the running server must be refused; empty if it may
    /// proceed. The current files are put through a trial first.
    public Optional<Finding> restartRefusal() throws InterruptedException {
        if (trials.submit(ordered.cluster())) {
            trials.repeat();
        }
        boolean _ = awaitInstalled(Deadline.after(instance.time(), TRIAL_WAIT));
        return restartObstacle()
                .or(() -> trials.failure(role.current()))
                .or(() -> trials.rejectedPendingChange(role.current(), state.pendingRestart()));
    }

    /// Returns why the running server certainly cannot restart; empty if no such reason is known.
    public Optional<Finding> restartObstacle() throws InterruptedException {
        if (restart.check().isEmpty()) {
            return Optional.empty();
        }
        // The files may still contain settings that have since been corrected.
        applyPending();
        return restart.check();
    }

    /// Ends the fallback, so that the next start tries the new settings again.
    public void clearFallback() {
        lastGood.setFallback(null);
    }

    /// Returns why the server runs with previous settings; null if it does not.
    public @Nullable String fallbackReason() {
        Fallback fallback = lastGood.fallback();
        return fallback == null ? null : fallback.reason();
    }

    // The policy's orders.

    public OrderResult configure(ClusterSettings cluster, Deadline by) throws InterruptedException {
        ordered.configure(cluster);
        boolean tried = trials.submit(cluster);
        return switch (ConfigPlan.onChange(isInService(), tried)) {
            case WHEN_READY -> {
                // A start writes all files itself, but a start in progress has already done so.
                state.requestRewrite();
                yield OrderResult.DONE;
            }
            case AFTER_TRIAL -> OrderResult.DONE;
            case RELOAD -> install(by, true);
        };
    }

    public OrderResult assumeRole(MemberRole assumed, Deadline by) throws InterruptedException {
        changeRole(assumed);
        if (!isInService()) {
            return OrderResult.DONE;
        }
        if (assumed.isPrimary()) {
            role.clearSource();
        }
        return install(by, false);
    }

    /// Records the role, and runs `on_role_change` if it differs from the role last passed to a
    /// callback.
    public void changeRole(MemberRole assumed) {
        role.assume(assumed);
        if (!bootstrapping.getAsBoolean()) {
            callbacks.assumed(assumed);
        }
    }

    /// Takes over a server that was running before this manager started. Runs `on_start` for it
    /// before any other callback.
    public void adoptRunningServer() {
        if (!callbacks.hasAnnouncedRole() && isInService()) {
            changeRole(
                    instance.data().hasRecoverySignal() ? MemberRole.REPLICA : MemberRole.PRIMARY);
        }
    }

    /// Sets whether `hot_standby_feedback` must be on, which a standby with logical slots needs.
    public void setFeedbackNeeded(boolean needed) throws InterruptedException {
        if (ordered.needFeedback(needed)) {
            applyPending();
        }
    }

    /// Leaves the slots of lagging quorum standbys out of `synchronized_standby_slots`, so that
    /// logical consumers wait for the other standbys instead. Returns immediately.
    ///
    /// @see OrderedSettings#slotsBehind
    public void excludeLaggingSlots(List<String> slotsBehind) {
        if (!slotsBehind.equals(ordered.slotsBehind())) {
            ordered.useSlotsBehind(slotsBehind);
            rewriteSoon();
        }
    }

    // The running server.

    /// Locks the files for an edit, and waits if another thread is writing them.
    public ConfigEdit edit() throws InterruptedException {
        writer.lock.lockInterruptibly();
        return new ConfigEdit(instance.data(), role, state, renderer, standby, commitGuard, writer);
    }

    /// Records the result of a successful probe, and requests a rewrite if the files no longer suit
    /// the server.
    public void onProbe(SqlProbe.Facts facts) {
        loadedAt = facts.loadedAt();
        PgVersion version = new PgVersion(facts.version());
        renderer.setRunningVersion(version);
        RenderedConfig rendered = writer.written();
        boolean otherRelease =
                rendered != null
                        && rendered.version().major() == version.major()
                        && !rendered.version().equals(version);
        if (commitGuard.onProbe(facts) || otherRelease) {
            state.requestRewrite();
        }
    }

    /// Whether the server refuses logical consumers until it reloads its files as a primary.
    public boolean refusesConsumers() {
        return instance.files().includesDecodingGate();
    }

    /// Returns the recovery settings with which the running standby may follow an upstream now.
    public RecoverySettings recoveryFor(Upstream upstream, boolean leading)
            throws InterruptedException {
        return standby.following(upstream, leading);
    }

    /// Whether the running standby uses the `primary_conninfo` and `primary_slot_name` of these
    /// settings.
    public boolean follows(RecoverySettings recovery) throws SQLException {
        return running.follows(recovery);
    }

    /// Returns the value of `synchronous_standby_names` in effect in the server's sessions.
    public String synchronousNames() throws SQLException {
        return running.synchronousNames();
    }

    /// Whether the server accepts connections.
    public boolean isReady() {
        return running.isReady();
    }

    /// Whether the server accepts connections, and no bootstrap is in progress.
    public boolean isInService() {
        return running.isReady() && !bootstrapping.getAsBoolean();
    }

    /// Applies pending configuration to a server that has just become ready or changed its role.
    public void applyPending() throws InterruptedException {
        applyPending(false);
    }

    /// Restores the configured WAL retention when no more WAL waits for the archive.
    public void restoreWalRetention() {
        RenderedConfig rendered = writer.written();
        if (rendered != null && rendered.keepsWal()) {
            rewriteSoon();
        }
    }

    /// Requests a reload and a new trial, because the files may have changed.
    public void requestReloadAndTrial() {
        state.requestReload();
        trials.repeat();
    }

    /// Checks whether known problems and a pending restart still exist. Called periodically.
    public void recheck() throws InterruptedException {
        writer.restorePasswordFile();
        restart.recheck();
        if (!isInService()) {
            return;
        }
        trials.repeatIfDue();
        // Keep the copies current. They must not retain a removed password, or pass a revoked
        // access rule to a new member.
        writer.saveBackups();
        if (state.pendingRestart().isPending() || !loadedAt.equals(comparedAt)) {
            recheckPending();
        }
    }

    /// Publishes the parameters that are pending a restart, because `ALTER SYSTEM` can change them
    /// without the agent. It leaves the configuration files alone, which an operator may have
    /// edited in an emergency.
    private void recheckPending() throws InterruptedException {
        String loaded = loadedAt;
        try {
            if (!readPending().equals(state.pendingRestart())) {
                // Read again under the lock, so that the result of a newer rewrite or start is not
                // replaced.
                try (ConfigEdit _ = edit()) {
                    recordPending(readPending());
                }
                changed.run();
            }
            comparedAt = loaded;
        } catch (SQLException e) {
            // The next check tries again.
        }
    }

    /// Returns the differing parameters, and the recovery settings that the last rewrite found
    /// pending.
    private PendingRestart readPending() throws SQLException {
        Map<String, PendingRestart.Change> reasons =
                new TreeMap<>(state.pendingRestart().reasons());
        reasons.keySet().retainAll(RecoverySettings.NAMES);
        reasons.putAll(differingParameters().reasons());
        return new PendingRestart(reasons);
    }

    private void recordPending(PendingRestart pending) throws InterruptedException {
        state.recordPendingRestart(pending);
        lastGood.recordRunning(pending);
        restart.check();
    }

    /// Returns the parameters whose running value differs from the wanted one.
    private PendingRestart differingParameters() throws SQLException {
        RenderedConfig rendered = writer.written();
        return rendered == null
                ? PendingRestart.NONE
                : running.pending(
                        rendered.choice().wanted().parameters(), rendered.choice().withheld());
    }

    private void rewriteSoon() {
        state.requestRewrite();
        changed.run();
    }

    /// Called on the trial thread when a trial has ended.
    private void trialEnded(boolean installs) throws InterruptedException {
        if (installs) {
            state.requestRewrite();
            applyPending(true);
        } else if (trials.failure(role.current()).isPresent() && isInService()) {
            restart.check();
        } else if (isInService()) {
            restart.recheck();
        }
        report.logNewProblems();
        changed.run();
    }

    private void applyPending(boolean notifyCallback) throws InterruptedException {
        if (!isInService()) {
            return;
        }
        state.rewriteBegins();
        if (install(Deadline.after(instance.time(), RELOAD_WAIT), notifyCallback)
                instanceof OrderResult.Failed(String why)) {
            boolean _ =
                    rewrites.observed(
                            FILES, "the current configuration has not been applied to the server");
            rewrites.failed(FILES, why);
        }
    }

    /// Rewrites the files of a running server for its role. Reloads if they changed or a reload was
    /// requested. After a failure, the files remain outdated.
    private OrderResult install(Deadline by, boolean notifyCallback) throws InterruptedException {
        try (ConfigEdit edit = edit()) {
            ConfigEdit.Written written = edit.rewrite();
            removeInactiveSyncOverride(written.parameters());
            if (edit.needsReload()) {
                edit.reload(by);
                if (notifyCallback) {
                    callbacks.reloaded(written.role());
                }
            }
            Map<String, PendingRestart.Change> reasons =
                    new TreeMap<>(differingParameters().reasons());
            RecoverySettings recovery = written.recovery();
            if (recovery != null && role.upstream() != null) {
                reasons.putAll(running.pending(recovery).reasons());
            }
            recordPending(new PendingRestart(reasons));
            boolean _ = rewrites.observed(FILES, null);
            return OrderResult.DONE;
        } catch (IOException e) {
            state.requestRewrite();
            return new OrderResult.Failed("could not write the configuration: " + e);
        } catch (SQLException e) {
            state.requestRewrite();
            return new OrderResult.Failed("could not reload the configuration: " + Sql.problem(e));
        }
    }

    /// Removes an `ALTER SYSTEM` override of `synchronous_standby_names` that is not in effect yet,
    /// before the next reload activates it.
    private void removeInactiveSyncOverride(Parameters parameters) throws IOException {
        try {
            if (running.synchronousNames()
                    .equals(parameters.values().get(Parameters.SYNCHRONOUS_STANDBY_NAMES))) {
                writer.removeSyncOverride();
            }
        } catch (SQLException e) {
            // Keep the override, so that the policy sees it once the server responds.
        }
    }

    // Trials and reports.

    /// @param hosts returns the hosts of the members, whose replication must not be locked out
    public void useMembers(Supplier<List<String>> hosts) {
        trials.useMembers(hosts);
    }

    /// Tries settings without installing them.
    public ConfigurationCheck check(ServerSettings candidate, ClusterSettings cluster)
            throws InterruptedException {
        return report.check(
                candidate,
                cluster,
                ConfigEdit.effectiveRole(role.current(), instance.data().hasRecoverySignal()));
    }

    /// Waits until the trials in progress have ended and their result is installed.
    public boolean awaitInstalled(Deadline by) throws InterruptedException {
        return trials.awaitIdle(by);
    }

    /// Returns the pending restart that results from this configuration; empty until the
    /// configuration has been tried and installed.
    public Optional<PendingRestart> pendingRestart(ClusterSettings cluster) {
        return trials.hasEnded(cluster) && !state.areOutdated() && !writer.lock.isLocked()
                ? Optional.of(state.pendingRestart())
                : Optional.empty();
    }

    /// Returns the files that have changed since the agent wrote them. Returns none during a
    /// bootstrap, which changes them itself.
    public List<Path> editedFiles() {
        return bootstrapping.getAsBoolean() ? List.of() : writer.editedFiles();
    }

    /// Returns the configuration problems, each with its remedy.
    public List<Finding> problems() {
        return Stream.of(restart.problems(), report.problems(), rewrites.problems())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public void close() {
        trials.close();
    }
}
