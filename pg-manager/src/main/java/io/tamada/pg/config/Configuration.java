package io.tamada.pg.config;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.process.Signal;
import io.tamada.pg.server.Callbacks;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.sql.Pgpass;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.storage.ControlFile;
import io.tamada.pg.storage.PgVersion;
import io.tamada.pg.timeline.TargetTimeline;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the server configuration and applies it to the running server.
public final class Configuration {

    private static final System.Logger LOG = System.getLogger(Configuration.class.getName());
    private static final Duration CONTROL_WAIT = Duration.ofSeconds(5);
    private static final Duration RELOAD_WAIT = Duration.ofSeconds(1);
    private static final Duration POLL = Duration.ofMillis(5);

    private final io.tamada.ha.time.TimeSource time;
    private final ServerRuntimeState memory;
    private final Callbacks callbacks;
    private final TargetTimeline target;
    private final ReentrantLock files = new ReentrantLock();
    private volatile List<String> problems = List.of();

    /// Why the running server would fail to restart; null if no problem is known.
    private volatile @Nullable String obstacle;

    private volatile String lastFailure = "";

    public Configuration(
            io.tamada.ha.time.TimeSource time,
            ServerRuntimeState memory,
            Callbacks callbacks,
            TargetTimeline target) {
        this.target = target;
        this.time = time;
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
        files.lock();
        try {
            PgVersion version = instance.version();
            ControlFile.Read control =
                    recovery == null ? null : instance.control.readAll(CONTROL_WAIT);
            // In recovery, limits must be at least those of the server that wrote the WAL.
            Parameters parameters = parameters(instance, role, recovery != null, control);
            if (recovery != null && !standby && recovery.endsByItself()) {
                parameters = parameters.withoutHotStandby();
            }
            RecoverySettings targeted =
                    standby && recovery != null && control != null
                            ? target.forStart(instance, recovery, control.control())
                            : recovery;
            instance.files.writeRecoveryMarks(targeted, standby, version);
            if (recovery == null) {
                // writeAll removes it only for a server in recovery.
                removeSyncOverride(instance);
            }
            writeAll(instance, role, parameters, targeted);
            recordStart(parameters);
            return parameters;
        } finally {
            files.unlock();
        }
    }

    /// Writes only the parameters. Keeps the recovery settings left by a bootstrap script.
    public Parameters writeAsLeft(PostgresInstance instance)
            throws IOException, InterruptedException {
        files.lock();
        try {
            Parameters parameters = parameters(instance, MemberRole.REPLICA, true);
            if (memory.creation.isBootstrapping()) {
                // The WAL may require higher limits than the server had at the time of the backup.
                parameters = parameters.withoutHotStandby();
            }
            writeAll(instance, MemberRole.REPLICA, parameters, presentRecovery(instance));
            recordStart(parameters);
            return parameters;
        } finally {
            files.unlock();
        }
    }

    /// Resets the state that was recorded for the previous server process.
    private void recordStart(Parameters parameters) {
        memory.files.serverStarts(parameters.raised());
        memory.checkpointer.startsWith(
                parameters.values().getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, ""));
        obstacle = null;
    }

    private void writeAll(
            PostgresInstance instance,
            MemberRole role,
            Parameters parameters,
            @Nullable RecoverySettings recovery)
            throws IOException, InterruptedException {
        if (recovery != null && !recovery.passfile().isEmpty()) {
            Pgpass.write(instance.settings.pgpass, recovery.passfile());
        }
        if (recovery != null) {
            removeSyncOverride(instance);
        }
        markForReload(instance.files.writeConf(parameters, recovery, instance.version()));
        memory.files.wrote(recovery == null ? null : recovery.parameters().get("primary_conninfo"));
        markForReload(instance.files.writeHba(instance.settings.hba.replacing(role), parameters));
        markForReload(
                instance.files.writeIdent(instance.settings.ident.replacing(role), parameters));
    }

    /// An override that is in effect on a primary is removed only on the policy's order. The policy
    /// must see it first, because the standbys in `/sync` may lack transactions committed under it.
    private void removeSyncOverride(PostgresInstance instance) throws IOException {
        if (memory.ordered.cluster().replication().isSynchronous()) {
            markForReload(instance.autoConf.remove(SyncSetting.NAME));
        }
    }

    /// Records that a reload is needed. The flag stays set until the server has been signalled.
    private void markForReload(boolean changed) {
        if (changed) {
            memory.files.requestReload();
        }
    }

    private Parameters parameters(PostgresInstance instance, MemberRole role, boolean standby)
            throws InterruptedException {
        return parameters(
                instance, role, standby, standby ? instance.control.readAll(CONTROL_WAIT) : null);
    }

    private Parameters parameters(
            PostgresInstance instance,
            MemberRole role,
            boolean standby,
            ControlFile.@Nullable Read control)
            throws InterruptedException {
        String names = SyncSetting.wanted(instance, memory, standby);
        Parameters parameters =
                instance.trial.of(
                        Parameters.of(
                                instance.settings,
                                new Parameters.Circumstances(
                                        instance.version(),
                                        role,
                                        names,
                                        memory.ordered.now().feedbackNeeded(),
                                        control == null ? null : control.values())));
        List<String> found = new ArrayList<>(parameters.problems());
        if (standby) {
            found.addAll(RecoverySettings.problems(instance.settings, memory.ordered.cluster()));
        }
        if (!found.equals(problems)) {
            problems = List.copyOf(found);
            found.forEach(p -> LOG.log(System.Logger.Level.WARNING, p));
        }
        return parameters;
    }

    /// Returns the configuration problems, each with its remedy.
    public List<Problem> problems() {
        return Stream.concat(
                        Stream.ofNullable(obstacle)
                                .map(text ->
                                        ServerAlarms.RESTART_WOULD_FAIL.problem(
                                                text, "correct this before the next restart")),
                        problems.stream()
                                .map(text ->
                                        ServerAlarms.SETTING_REJECTED.problem(
                                                text,
                                                "correct it with tamadactl edit-config or in the local file")))
                .toList();
    }

    /// Returns why the running server would fail to restart; null if no problem is known.
    public @Nullable String restartObstacle(PostgresInstance instance) throws InterruptedException {
        if (checkRestart(instance) != null) {
            // The files may still contain settings that have since been corrected.
            catchUp(instance);
        }
        return obstacle;
    }

    /// Checks whether a known restart problem has been fixed.
    public void recheckRestart(PostgresInstance instance) throws InterruptedException {
        if (obstacle != null) {
            checkRestart(instance);
        }
    }

    /// Checks whether the running server would restart, and logs the reason if not.
    private @Nullable String checkRestart(PostgresInstance instance) throws InterruptedException {
        String found = instance.obstacle();
        if (found == null) {
            found = instance.unwritable();
        }
        if (found == null) {
            found = PreloadedLibraries.missing(instance);
        }
        if (found != null && !found.equals(obstacle)) {
            LOG.log(System.Logger.Level.WARNING, found);
        }
        obstacle = found;
        return found;
    }

    public OrderResult configure(PostgresInstance instance, ClusterSettings cluster, Deadline by)
            throws InterruptedException {
        memory.ordered.configure(cluster);
        if (!canTakeConfiguration(instance)) {
            // A start writes all files itself, but a start in progress has already done so.
            memory.files.requestRewrite();
            return OrderResult.DONE;
        }
        try {
            // The server is running as a member, so any recorded operation on its data is complete.
            instance.intents.delete();
        } catch (IOException e) {
            return new OrderResult.Failed(
                    "could not delete the intent file of a completed operation: " + e);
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

    private static boolean isReady(PostgresInstance instance) {
        Postmaster.Running running = instance.postmaster.find();
        return running != null && instance.status(running.file()).equals("ready");
    }

    /// Applies pending configuration to a server that has just become ready or changed its role.
    public void catchUp(PostgresInstance instance) throws InterruptedException {
        if (!canTakeConfiguration(instance)) {
            return;
        }
        memory.files.rewriteBegins();
        OrderResult result = rewriteRunning(instance, Deadline.after(time, RELOAD_WAIT), false);
        String problem = result instanceof OrderResult.Failed(String why) ? why : "";
        if (!problem.isEmpty()) {
            memory.files.requestRewrite();
            if (!problem.equals(lastFailure)) {
                LOG.log(System.Logger.Level.WARNING, problem);
            }
        }
        lastFailure = problem;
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
        files.lockInterruptibly();
        try {
            boolean standby = instance.data.hasRecoverySignal();
            MemberRole role = role(standby);
            Parameters parameters = parameters(instance, role, standby);
            RecoverySettings recovery = standby ? presentRecovery(instance) : null;
            writeAll(instance, role, parameters, recovery);
            removeHarmlessOverride(instance, parameters);
            if (memory.files.areUnread()) {
                reload(instance, by);
                if (notifyCallback) {
                    callbacks.call(instance.settings, Callbacks.Event.ON_RELOAD, role);
                }
            }
            memory.files.compared(
                    merged(
                            parameters.raised(),
                            merged(
                                    pendingRecovery(instance, recovery),
                                    instance.sql.call(connection ->
                                            RunningParameters.pending(connection, parameters)))));
            checkRestart(instance);
            return OrderResult.DONE;
        } catch (IOException e) {
            return new OrderResult.Failed("could not write the configuration: " + e);
        } catch (SQLException e) {
            return new OrderResult.Failed("could not reload the configuration: " + Sql.problem(e));
        } finally {
            files.unlock();
        }
    }

    /// Removes an override that is not in effect yet, before the next reload activates it.
    private void removeHarmlessOverride(PostgresInstance instance, Parameters parameters)
            throws IOException {
        try {
            if (SyncSetting.inForce(instance)
                    .equals(parameters.values().get(Parameters.SYNCHRONOUS_STANDBY_NAMES))) {
                removeSyncOverride(instance);
            }
        } catch (SQLException e) {
            // Keep the override, so that the policy sees it once the server responds.
        }
    }

    private MemberRole role(boolean standby) {
        MemberRole role = memory.role.current();
        boolean fits =
                standby
                        ? role == MemberRole.REPLICA || role == MemberRole.STANDBY_LEADER
                        : role.isPrimary();
        return fits ? role : standby ? MemberRole.REPLICA : MemberRole.PRIMARY;
    }

    /// Returns the changed recovery settings that older versions read only at startup.
    private PendingRestart pendingRecovery(
            PostgresInstance instance, @Nullable RecoverySettings recovery) throws SQLException {
        PgVersion version = instance.data.version();
        if (recovery == null || memory.role.upstream() == null || version.atLeast(140_000)) {
            return PendingRestart.NONE;
        }
        Map<String, PendingRestart.Change> changes = new TreeMap<>();
        String wanted = recovery.parameters().getOrDefault("restore_command", "");
        String present = inForce(instance, "restore_command");
        if (!wanted.equals(present)) {
            changes.put("restore_command", new PendingRestart.Change(present, wanted));
        }
        if (!version.atLeast(130_000) && !follows(instance, recovery)) {
            // The value may contain a password.
            changes.put("primary_conninfo", new PendingRestart.Change("?", "?"));
        }
        return new PendingRestart(changes);
    }

    private static PendingRestart merged(PendingRestart raised, PendingRestart differing) {
        Map<String, PendingRestart.Change> all = new TreeMap<>(differing.reasons());
        all.putAll(raised.reasons());
        return new PendingRestart(all);
    }

    /// Derives the recovery settings from the known upstream. A server started by an earlier agent
    /// keeps those in its file.
    private RecoverySettings presentRecovery(PostgresInstance instance)
            throws InterruptedException {
        ServerRole.Source source = memory.role.source();
        if (source != null) {
            return ofRunningStandby(instance, source.upstream(), source.leading());
        }
        Map<String, String> written = new TreeMap<>();
        RecoverySettings.NAMES.forEach(name -> {
            String value =
                    instance.data.version().atLeast(120_000)
                            ? instance.files.writtenByAnyAgent(name)
                            : null;
            if (value != null) {
                written.put(name, value);
            }
        });
        return new RecoverySettings(written, "");
    }

    private RecoverySettings ofRunningStandby(
            PostgresInstance instance, Upstream upstream, boolean leading)
            throws InterruptedException {
        return TargetTimeline.asStarted(
                instance,
                RecoverySettings.standby(
                        instance.settings,
                        memory.ordered.cluster(),
                        instance.version(),
                        upstream,
                        leading));
    }

    public OrderResult follow(
            PostgresInstance instance, Upstream upstream, boolean leading, Deadline by)
            throws InterruptedException {
        PgVersion version = instance.version();
        if (!instance.data.hasStandbySignal()) {
            return new OrderResult.NeedsRestart("the server was not started as a standby");
        }
        MemberRole role = leading ? MemberRole.STANDBY_LEADER : MemberRole.REPLICA;
        RecoverySettings recovery = ofRunningStandby(instance, upstream, leading);
        files.lockInterruptibly();
        try {
            boolean runs = follows(instance, recovery);
            if (!runs && !version.atLeast(130_000)) {
                return new OrderResult.NeedsRestart(
                        "changing the replication source requires a restart before PostgreSQL 13");
            }
            Parameters parameters = parameters(instance, role, true);
            if (version.atLeast(120_000)) {
                markForReload(instance.autoConf.setsAny(RecoverySettings.NAMES));
                instance.files.writeRecoveryMarks(recovery, true, version);
            }
            writeAll(instance, role, parameters, recovery);
            memory.role.follows(new ServerRole.Source(upstream, leading));
            if (memory.files.areUnread() || !runs) {
                reload(instance, by);
                if (!upstream.isNone() && memory.callbacks.role() == role) {
                    callbacks.call(instance.settings, Callbacks.Event.ON_RELOAD, role);
                }
            }
            changeRole(instance, role);
            return OrderResult.DONE;
        } catch (IOException e) {
            return new OrderResult.Failed("could not write the configuration: " + e);
        } catch (SQLException e) {
            return Sql.isStarting(e)
                    ? followWhenStarted(instance, recovery, upstream, leading)
                    : new OrderResult.Failed(
                            "could not change the replication source: " + Sql.problem(e));
        } finally {
            files.unlock();
        }
    }

    private static boolean follows(PostgresInstance instance, RecoverySettings recovery)
            throws SQLException {
        for (String name : List.of("primary_conninfo", "primary_slot_name")) {
            String wanted = recovery.parameters().getOrDefault(name, "");
            if (!wanted.equals(inForce(instance, name))) {
                return false;
            }
        }
        return true;
    }

    private static String inForce(PostgresInstance instance, String name) throws SQLException {
        return instance.data.version().atLeast(120_000)
                ? String.valueOf(instance.sql.one("SELECT current_setting('" + name + "')"))
                : instance.files.recoverySetting(name);
    }

    /// A server that does not accept connections yet still reloads its source settings on SIGHUP.
    private OrderResult followWhenStarted(
            PostgresInstance instance,
            RecoverySettings recovery,
            Upstream upstream,
            boolean leading)
            throws InterruptedException {
        if (!instance.version().atLeast(130_000)) {
            return new OrderResult.NeedsRestart(
                    "changing the replication source requires a restart before PostgreSQL 13");
        }
        MemberRole role = leading ? MemberRole.STANDBY_LEADER : MemberRole.REPLICA;
        try {
            instance.files.writeRecoveryMarks(recovery, true, instance.version());
            writeAll(instance, role, parameters(instance, role, true), recovery);
        } catch (IOException e) {
            return new OrderResult.Failed("could not write the configuration: " + e);
        }
        memory.role.follows(new ServerRole.Source(upstream, leading));
        signalReload(instance);
        return OrderResult.DONE;
    }

    /// Removes the recovery settings of a custom bootstrap method.
    public void becomeOrdinary(PostgresInstance instance) throws InterruptedException {
        try {
            instance.files.writeRecoveryMarks(null, false, instance.version());
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not remove the recovery settings: {0}",
                    e.toString());
        }
        catchUp(instance);
    }

    public OrderResult setSynchronousStandbys(
            PostgresInstance instance, String ordered, Deadline by) throws InterruptedException {
        // Lock before storing the names, or another writer of the files would apply them.
        files.lockInterruptibly();
        String before = memory.ordered.now().synchronousNames();
        try {
            boolean usersOwn =
                    memory.ordered.cluster().replication() instanceof ReplicationMode.Asynchronous;
            memory.ordered.useSynchronousNames(usersOwn ? null : ordered);
            return isReady(instance) ? putInForce(instance, ordered, by) : OrderResult.DONE;
        } catch (IOException e) {
            memory.ordered.useSynchronousNames(before);
            return new OrderResult.Failed("could not write the configuration: " + e);
        } catch (SQLException e) {
            return new OrderResult.Failed(
                    "could not set synchronous_standby_names: " + Sql.problem(e));
        } finally {
            files.unlock();
        }
    }

    private OrderResult putInForce(PostgresInstance instance, String ordered, Deadline by)
            throws IOException, SQLException, InterruptedException {
        boolean standby = instance.data.hasRecoverySignal();
        MemberRole role = role(standby);
        Parameters parameters = parameters(instance, role, standby);
        writeAll(instance, role, parameters, standby ? presentRecovery(instance) : null);
        removeSyncOverride(instance);
        String names =
                parameters.values().getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, ordered);
        boolean changes = !names.equals(synchronousNames(instance));
        // The standby is about to be promoted, and even its first commit must be synchronous.
        boolean promotes =
                standby
                        && memory.ordered.cluster().replication().isSynchronous()
                        && !ordered.isEmpty();
        Deadline applied =
                by.within(promotes || (changes && !standby) ? RELOAD_WAIT : Duration.ZERO);
        if (changes) {
            reload(instance, by);
            callbacks.call(instance.settings, Callbacks.Event.ON_RELOAD, role);
            if (!standby && !names.isEmpty()) {
                releaseWaiters(instance);
            }
            if (!names.equals(synchronousNames(instance))) {
                return new OrderResult.Failed(
                        "synchronous_standby_names is overridden by "
                                + SyncSetting.source(instance));
            }
        }
        return commitsWait(instance, names, applied) || (standby && !promotes)
                ? OrderResult.DONE
                : new OrderResult.Failed(
                        "synchronous_standby_names takes effect after the current checkpoint");
    }

    private String synchronousNames(PostgresInstance instance) throws SQLException {
        String names = SyncSetting.inForce(instance);
        memory.checkpointer.sessionHas(names);
        return names;
    }

    /// Waits, up to the deadline, until commits wait for the requested standbys.
    private boolean commitsWait(PostgresInstance instance, String names, Deadline by)
            throws SQLException, InterruptedException {
        Checkpointer checkpointer = memory.checkpointer;
        while (checkpointer.mayIgnore(names) && !checkpointer.hasCaughtUp(instance)) {
            if (by.hasPassed()) {
                return false;
            }
            Thread.sleep(POLL);
        }
        return true;
    }

    /// PostgreSQL rechecks waiting commits when a standby reports, not when the names change. A
    /// standby that has caught up reports only every ten seconds. A WAL record makes it report
    /// immediately.
    private static void releaseWaiters(PostgresInstance instance) {
        try {
            instance.sql.execute("SELECT pg_logical_emit_message(false, 'tamada', '')");
        } catch (SQLException e) {
            // They are released a few seconds later.
        }
    }

    public OrderResult assumeRole(PostgresInstance instance, MemberRole role, Deadline by)
            throws InterruptedException {
        changeRole(instance, role);
        if (!canTakeConfiguration(instance)) {
            return OrderResult.DONE;
        }
        if (role.isPrimary()) {
            memory.role.followsNobody();
        }
        return rewriteRunning(instance, by, false);
    }

    /// Takes over a server that was running before this manager started. Runs `on_start` for it
    /// before any other callback.
    public void join(PostgresInstance instance) {
        if (memory.callbacks.role() != null || !canTakeConfiguration(instance)) {
            return;
        }
        MemberRole role =
                instance.data.hasRecoverySignal() ? MemberRole.REPLICA : MemberRole.PRIMARY;
        memory.role.assume(role);
        memory.callbacks.reported(role);
        callbacks.call(instance.settings, Callbacks.Event.ON_START, role);
    }

    /// Records the role, and runs `on_role_change` if it differs from the role last passed to a
    /// callback.
    public void changeRole(PostgresInstance instance, MemberRole role) {
        memory.role.assume(role);
        MemberRole previous = memory.callbacks.role();
        if (previous != null
                && !Callbacks.isSameRole(previous, role)
                && !memory.creation.isBootstrapping()) {
            memory.callbacks.reported(role);
            callbacks.call(instance.settings, Callbacks.Event.ON_ROLE_CHANGE, role);
        } else if (previous == null) {
            memory.callbacks.reported(role);
        }
    }

    /// Reloads the configuration and waits for the reload, up to the deadline. The signal is sent
    /// even if the server cannot be queried, because the new files may restore the agent's access.
    private void reload(PostgresInstance instance, Deadline by)
            throws SQLException, InterruptedException {
        String query = "SELECT pg_conf_load_time()::text";
        String before;
        try {
            before = instance.sql.one(query);
        } finally {
            signalReload(instance);
        }
        Deadline seen = by.within(RELOAD_WAIT);
        while (Objects.equals(before, instance.sql.one(query)) && !seen.hasPassed()) {
            Thread.sleep(POLL);
        }
    }

    private void signalReload(PostgresInstance instance) {
        memory.files.reloadBegins();
        if (!instance.postmaster.signal(Signal.HUP)) {
            memory.files.requestReload();
        }
    }
}
