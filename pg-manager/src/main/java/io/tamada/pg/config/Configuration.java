package io.tamada.pg.config;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.reconcile.Reconciler;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.ConfigurationCheck;
import io.tamada.pg.process.Signal;
import io.tamada.pg.server.Callbacks;
import io.tamada.pg.server.Changes;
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
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes the server configuration and applies it to the running server.
public final class Configuration implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(Configuration.class.getName());
    private static final Duration CONTROL_WAIT = Duration.ofSeconds(5);
    private static final Duration RELOAD_WAIT = Duration.ofSeconds(1);

    /// Longer than a trial takes, even if each of its steps times out.
    private static final Duration TRIAL_WAIT = Duration.ofMinutes(2);

    private static final String FILES = "configuration files";
    private static final Duration POLL = Duration.ofMillis(5);

    private final io.tamada.ha.time.TimeSource time;
    private final ServerRuntimeState memory;
    private final Callbacks callbacks;
    private final TargetTimeline target;
    private final ReentrantLock files = new ReentrantLock();
    private final Supplier<PostgresInstance> current;
    private final Changes changes;
    private final ConfigGate gate;
    private volatile List<String> recoveryProblems = List.of();
    private volatile List<Problem> logged = List.of();

    /// What was last written; null before that.
    private volatile @Nullable Plan written;

    private volatile InstalledFiles installed = InstalledFiles.NONE;

    /// Why the running server would fail to restart; null if no problem is known.
    private volatile @Nullable String obstacle;

    private final Reconciler rewrites;

    /// The content of the files.
    ///
    /// @param parameters those of the choice, with what the policy has ordered
    private record Plan(ConfigGate.Choice choice, Parameters parameters) {

        Plan withoutHotStandby() {
            return new Plan(choice, parameters.withoutHotStandby());
        }
    }

    /// @param current returns the server with the newest settings
    public Configuration(
            io.tamada.ha.time.TimeSource time,
            ServerRuntimeState memory,
            Callbacks callbacks,
            TargetTimeline target,
            Changes changes,
            Supplier<PostgresInstance> current) {
        this.changes = changes;
        this.current = current;
        gate = new ConfigGate(time, this::trialEnded);
        rewrites =
                new Reconciler(
                        time,
                        ServerAlarms.CONFIGURATION_NOT_INSTALLED,
                        Duration.ofSeconds(10),
                        "check that the agent can write the configuration files and log in to the server");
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
            Plan plan = plan(instance, role, recovery != null, control);
            if (recovery != null && !standby && recovery.endsByItself()) {
                plan = plan.withoutHotStandby();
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
            writeAll(instance, plan, targeted);
            return recordStart(plan);
        } finally {
            files.unlock();
        }
    }

    /// Writes only the parameters. Keeps the recovery settings left by a bootstrap script.
    public Parameters writeAsLeft(PostgresInstance instance)
            throws IOException, InterruptedException {
        files.lock();
        try {
            Plan plan = plan(instance, MemberRole.REPLICA, true);
            if (memory.creation.isBootstrapping()) {
                // The WAL may require higher limits than the server had at the time of the backup.
                plan = plan.withoutHotStandby();
            }
            writeAll(instance, plan, presentRecovery(instance));
            return recordStart(plan);
        } finally {
            files.unlock();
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
        memory.checkpointer.startsWith(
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

    /// One attempt to start the server.
    public interface Start {
        TaskResult attempt() throws InterruptedException;
    }

    /// Starts the server. If it fails on settings that have never started, tries again with their
    /// previous values.
    public TaskResult startOrFallBack(PostgresInstance instance, Start start)
            throws InterruptedException {
        awaitTrial();
        TaskResult first = start.attempt();
        if (!(first instanceof TaskResult.Failed(String problem, _))
                || memory.creation.isBootstrapping()) {
            return first;
        }
        StartRecord.Fallback before = gate.lastGood.fallback();
        TaskResult result = first;
        try {
            while (result instanceof TaskResult.Failed
                    && gate.lastGood.fallBack(instance, problem)) {
                result = start.attempt();
            }
        } finally {
            if (result instanceof TaskResult.Failed) {
                // The configuration is not the cause.
                gate.lastGood.use(before);
            }
        }
        return result instanceof TaskResult.Failed ? first : result;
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

    private void writeAll(PostgresInstance instance, Plan plan, @Nullable RecoverySettings recovery)
            throws IOException, InterruptedException {
        Parameters parameters = plan.parameters();
        if (recovery != null && !recovery.passfile().isEmpty()) {
            Pgpass.write(instance.settings.pgpass, recovery.passfile());
        }
        if (recovery != null) {
            removeSyncOverride(instance);
        }
        markForReload(
                instance.files.writeConf(
                        parameters,
                        plan.choice().config().customConf(),
                        recovery,
                        instance.version()));
        memory.files.wrote(recovery == null ? null : recovery.parameters().get("primary_conninfo"));
        markForReload(instance.files.writeHba(plan.choice().config().hba(), parameters));
        markForReload(instance.files.writeIdent(plan.choice().config().ident(), parameters));
        written = plan;
        Map<Path, @Nullable List<String>> rules = new HashMap<>();
        rules.put(instance.files.hba(), plan.choice().config().hba());
        rules.put(instance.files.ident(), plan.choice().config().ident());
        rules.values().removeIf(lines -> lines == null || lines.isEmpty());
        installed =
                InstalledFiles.of(
                        Stream.concat(Stream.of(instance.files.conf()), rules.keySet().stream())
                                .toList());
    }

    /// Returns the files that no longer have what the agent wrote. A bootstrap changes them itself.
    public List<Path> editedFiles() {
        return memory.creation.isBootstrapping() ? List.of() : installed.edited();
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

    private Plan plan(PostgresInstance instance, MemberRole role, boolean standby)
            throws InterruptedException {
        return plan(
                instance, role, standby, standby ? instance.control.readAll(CONTROL_WAIT) : null);
    }

    private Plan plan(
            PostgresInstance instance,
            MemberRole role,
            boolean standby,
            ControlFile.@Nullable Read control)
            throws InterruptedException {
        ClusterSettings cluster = memory.ordered.cluster();
        ConfigGate.Choice choice = gate.choose(instance, cluster, role);
        Parameters parameters =
                new Parameters(choice.config().parameters(), PendingRestart.NONE, List.of())
                        .under(
                                new Parameters.Circumstances(
                                        instance.version(),
                                        role,
                                        SyncSetting.wanted(instance, memory, standby),
                                        memory.ordered.now().feedbackNeeded(),
                                        control == null ? null : control.values()));
        recoveryProblems =
                standby ? RecoverySettings.problems(instance.settings, cluster) : List.of();
        logNewProblems();
        return new Plan(choice, StandbySlots.managed(parameters, cluster, instance.version()));
    }

    private void logNewProblems() {
        List<Problem> before = logged;
        logged = settingProblems();
        logged.stream()
                .filter(problem -> !before.contains(problem))
                .forEach(problem -> LOG.log(System.Logger.Level.WARNING, problem.text()));
    }

    private List<Problem> settingProblems() {
        return Stream.concat(
                        gate.problems(memory.role.current()).stream(),
                        recoveryProblems.stream().map(ConfigGate::corrected))
                .toList();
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
        all.addAll(settingProblems());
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
                role(candidate.data.hasRecoverySignal()),
                current.get().obstacle());
    }

    /// @param hosts returns the hosts of the members, whose replication must not be locked out
    public void useMembers(Supplier<List<String>> hosts) {
        gate.trials.useMembers(hosts);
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
        if (obstacle != null) {
            checkRestart(instance);
        }
        if (!canTakeConfiguration(instance)) {
            return;
        }
        gate.trials.repeatIfDue();
        if (memory.files.pendingRestart().isPending()) {
            recheckPending(instance);
        }
    }

    /// `ALTER SYSTEM RESET` ends a pending restart without the agent.
    private void recheckPending(PostgresInstance instance) {
        Plan plan = written;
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
        String certain = instance.obstacle();
        if (certain == null) {
            certain = instance.unwritable();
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
            instance.intents.delete();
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

    private static boolean isReady(PostgresInstance instance) {
        Postmaster.Running running = instance.postmaster.find();
        return running != null && instance.status(running.file()).equals("ready");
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
        logNewProblems();
        changes.notifyListeners();
    }

    private void catchUp(PostgresInstance instance, boolean notifyCallback)
            throws InterruptedException {
        if (!canTakeConfiguration(instance)) {
            return;
        }
        memory.files.rewriteBegins();
        OrderResult result =
                rewriteRunning(instance, Deadline.after(time, RELOAD_WAIT), notifyCallback);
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
        files.lockInterruptibly();
        try {
            boolean standby = instance.data.hasRecoverySignal();
            MemberRole role = role(standby);
            Plan plan = plan(instance, role, standby);
            RecoverySettings recovery = standby ? presentRecovery(instance) : null;
            writeAll(instance, plan, recovery);
            removeHarmlessOverride(instance, plan.parameters());
            if (memory.files.areUnread()) {
                reload(instance, by);
                if (notifyCallback) {
                    callbacks.call(instance.settings, Callbacks.Event.ON_RELOAD, role);
                }
            }
            PendingRestart pending =
                    merged(pendingRecovery(instance, recovery), differing(instance, plan));
            memory.files.compared(pending);
            gate.lastGood.adopt(instance, pending);
            checkRestart(instance);
            boolean _ = rewrites.observed(FILES, null);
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
        Map<String, PendingRestart.Change> reasons = new TreeMap<>();
        String wanted = recovery.parameters().getOrDefault("restore_command", "");
        String present = inForce(instance, "restore_command");
        if (!wanted.equals(present)) {
            reasons.put("restore_command", new PendingRestart.Change(present, wanted));
        }
        if (!version.atLeast(130_000) && !follows(instance, recovery)) {
            // The value may contain a password.
            reasons.put("primary_conninfo", new PendingRestart.Change("?", "?"));
        }
        return new PendingRestart(reasons);
    }

    private static PendingRestart merged(PendingRestart one, PendingRestart other) {
        Map<String, PendingRestart.Change> all = new TreeMap<>(other.reasons());
        all.putAll(one.reasons());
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
            Plan plan = plan(instance, role, true);
            if (version.atLeast(120_000)) {
                markForReload(instance.autoConf.setsAny(RecoverySettings.NAMES));
                instance.files.writeRecoveryMarks(recovery, true, version);
            }
            writeAll(instance, plan, recovery);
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
            writeAll(instance, plan(instance, role, true), recovery);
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
            // Clients wait for this before a promotion, and usually there is nothing to write.
            boolean unchanged = usersOwn && before == null && instance.data.hasRecoverySignal();
            return !isReady(instance) || (unchanged && ordered.equals(synchronousNames(instance)))
                    ? OrderResult.DONE
                    : putInForce(instance, ordered, by);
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
        Plan plan = plan(instance, role, standby);
        writeAll(instance, plan, standby ? presentRecovery(instance) : null);
        removeSyncOverride(instance);
        String names =
                plan.parameters()
                        .values()
                        .getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, ordered);
        boolean differs = !names.equals(synchronousNames(instance));
        // The standby is about to be promoted, and even its first commit must be synchronous.
        boolean promotes =
                standby
                        && memory.ordered.cluster().replication().isSynchronous()
                        && !ordered.isEmpty();
        Deadline applied =
                by.within(promotes || (differs && !standby) ? RELOAD_WAIT : Duration.ZERO);
        if (differs) {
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
        OrderResult result = rewriteRunning(instance, by, false);
        if (result instanceof OrderResult.Failed) {
            memory.files.requestRewrite();
        }
        return result;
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

    @Override
    public void close() {
        gate.trials.close();
    }
}
