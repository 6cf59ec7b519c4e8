package io.tamada.pg.task;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.config.file.AutoConf;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.os.DetachedLauncher;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Wait;
import io.tamada.pg.server.ChangeNotifier;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.ClosedStandby;
import io.tamada.pg.server.ConfigFileState;
import io.tamada.pg.server.FenceCounter;
import io.tamada.pg.server.HostFaults;
import io.tamada.pg.server.LockFiles;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerLifecycle;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.ServerStatus;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.timeline.LeaderHistory;
import io.tamada.pg.timeline.ResentSegment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Starts the server and waits until it accepts connections, as `pg_ctl start --wait` does.
///
/// The parameter `fence` is the count of [FenceCounter] at the beginning of the task. No postmaster
/// is launched if the member has been fenced since then.
final class ServerStart {

    private static final System.Logger LOG = System.getLogger(ServerStart.class.getName());

    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration CLOSED_STANDBY_CHECK = Duration.ofSeconds(1);

    private final PgInstance instance;
    private final PersistentSession sql;
    private final Logins logins;
    private final DataStore store;
    private final DataCreation creation;
    private final Archive archive;
    private final Configuration configuration;
    private final DataWriters writers;
    private final ClosedStandby closed;
    private final Checkpointer checkpointer;
    private final RoleCallbacks callbacks;
    private final ServerRole role;
    private final ServerLifecycle run;
    private final ConfigFileState fileState;
    private final FenceCounter fences;
    private final HostFaults hostFaults;
    private final ChangeNotifier changes;
    private final PreparedRecovery preparedRecovery;
    private final TimeSource time;
    private final DataDirectory data;
    private final Programs programs;
    private final Postmaster postmaster;
    private final Job lateStart;

    ServerStart(
            Background background,
            PgInstance instance,
            PersistentSession sql,
            Logins logins,
            DataStore store,
            DataCreation creation,
            Archive archive,
            Configuration configuration,
            DataWriters writers,
            ClosedStandby closed,
            Checkpointer checkpointer,
            RoleCallbacks callbacks,
            ServerRole role,
            ServerLifecycle run,
            ConfigFileState fileState,
            FenceCounter fences,
            HostFaults hostFaults,
            ChangeNotifier changes,
            PreparedRecovery preparedRecovery) {
        this.instance = instance;
        this.sql = sql;
        this.logins = logins;
        this.store = store;
        this.creation = creation;
        this.archive = archive;
        this.configuration = configuration;
        this.writers = writers;
        this.closed = closed;
        this.checkpointer = checkpointer;
        this.callbacks = callbacks;
        this.role = role;
        this.run = run;
        this.fileState = fileState;
        this.fences = fences;
        this.hostFaults = hostFaults;
        this.changes = changes;
        this.preparedRecovery = preparedRecovery;
        time = instance.time();
        data = instance.data();
        programs = instance.programs();
        postmaster = instance.postmaster();
        lateStart = background.job(JobKind.SETTLE_SERVER);
    }

    /// Starts the server, reports the new state and runs the callback `on_start`.
    TaskResult start(StartMode mode, Duration timeout, TaskProgress progress, long fence)
            throws InterruptedException {
        progress.state(PostgresState.STARTING);
        return finish(startAndWait(mode, timeout, fence), false, progress);
    }

    /// Starts the server as the second half of a restart, and runs the callback `on_restart`.
    TaskResult startAgain(StartMode mode, Duration timeout, TaskProgress progress, long fence)
            throws InterruptedException {
        return finish(startAndWait(mode, timeout, fence), true, progress);
    }

    /// Checks that the server can be started, and makes one or more attempts. If a postmaster is
    /// already running, this only waits for it.
    TaskResult startAndWait(StartMode mode, Duration timeout, long fence)
            throws InterruptedException {
        Deadline by = Deadline.after(time, timeout);
        Postmaster.Running running = postmaster.find();
        if (running != null) {
            return awaitReady(running.process(), null, by);
        }
        Optional<Finding> writer = checkNoOtherWriter();
        if (writer.isPresent()) {
            return failed(writer.get().text(), true);
        }
        Optional<Finding> obstacle = checkDataDirectory();
        if (obstacle.isEmpty() && mode instanceof StartMode.Standby standby) {
            try {
                obstacle = preparedRecovery.checkCanBecomeStandby(standby.upstream());
            } catch (IOException e) {
                return notLaunched(e, fence);
            }
        }
        if (obstacle.isPresent()) {
            return failed(obstacle.get().text(), false);
        }
        TaskResult result =
                configuration.startOrFallBack(run.hasCrashed(), () -> attempt(mode, by, fence));
        // An attempt with the previous settings may have recorded another error in the meantime.
        if (result instanceof TaskResult.Failed(String problem, _)) {
            run.failedToStart(problem);
        }
        return result;
    }

    /// Makes one attempt. After a failure, [Configuration] decides whether another follows, and
    /// with which settings.
    private TaskResult attempt(StartMode mode, Deadline by, long fence)
            throws InterruptedException {
        try {
            Parameters parameters = writeFiles(mode);
            checkpointer.recordStartupNames(
                    parameters.values().getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, ""));
            createRuntimeDirectories(parameters);
            removeStaleLockFiles(parameters);
            ServerLog log = ServerLog.openAt(ServerLog.file(instance.settings(), data));
            OsProcess process = launchPostmaster(parameters, fence);
            if (process == null) {
                return exitedDuringStartup(log);
            }
            archive.launched(process);
            return awaitReady(process, log, by);
        } catch (IOException e) {
            return notLaunched(e, fence);
        }
    }

    // Step 1: check that a start is possible.

    /// A program such as `pg_rewind` can outlive its task, and still write to the data directory.
    private Optional<Finding> checkNoOtherWriter() {
        Optional<Finding> writer = store.otherWriter();
        if (writer.isEmpty()) {
            writers.forget();
        }
        return writer;
    }

    /// Finds what forbids a start in any role. If nothing does, kills the processes that a dead
    /// postmaster has left.
    private Optional<Finding> checkDataDirectory() throws InterruptedException {
        return programs.obstacle()
                .or(store::unwritable)
                .or(() -> store.state().startObstacle())
                .or(this::checkNoServerIsLeft);
    }

    private Optional<Finding> checkNoServerIsLeft() {
        if (postmaster.isSingleUser()) {
            return Optional.of(
                    AlarmCode.START_FAILED.finding(
                            "the data directory is in use by a server in single-user mode: wait until it exits",
                            ""));
        }
        return postmaster.killOrphans()
                ? Optional.empty()
                : Optional.of(
                        AlarmCode.START_FAILED.finding(
                                "could not kill the remaining processes of a dead server on "
                                        + data.root(),
                                ""));
    }

    // Step 2: write the configuration and signal files for the role.

    private Parameters writeFiles(StartMode mode) throws IOException, InterruptedException {
        store.beforeStart();
        ResentSegment.completeBeforeStart(data);
        PgVersion version = programs.version();
        fileState.rewriteBegins();
        Parameters parameters =
                switch (mode) {
                    case StartMode.Primary() -> writePrimaryFiles();
                    case StartMode.Standby(Upstream upstream, boolean leading) ->
                            writeStandbyFiles(upstream, leading, version);
                    case StartMode.PointInTime(var recoveryConf) ->
                            configuration.writeForStart(
                                    MemberRole.REPLICA,
                                    RecoverySettings.pointInTime(recoveryConf, version),
                                    false);
                    case StartMode.ExistingRecoverySettings() ->
                            configuration.writeKeepingRecoverySettings();
                };
        logins.removeTemporaryRule();
        return parameters;
    }

    private Parameters writePrimaryFiles() throws IOException, InterruptedException {
        archive.beforePrimaryStart();
        role.becomesPrimary();
        return configuration.writeForStart(MemberRole.PRIMARY, null, false);
    }

    private Parameters writeStandbyFiles(Upstream upstream, boolean leading, PgVersion version)
            throws IOException, InterruptedException {
        ServerRole.Source source = new ServerRole.Source(upstream, leading);
        archive.beforeStandbyStart();
        store.beforeStandbyStart();
        if (data.hasBackupLabel()
                && RecoverySettings.readsArchive(instance.settings(), instance.clusterSettings())) {
            LeaderHistory.fetch(instance.settings(), data, instance.control(), logins, upstream);
        }
        role.startsAsStandby(source);
        return configuration.writeForStart(
                source.role(),
                RecoverySettings.standby(
                        instance.settings(),
                        instance.clusterSettings(),
                        version,
                        upstream,
                        leading),
                true);
    }

    // Step 3: prepare the directories for sockets and statistics.

    private void createRuntimeDirectories(Parameters parameters)
            throws IOException, InterruptedException {
        if (!data.version().atLeast(150_000)
                && !instance.settings().configDir.equals(data.root())) {
            // Debian's postgresql.conf puts this directory under /run. Without it, the server runs
            // but keeps no statistics.
            boolean _ =
                    data.file(programs.configured(instance.files().conf(), "stats_temp_directory"))
                            .toFile()
                            .mkdirs();
        }
        for (String name : List.of("unix_socket_directories", "stats_temp_directory")) {
            String value = parameters.values().getOrDefault(name, "");
            for (String directory : value.split(",", -1)) {
                if (directory.strip().startsWith("/")) {
                    Files.createDirectories(Path.of(directory.strip()));
                }
            }
        }
    }

    /// A killed server leaves `postmaster.pid` and the lock files of its sockets behind.
    private void removeStaleLockFiles(Parameters parameters)
            throws IOException, InterruptedException {
        LockFiles locks = new LockFiles(data, postmaster);
        locks.removeEmptyPidFile();
        locks.removeStaleSocketLocks(
                socketDirectories(parameters), instance.settings().listen.firstPort());
    }

    /// Prefers the value that was just written, because running `postgres -C` takes longer.
    private String socketDirectories(Parameters written) throws IOException, InterruptedException {
        String parameter = "unix_socket_directories";
        String value =
                new AutoConf(data).setsAny(Set.of(parameter))
                        ? null
                        : written.values().get(parameter);
        return value != null ? value : programs.configured(instance.files().conf(), parameter);
    }

    // Step 4: launch the postmaster.

    /// Returns null if the postmaster has already exited.
    private @Nullable OsProcess launchPostmaster(Parameters parameters, long fence)
            throws IOException {
        List<String> argv =
                new ArrayList<>(
                        List.of(
                                instance.binaries().path("postgres"),
                                "-D",
                                data.root().toString(),
                                "--config-file=" + instance.files().conf()));
        argv.addAll(parameters.arguments());
        Map<String, String> environment = new HashMap<>(postmaster.ignoringStalePid());
        String arenas = System.getenv("PG_MALLOC_ARENA_MAX");
        if (arenas != null) {
            environment.put("MALLOC_ARENA_MAX", arenas);
        }
        return fences.launchUnlessFenced(fence, () -> launch(argv, environment));
    }

    private @Nullable OsProcess launch(List<String> argv, Map<String, String> environment)
            throws IOException {
        run.launched(time.nanos());
        OsProcess process =
                postmaster.launch(() ->
                        DetachedLauncher.launch(
                                argv,
                                data.root(),
                                ServerLog.file(instance.settings(), data),
                                environment));
        if (process != null) {
            changes.watchPostmaster(process);
            LOG.log(
                    System.Logger.Level.INFO,
                    "Started PostgreSQL, PID {0}",
                    Long.toString(process.pid()));
        }
        return process;
    }

    // Step 5: wait until the server accepts connections.

    private TaskResult awaitReady(OsProcess process, @Nullable ServerLog log, Deadline by)
            throws InterruptedException {
        if (!becomesReady(process, by)) {
            return process.isAlive() ? new TaskResult.StillStarting() : exitedDuringStartup(log);
        }
        run.started(process);
        changes.notifyListeners();
        return TaskResult.success();
    }

    /// Returns false if the server has exited, or accepts no connections by the deadline. It also
    /// returns false, without waiting that long, for a [ClosedStandby].
    private boolean becomesReady(OsProcess process, Deadline by) throws InterruptedException {
        while (!Wait.until(
                by.within(CLOSED_STANDBY_CHECK), POLL, () -> !process.isAlive() || isReady())) {
            if (by.hasPassed()
                    || (!creation.isBootstrapping() && closed.examine(time.nanos()) != null)) {
                return false;
            }
        }
        return process.isAlive();
    }

    private boolean isReady() {
        Postmaster.Running running = postmaster.find();
        String status = running == null ? "" : ServerStatus.of(running.file(), data.version(), sql);
        return status.equals("ready") || status.equals("standby");
    }

    // Step 6: report the result, save the configuration that has worked, and run the callback.

    /// If the server is still starting, [#finishLateStart] does this work later.
    private TaskResult finish(TaskResult result, boolean restart, TaskProgress progress)
            throws InterruptedException {
        switch (result) {
            case TaskResult.Succeeded _ -> {
                progress.state(PostgresState.RUNNING);
                configuration.started();
                backUpAndRefreshFiles();
                callbacks.starting(restart);
                boolean _ = callbacks.ready(role.current());
            }
            case TaskResult.StillStarting _ -> callbacks.starting(restart);
            case TaskResult.Failed _ ->
                    progress.state(
                            restart ? PostgresState.RESTART_FAILED : PostgresState.START_FAILED);
            case TaskResult.Cancelled _ -> {}
        }
        return result;
    }

    /// Finishes a start that has outlasted its task, and rewrites outdated configuration files. It
    /// is called whenever a probe finds that the server accepts connections.
    void finishLateStart() {
        boolean started = callbacks.ready(role.current());
        if (!started && (!fileState.areOutdated() || creation.isBootstrapping())) {
            return;
        }
        // The probing thread must not wait for disk I/O.
        if (started || !lateStart.isRunning()) {
            lateStart.request(() -> {
                if (started) {
                    configuration.started();
                    store.onServerStarted();
                }
                backUpAndRefreshFiles();
            });
        }
    }

    private void backUpAndRefreshFiles() throws InterruptedException {
        configuration.saveBackups();
        if (fileState.areOutdated()) {
            configuration.applyPending();
        }
    }

    // The ways in which a start fails.

    /// Reports that the postmaster could not be launched. Such a failure is no sign of damaged
    /// data.
    private TaskResult notLaunched(IOException e, long fence) {
        String problem = "could not start PostgreSQL: " + e;
        run.failedToStart(problem);
        boolean causedByHost = HostFaults.mayBeTransient(e) && fences.count() == fence;
        hostFaults.record(HostFaults.Subject.START, causedByHost ? problem : null);
        return new TaskResult.Failed(problem, true);
    }

    private TaskResult exitedDuringStartup(@Nullable ServerLog log) {
        String error = log == null ? "" : log.exitErrors();
        return failed(
                "PostgreSQL exited during startup" + (error.isEmpty() ? "" : ": " + error), true);
    }

    private TaskResult failed(String problem, boolean retry) {
        hostFaults.record(HostFaults.Subject.START, null);
        run.failedToStart(problem);
        return new TaskResult.Failed(problem, retry);
    }
}
