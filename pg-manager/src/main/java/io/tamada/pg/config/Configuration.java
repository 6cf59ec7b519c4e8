package io.tamada.pg.config;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.process.Signal;
import io.tamada.pg.server.Callbacks;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.sql.Pgpass;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.storage.ControlFile;
import io.tamada.pg.storage.PgVersion;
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

/// Writes the server's configuration and makes the running one take it.
public final class Configuration {

    private static final System.Logger LOG = System.getLogger(Configuration.class.getName());
    private static final Duration CONTROL_WAIT = Duration.ofSeconds(5);
    private static final Duration RELOAD_WAIT = Duration.ofSeconds(1);
    private static final Duration POLL = Duration.ofMillis(5);

    private final io.tamada.ha.time.TimeSource time;
    private final ServerRuntimeState memory;
    private final Callbacks callbacks;
    private final ReentrantLock files = new ReentrantLock();
    private volatile List<String> problems = List.of();

    /// Why the running server would not start again; null when nothing is known to be in the way.
    private volatile @Nullable String obstacle;

    private volatile String lastFailure = "";

    public Configuration(
            io.tamada.ha.time.TimeSource time, ServerRuntimeState memory, Callbacks callbacks) {
        this.time = time;
        this.memory = memory;
        this.callbacks = callbacks;
    }

    /// Writes everything a start needs.
    ///
    /// @param recovery null for a primary
    public Parameters writeForStart(
            PostgresInstance site,
            MemberRole role,
            @Nullable RecoverySettings recovery,
            boolean standby)
            throws IOException, InterruptedException {
        files.lock();
        try {
            PgVersion version = site.version();
            // Whatever recovers needs no less than the server had that wrote the log.
            Parameters parameters = parameters(site, role, recovery != null);
            if (recovery != null && !standby && recovery.endsByItself()) {
                parameters = parameters.withoutHotStandby();
            }
            site.files.writeRecoveryMarks(recovery, standby, version);
            removeSyncOverride(site);
            writeAll(site, role, parameters, recovery);
            isToStartWith(parameters);
            return parameters;
        } finally {
            files.unlock();
        }
    }

    /// Writes parameters alone: recovery stays as a bootstrap script has left it.
    public Parameters writeAsLeft(PostgresInstance site) throws IOException, InterruptedException {
        files.lock();
        try {
            Parameters parameters = parameters(site, MemberRole.REPLICA, true);
            if (memory.bootstrapping) {
                // The log may ask for more than its server had when the backup was made.
                parameters = parameters.withoutHotStandby();
            }
            writeAll(site, MemberRole.REPLICA, parameters, presentRecovery(site));
            isToStartWith(parameters);
            return parameters;
        } finally {
            files.unlock();
        }
    }

    /// What was known of the server before counts no longer.
    private void isToStartWith(Parameters parameters) {
        memory.filesToRead = false;
        memory.pendingRestart = parameters.raised();
        memory.checkpointer.startsWith(
                parameters.values().getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, ""));
        obstacle = null;
    }

    private void writeAll(
            PostgresInstance site,
            MemberRole role,
            Parameters parameters,
            @Nullable RecoverySettings recovery)
            throws IOException, InterruptedException {
        if (recovery != null && !recovery.passfile().isEmpty()) {
            Pgpass.write(site.settings.pgpass, recovery.passfile());
        }
        if (recovery != null) {
            removeSyncOverride(site);
        }
        isToBeRead(site.files.writeConf(parameters, recovery, site.version()));
        memory.primaryConninfo =
                recovery == null ? null : recovery.parameters().get("primary_conninfo");
        isToBeRead(site.files.writeHba(site.settings.hba.replacing(role), parameters));
        isToBeRead(site.files.writeIdent(site.settings.ident.replacing(role), parameters));
    }

    /// Once an override is in force on a primary, this waits for the policy's order. The policy has
    /// to see it first, because the standbys in `/sync` may lack what was committed under it.
    private void removeSyncOverride(PostgresInstance site) throws IOException {
        if (memory.cluster.replication().isSynchronous()) {
            isToBeRead(site.autoConf.remove(SyncSetting.NAME));
        }
    }

    /// Remembered until the server was told: what comes in between must not make it forgotten.
    private void isToBeRead(boolean changed) {
        if (changed) {
            memory.filesToRead = true;
        }
    }

    private Parameters parameters(PostgresInstance site, MemberRole role, boolean standby)
            throws InterruptedException {
        String names = SyncSetting.wanted(site, memory, standby);
        ControlFile.Read control = standby ? site.control.readAll(CONTROL_WAIT) : null;
        Parameters parameters =
                site.trial.of(
                        Parameters.of(
                                site.settings,
                                new Parameters.Circumstances(
                                        site.version(),
                                        role,
                                        names,
                                        memory.feedbackNeeded,
                                        control == null ? null : control.values())));
        List<String> found = new ArrayList<>(parameters.problems());
        if (standby) {
            found.addAll(RecoverySettings.problems(site.settings, memory.cluster));
        }
        if (!found.equals(problems)) {
            problems = List.copyOf(found);
            found.forEach(p -> LOG.log(System.Logger.Level.WARNING, p));
        }
        return parameters;
    }

    /// What the server can't run with as it is written, each a sentence that says what to do.
    public List<String> problems() {
        return Stream.concat(Stream.ofNullable(obstacle), problems.stream()).toList();
    }

    /// Why the running server would be down after a restart; null when nothing is known to keep it
    /// from starting.
    public @Nullable String restartObstacle(PostgresInstance site) throws InterruptedException {
        if (lookAhead(site) != null) {
            // The files may still be those of settings that have been put right.
            catchUp(site);
        }
        return obstacle;
    }

    /// What was in the way of another start may be gone.
    public void lookAgain(PostgresInstance site) throws InterruptedException {
        if (obstacle != null) {
            lookAhead(site);
        }
    }

    /// Looks whether the running server would start again, and tells when it would not.
    private @Nullable String lookAhead(PostgresInstance site) throws InterruptedException {
        String found = site.obstacle();
        if (found == null) {
            found = site.unwritable();
        }
        if (found == null) {
            found = PreloadedLibraries.missing(site);
        }
        if (found != null && !found.equals(obstacle)) {
            LOG.log(System.Logger.Level.WARNING, found);
        }
        obstacle = found;
        return found;
    }

    public OrderResult configure(PostgresInstance site, ClusterSettings cluster, Deadline by)
            throws InterruptedException {
        if (!memory.configured && cluster.replication() instanceof ReplicationMode.Asynchronous) {
            memory.synchronousNames = null;
        }
        memory.configured = true;
        memory.cluster = cluster;
        if (!canTakeConfiguration(site)) {
            // A start writes everything by itself; one that is under way has written already.
            memory.rewriteWhenReady = true;
            return OrderResult.DONE;
        }
        try {
            // The server runs as a member: whatever was recorded about its data is over.
            site.intents.delete();
        } catch (IOException e) {
            return new OrderResult.Failed("the record of finished work can't be deleted: " + e);
        }
        OrderResult result = rewriteRunning(site, by, true);
        if (result instanceof OrderResult.Failed) {
            memory.rewriteWhenReady = true;
        }
        return result;
    }

    private boolean canTakeConfiguration(PostgresInstance site) {
        return isReady(site) && !memory.bootstrapping;
    }

    private static boolean isReady(PostgresInstance site) {
        Postmaster.Running running = site.postmaster.find();
        return running != null && site.status(running.file()).equals("ready");
    }

    /// Brings a server that has just become ready, or another role, in line with what was ordered
    /// meanwhile.
    public void catchUp(PostgresInstance site) throws InterruptedException {
        if (!canTakeConfiguration(site)) {
            return;
        }
        memory.rewriteWhenReady = false;
        OrderResult result = rewriteRunning(site, Deadline.after(time, RELOAD_WAIT), false);
        String problem = result instanceof OrderResult.Failed(String why) ? why : "";
        if (!problem.isEmpty()) {
            memory.rewriteWhenReady = true;
            if (!problem.equals(lastFailure)) {
                LOG.log(System.Logger.Level.WARNING, problem);
            }
        }
        lastFailure = problem;
    }

    /// A standby with logical slots must tell its source what its queries still need.
    public void needFeedback(PostgresInstance site, boolean needed) throws InterruptedException {
        if (memory.feedbackNeeded != needed) {
            memory.feedbackNeeded = needed;
            catchUp(site);
        }
    }

    /// Rewrites the files of a running server in its role; reloads when something changed or
    /// somebody asked for it.
    private OrderResult rewriteRunning(PostgresInstance site, Deadline by, boolean tellCallback)
            throws InterruptedException {
        files.lockInterruptibly();
        try {
            boolean standby = site.data.hasRecoverySignal();
            MemberRole role = role(standby);
            Parameters parameters = parameters(site, role, standby);
            RecoverySettings recovery = standby ? presentRecovery(site) : null;
            writeAll(site, role, parameters, recovery);
            removeHarmlessOverride(site, parameters);
            if (memory.filesToRead) {
                reload(site, by);
                if (tellCallback) {
                    callbacks.call(site.settings, Callbacks.Event.ON_RELOAD, role);
                }
            }
            memory.pendingRestart =
                    merged(
                            parameters.raised(),
                            merged(
                                    pendingRecovery(site, recovery),
                                    site.sql.call(connection ->
                                            RunningParameters.pending(connection, parameters))));
            lookAhead(site);
            return OrderResult.DONE;
        } catch (IOException e) {
            return new OrderResult.Failed("the configuration can't be written: " + e);
        } catch (SQLException e) {
            return new OrderResult.Failed(
                    "the server doesn't take its configuration: " + Sql.problem(e));
        } finally {
            files.unlock();
        }
    }

    /// An override that is not in force has done no harm yet, and the next reload would bring it.
    private void removeHarmlessOverride(PostgresInstance site, Parameters parameters)
            throws IOException {
        try {
            if (SyncSetting.inForce(site)
                    .equals(parameters.values().get(Parameters.SYNCHRONOUS_STANDBY_NAMES))) {
                removeSyncOverride(site);
            }
        } catch (SQLException e) {
            // It stays, so that the policy sees it once the server can be asked.
        }
    }

    private MemberRole role(boolean standby) {
        MemberRole role = memory.role;
        boolean fits =
                standby
                        ? role == MemberRole.REPLICA || role == MemberRole.STANDBY_LEADER
                        : role.isPrimary();
        return fits ? role : standby ? MemberRole.REPLICA : MemberRole.PRIMARY;
    }

    /// How a standby gets its WAL older versions read at the start alone.
    private PendingRestart pendingRecovery(
            PostgresInstance site, @Nullable RecoverySettings recovery) throws SQLException {
        PgVersion version = site.data.version();
        if (recovery == null || memory.upstream == null || version.atLeast(140_000)) {
            return PendingRestart.NONE;
        }
        Map<String, PendingRestart.Change> changes = new TreeMap<>();
        String wanted = recovery.parameters().getOrDefault("restore_command", "");
        String present = inForce(site, "restore_command");
        if (!wanted.equals(present)) {
            changes.put("restore_command", new PendingRestart.Change(present, wanted));
        }
        if (!version.atLeast(130_000) && !follows(site, recovery)) {
            // What is in it may be secret.
            changes.put("primary_conninfo", new PendingRestart.Change("?", "?"));
        }
        return new PendingRestart(changes);
    }

    private static PendingRestart merged(PendingRestart raised, PendingRestart differing) {
        Map<String, PendingRestart.Change> all = new TreeMap<>(differing.reasons());
        all.putAll(raised.reasons());
        return new PendingRestart(all);
    }

    /// By what is known of the upstream; a server that an earlier agent started keeps what its file
    /// says.
    private RecoverySettings presentRecovery(PostgresInstance site) throws InterruptedException {
        Upstream upstream = memory.upstream;
        if (upstream != null) {
            return RecoverySettings.standby(
                    site.settings, memory.cluster, site.version(), upstream, memory.leading);
        }
        Map<String, String> written = new TreeMap<>();
        RecoverySettings.NAMES.forEach(name -> {
            String value =
                    site.data.version().atLeast(120_000) ? site.files.writtenByAnybody(name) : null;
            if (value != null) {
                written.put(name, value);
            }
        });
        return new RecoverySettings(written, "");
    }

    public OrderResult follow(
            PostgresInstance site, Upstream upstream, boolean leading, Deadline by)
            throws InterruptedException {
        PgVersion version = site.version();
        if (!site.data.hasStandbySignal()) {
            return new OrderResult.NeedsRestart("the server was not started as a standby");
        }
        MemberRole role = leading ? MemberRole.STANDBY_LEADER : MemberRole.REPLICA;
        RecoverySettings recovery =
                RecoverySettings.standby(site.settings, memory.cluster, version, upstream, leading);
        files.lockInterruptibly();
        try {
            boolean runs = follows(site, recovery);
            if (!runs && !version.atLeast(130_000)) {
                return new OrderResult.NeedsRestart(
                        "before PostgreSQL 13 a new source takes a restart");
            }
            Parameters parameters = parameters(site, role, true);
            if (version.atLeast(120_000)) {
                isToBeRead(site.autoConf.setsAny(RecoverySettings.NAMES));
                site.files.writeRecoveryMarks(recovery, true, version);
            }
            writeAll(site, role, parameters, recovery);
            memory.upstream = upstream;
            memory.leading = leading;
            if (memory.filesToRead || !runs) {
                reload(site, by);
                if (!upstream.isNone() && memory.toldRole == role) {
                    callbacks.call(site.settings, Callbacks.Event.ON_RELOAD, role);
                }
            }
            changeRole(site, role);
            return OrderResult.DONE;
        } catch (IOException e) {
            return new OrderResult.Failed("the configuration can't be written: " + e);
        } catch (SQLException e) {
            return Sql.isStarting(e)
                    ? followWhenStarted(site, recovery, upstream, leading)
                    : new OrderResult.Failed(
                            "the server doesn't take its new source: " + Sql.problem(e));
        } finally {
            files.unlock();
        }
    }

    private static boolean follows(PostgresInstance site, RecoverySettings recovery)
            throws SQLException {
        for (String name : List.of("primary_conninfo", "primary_slot_name")) {
            String wanted = recovery.parameters().getOrDefault(name, "");
            if (!wanted.equals(inForce(site, name))) {
                return false;
            }
        }
        return true;
    }

    private static String inForce(PostgresInstance site, String name) throws SQLException {
        return site.data.version().atLeast(120_000)
                ? String.valueOf(site.sql.one("SELECT current_setting('" + name + "')"))
                : site.files.recoverySetting(name);
    }

    /// A server that does not accept connections yet reads its source anew on a signal.
    private OrderResult followWhenStarted(
            PostgresInstance site, RecoverySettings recovery, Upstream upstream, boolean leading)
            throws InterruptedException {
        if (!site.version().atLeast(130_000)) {
            return new OrderResult.NeedsRestart(
                    "before PostgreSQL 13 a new source takes a restart");
        }
        MemberRole role = leading ? MemberRole.STANDBY_LEADER : MemberRole.REPLICA;
        try {
            site.files.writeRecoveryMarks(recovery, true, site.version());
            writeAll(site, role, parameters(site, role, true), recovery);
        } catch (IOException e) {
            return new OrderResult.Failed("the configuration can't be written: " + e);
        }
        memory.upstream = upstream;
        memory.leading = leading;
        tellToRead(site);
        return OrderResult.DONE;
    }

    /// After a bootstrap method of the user's: the recovery settings that made the data go.
    public void becomeOrdinary(PostgresInstance site) throws InterruptedException {
        try {
            site.files.writeRecoveryMarks(null, false, site.version());
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Recovery settings can''t be removed: {0}",
                    e.toString());
        }
        catchUp(site);
    }

    public OrderResult setSynchronousStandbys(PostgresInstance site, String ordered, Deadline by)
            throws InterruptedException {
        // Before the names are noted: whoever else writes the files would bring them along.
        files.lockInterruptibly();
        String before = memory.synchronousNames;
        try {
            boolean usersOwn = memory.cluster.replication() instanceof ReplicationMode.Asynchronous;
            memory.synchronousNames = usersOwn ? null : ordered;
            return isReady(site) ? putInForce(site, ordered, by) : OrderResult.DONE;
        } catch (IOException e) {
            memory.synchronousNames = before;
            return new OrderResult.Failed("the configuration can't be written: " + e);
        } catch (SQLException e) {
            return new OrderResult.Failed(
                    "synchronous_standby_names could not be set: " + Sql.problem(e));
        } finally {
            files.unlock();
        }
    }

    private OrderResult putInForce(PostgresInstance site, String ordered, Deadline by)
            throws IOException, SQLException, InterruptedException {
        boolean standby = site.data.hasRecoverySignal();
        MemberRole role = role(standby);
        Parameters parameters = parameters(site, role, standby);
        writeAll(site, role, parameters, standby ? presentRecovery(site) : null);
        removeSyncOverride(site);
        String names =
                parameters.values().getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, ordered);
        boolean changes = !names.equals(synchronousNames(site));
        // A standby is about to be promoted, and its first commit has to wait already.
        boolean promotes =
                standby && memory.cluster.replication().isSynchronous() && !ordered.isEmpty();
        Deadline heeded =
                by.within(promotes || (changes && !standby) ? RELOAD_WAIT : Duration.ZERO);
        if (changes) {
            reload(site, by);
            callbacks.call(site.settings, Callbacks.Event.ON_RELOAD, role);
            if (!standby && !names.isEmpty()) {
                releaseWaiters(site);
            }
            if (!names.equals(synchronousNames(site))) {
                return new OrderResult.Failed(
                        "synchronous_standby_names is overridden by " + SyncSetting.source(site));
            }
        }
        return commitsWait(site, names, heeded) || (standby && !promotes)
                ? OrderResult.DONE
                : new OrderResult.Failed(
                        "synchronous_standby_names is in force when the present checkpoint is over");
    }

    private String synchronousNames(PostgresInstance site) throws SQLException {
        String names = SyncSetting.inForce(site);
        memory.checkpointer.sessionHas(names);
        return names;
    }

    /// Waits, bounded, until commits wait for the standbys that were ordered.
    private boolean commitsWait(PostgresInstance site, String names, Deadline by)
            throws SQLException, InterruptedException {
        Checkpointer checkpointer = memory.checkpointer;
        while (checkpointer.mayIgnore(names) && !checkpointer.hasCaughtUp(site)) {
            if (by.hasPassed()) {
                return false;
            }
            Thread.sleep(POLL);
        }
        return true;
    }

    /// A server looks at commits that wait when a standby reports, not when the names change; and a
    /// standby that has everything reports every ten seconds only. A record in the WAL makes it
    /// report now.
    private static void releaseWaiters(PostgresInstance site) {
        try {
            site.sql.execute("SELECT pg_logical_emit_message(false, 'tamada', '')");
        } catch (SQLException e) {
            // They are released a few seconds later.
        }
    }

    public OrderResult assumeRole(PostgresInstance site, MemberRole role, Deadline by)
            throws InterruptedException {
        changeRole(site, role);
        if (!canTakeConfiguration(site)) {
            return OrderResult.DONE;
        }
        if (role.isPrimary()) {
            memory.upstream = null;
        }
        return rewriteRunning(site, by, false);
    }

    /// Takes over a server that ran before this manager did: callbacks are told of it as of one
    /// that was started, and only then of what becomes of it.
    public void join(PostgresInstance site) {
        if (memory.toldRole != null || !canTakeConfiguration(site)) {
            return;
        }
        MemberRole role = site.data.hasRecoverySignal() ? MemberRole.REPLICA : MemberRole.PRIMARY;
        memory.role = role;
        memory.toldRole = role;
        callbacks.call(site.settings, Callbacks.Event.ON_START, role);
    }

    /// Takes note of the role; tells the callbacks when it is another than they were last told.
    public void changeRole(PostgresInstance site, MemberRole role) {
        memory.role = role;
        MemberRole told = memory.toldRole;
        if (told != null && !Callbacks.isSameRole(told, role) && !memory.bootstrapping) {
            memory.toldRole = role;
            callbacks.call(site.settings, Callbacks.Event.ON_ROLE_CHANGE, role);
        } else if (told == null) {
            memory.toldRole = role;
        }
    }

    /// Makes the server read its files, and waits, bounded, until it has. The signal is sent even
    /// if the server can't be asked: the files may be what lets the agent in again.
    private void reload(PostgresInstance site, Deadline by)
            throws SQLException, InterruptedException {
        String query = "SELECT pg_conf_load_time()::text";
        String before;
        try {
            before = site.sql.one(query);
        } finally {
            tellToRead(site);
        }
        Deadline seen = by.within(RELOAD_WAIT);
        while (Objects.equals(before, site.sql.one(query)) && !seen.hasPassed()) {
            Thread.sleep(POLL);
        }
    }

    private void tellToRead(PostgresInstance site) {
        // In this order: what is written or asked for from now on counts anew.
        memory.filesToRead = false;
        if (!site.postmaster.signal(Signal.HUP)) {
            memory.filesToRead = true;
        }
    }
}
