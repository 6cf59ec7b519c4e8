package io.tamada.pg.task;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.DetachedLauncher;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.HostFaults;
import io.tamada.pg.server.LockFiles;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.ServerRuntimeState;
import io.tamada.pg.server.ServerStatus;
import io.tamada.pg.settings.Parameters;
import io.tamada.pg.settings.RecoverySettings;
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
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Starts the server and waits until it accepts connections.
public final class ServerStart {

    private static final System.Logger LOG = System.getLogger(ServerStart.class.getName());
    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration EXAMINE = Duration.ofSeconds(1);

    private final TimeSource time;
    private final ServerRuntimeState memory;
    private final Configuration configuration;
    private final Changes changes;
    private final Archive archive;

    /// The role in which the server starts.
    public sealed interface Mode {
        record Primary() implements Mode {}

        record Standby(Upstream upstream, boolean leading) implements Mode {}

        /// Recovers to a target and then becomes a primary.
        record PointInTime(Map<String, String> recoveryConf) implements Mode {}

        /// Uses the recovery settings left by a bootstrap script.
        record AsLeft() implements Mode {}
    }

    public ServerStart(
            TimeSource time,
            ServerRuntimeState memory,
            Configuration configuration,
            Changes changes,
            Archive archive) {
        this.archive = archive;
        this.time = time;
        this.memory = memory;
        this.configuration = configuration;
        this.changes = changes;
    }

    /// @param fence the fencing count when the task began; nothing is started if it has changed
    public TaskResult start(PostgresInstance instance, Mode mode, Duration timeout, long fence)
            throws InterruptedException {
        Deadline by = Deadline.after(time, timeout);
        Postmaster.Running running = instance.postmaster.find();
        if (running != null) {
            return awaitReady(instance, running.process(), null, by);
        }
        String left = instance.orphans.on();
        if (left != null) {
            return failed(left, true);
        }
        instance.writers.forget();
        String obstacle = instance.programs.obstacle();
        if (obstacle == null) {
            obstacle = instance.store.unwritable();
        }
        if (obstacle == null) {
            obstacle = instance.store.state().startObstacle();
        }
        if (obstacle == null && instance.postmaster.isSingleUser()) {
            obstacle =
                    "the data directory is in use by a server in single-user mode: wait"
                            + " until it exits";
        }
        if (obstacle == null && !instance.postmaster.killOrphans()) {
            obstacle =
                    "could not kill the remaining processes of a dead server on "
                            + instance.data.root();
        }
        if (obstacle == null && mode instanceof Mode.Standby standby) {
            try {
                obstacle =
                        PreparedRecovery.release(
                                instance, standby.upstream(), memory.role.lastCompared());
            } catch (IOException e) {
                return blocked(e, fence);
            }
        }
        if (obstacle != null) {
            return failed(obstacle, false);
        }
        TaskResult result =
                configuration.startOrFallBack(
                        memory.run.hasCrashed(), () -> attempt(instance, mode, by, fence));
        // A fallback that failed too has recorded its own error.
        if (result instanceof TaskResult.Failed(String problem, _)) {
            memory.run.failedToStart(problem);
        }
        return result;
    }

    private TaskResult attempt(PostgresInstance instance, Mode mode, Deadline by, long fence)
            throws InterruptedException {
        try {
            instance.store.beforeStart();
            ResentSegment.completeBeforeStart(instance.data);
            Parameters parameters = write(instance, mode);
            instance.checkpointer.startsWith(
                    parameters.values().getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, ""));
            instance.logins.removeTemporaryRule();
            makeDirectories(instance, parameters);
            LockFiles locks = new LockFiles(instance.data, instance.postmaster);
            locks.releaseData();
            locks.releaseSockets(
                    socketDirectories(instance, parameters), instance.settings.listen.firstPort());
            ServerLog log = ServerLog.openAt(ServerLog.file(instance.settings, instance.data));
            OsProcess process = launch(instance, parameters, fence);
            if (process == null) {
                return died(log);
            }
            archive.launched(process);
            return awaitReady(instance, process, log, by);
        } catch (IOException e) {
            return blocked(e, fence);
        }
    }

    /// The server was not run, so this says nothing about its data.
    private TaskResult blocked(IOException e, long fence) {
        String problem = "could not start PostgreSQL: " + e;
        memory.run.failedToStart(problem);
        boolean byHost = HostFaults.mayPass(e) && memory.fences.count() == fence;
        memory.hostFaults.record(HostFaults.Subject.START, byHost ? problem : null);
        return new TaskResult.Failed(problem, true);
    }

    private Parameters write(PostgresInstance instance, Mode mode)
            throws IOException, InterruptedException {
        PgVersion version = instance.programs.version();
        memory.files.rewriteBegins();
        return switch (mode) {
            case Mode.Primary() -> {
                archive.beforePrimaryStart();
                memory.role.becomesPrimary();
                yield configuration.writeForStart(MemberRole.PRIMARY, null, false);
            }
            case Mode.Standby(Upstream upstream, boolean leading) -> {
                ServerRole.Source source = new ServerRole.Source(upstream, leading);
                archive.beforeStandbyStart();
                instance.store.beforeStandbyStart();
                if (instance.data.hasBackupLabel()
                        && RecoverySettings.readsArchive(
                                instance.settings, memory.ordered.cluster())) {
                    LeaderHistory.fetch(
                            instance.settings,
                            instance.data,
                            instance.control,
                            instance.logins,
                            upstream);
                }
                memory.role.startsAsStandby(source);
                yield configuration.writeForStart(
                        source.role(),
                        RecoverySettings.standby(
                                instance.settings,
                                memory.ordered.cluster(),
                                version,
                                upstream,
                                leading),
                        true);
            }
            case Mode.PointInTime(var recoveryConf) ->
                    configuration.writeForStart(
                            MemberRole.REPLICA,
                            RecoverySettings.pointInTime(recoveryConf, version),
                            false);
            case Mode.AsLeft() -> configuration.writeAsLeft();
        };
    }

    private static void makeDirectories(PostgresInstance instance, Parameters parameters)
            throws IOException, InterruptedException {
        if (!instance.data.version().atLeast(150_000)
                && !instance.settings.configDir.equals(instance.data.root())) {
            // Debian's own file puts it under /run. Without it, the server runs but keeps no
            // statistics.
            boolean _ =
                    instance.data
                            .file(
                                    instance.programs.configured(
                                            instance.files.conf(), "stats_temp_directory"))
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

    private @Nullable OsProcess launch(PostgresInstance instance, Parameters parameters, long fence)
            throws IOException {
        List<String> argv =
                new ArrayList<>(
                        List.of(
                                instance.binaries.path("postgres"),
                                "-D",
                                instance.data.root().toString(),
                                "--config-file=" + instance.files.conf()));
        argv.addAll(parameters.arguments());
        Map<String, String> environment = new HashMap<>(instance.postmaster.ignoringStalePid());
        String arenas = System.getenv("PG_MALLOC_ARENA_MAX");
        if (arenas != null) {
            environment.put("MALLOC_ARENA_MAX", arenas);
        }

        return memory.fences.launchUnlessFenced(
                fence,
                () -> {
                    memory.run.launched(time.nanos());
                    OsProcess process =
                            instance.postmaster.launch(() ->
                                    DetachedLauncher.launch(
                                            argv,
                                            instance.data.root(),
                                            ServerLog.file(instance.settings, instance.data),
                                            environment));
                    if (process != null) {
                        changes.watchPostmaster(process);
                        LOG.log(
                                System.Logger.Level.INFO,
                                "Started PostgreSQL, PID {0}",
                                Long.toString(process.pid()));
                    }
                    return process;
                });
    }

    private TaskResult awaitReady(
            PostgresInstance instance, OsProcess process, @Nullable ServerLog log, Deadline by)
            throws InterruptedException {
        Deadline examine = Deadline.after(time, EXAMINE);
        while (true) {
            if (!process.isAlive()) {
                return died(log);
            }
            Postmaster.Running running = instance.postmaster.find();
            String status =
                    running == null
                            ? ""
                            : ServerStatus.of(
                                    running.file(), instance.data.version(), instance.sql);
            if (status.equals("ready") || status.equals("standby")) {
                memory.run.started(process);
                changes.notifyListeners();
                return TaskResult.success();
            }
            if (by.hasPassed()) {
                return new TaskResult.StillStarting();
            }
            if (examine.hasPassed() && !memory.creation.isBootstrapping()) {
                if (instance.closed.examine(time.nanos()) != null) {
                    return new TaskResult.StillStarting();
                }
                examine = Deadline.after(time, EXAMINE);
            }
            Thread.sleep(POLL);
        }
    }

    private TaskResult died(@Nullable ServerLog log) {
        String said = log == null ? "" : log.complaint();
        return failed(
                "PostgreSQL exited during startup" + (said.isEmpty() ? "" : ": " + said), true);
    }

    private TaskResult failed(String problem, boolean retry) {
        memory.hostFaults.record(HostFaults.Subject.START, null);
        memory.run.failedToStart(problem);
        return new TaskResult.Failed(problem, retry);
    }

    private static String socketDirectories(PostgresInstance instance, Parameters written)
            throws IOException, InterruptedException {
        String parameter = "unix_socket_directories";
        // Asking the server binary takes longer.
        String own =
                instance.autoConf.setsAny(Set.of(parameter))
                        ? null
                        : written.values().get(parameter);
        return own != null ? own : instance.programs.configured(instance.files.conf(), parameter);
    }
}
