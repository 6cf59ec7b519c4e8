package io.tamada.pg.task;

import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.Changes;
import io.tamada.pg.server.Checkpointer;
import io.tamada.pg.server.HostFaults;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.server.ServerRun;
import io.tamada.pg.settings.Parameters;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Starts the server and waits until it accepts connections.
public final class ServerStart {

    /// The role in which the server starts.
    public sealed interface Mode {
        record Primary() implements Mode {}

        record Standby(Upstream upstream, boolean leading) implements Mode {}

        /// Recovers to a target and then becomes a primary.
        record PointInTime(Map<String, String> recoveryConf) implements Mode {}

        /// Uses the recovery settings left by a bootstrap script.
        record AsLeft() implements Mode {}
    }

    private final TimeSource time;
    private final Postmaster postmaster;
    private final Configuration configuration;
    private final Archive archive;
    private final StartChecks checks;
    private final PreparedRecovery prepared;
    private final StartFiles files;
    private final StartDirectories directories;
    private final Launch launch;
    private final Readiness readiness;
    private final Checkpointer checkpointer;
    private final ServerRun run;
    private final HostFaults hostFaults;
    private final Changes changes;

    public ServerStart(
            TimeSource time,
            Postmaster postmaster,
            Configuration configuration,
            Archive archive,
            StartChecks checks,
            PreparedRecovery prepared,
            StartFiles files,
            StartDirectories directories,
            Launch launch,
            Readiness readiness,
            Checkpointer checkpointer,
            ServerRun run,
            HostFaults hostFaults,
            Changes changes) {
        this.time = time;
        this.postmaster = postmaster;
        this.configuration = configuration;
        this.archive = archive;
        this.checks = checks;
        this.prepared = prepared;
        this.files = files;
        this.directories = directories;
        this.launch = launch;
        this.readiness = readiness;
        this.checkpointer = checkpointer;
        this.run = run;
        this.hostFaults = hostFaults;
        this.changes = changes;
    }

    /// @param fence the fencing count when the task began; nothing is started if it has changed
    public TaskResult start(Mode mode, Duration timeout, long fence) throws InterruptedException {
        Deadline by = Deadline.after(time, timeout);
        Postmaster.Running running = postmaster.find();
        if (running != null) {
            return awaitReady(running.process(), null, by);
        }
        String left = checks.orphanedProgram();
        if (left != null) {
            return failed(left, true);
        }
        String obstacle = checks.obstacle();
        if (obstacle == null && mode instanceof Mode.Standby standby) {
            try {
                obstacle = prepared.release(standby.upstream());
            } catch (IOException e) {
                return blocked(e, fence);
            }
        }
        if (obstacle != null) {
            return failed(obstacle, false);
        }
        TaskResult result =
                configuration.startOrFallBack(run.hasCrashed(), () -> attempt(mode, by, fence));
        // A fallback that failed too has recorded its own error.
        if (result instanceof TaskResult.Failed(String problem, _)) {
            run.failedToStart(problem);
        }
        return result;
    }

    private TaskResult attempt(Mode mode, Deadline by, long fence) throws InterruptedException {
        try {
            Parameters parameters = files.write(mode);
            checkpointer.startsWith(
                    parameters.values().getOrDefault(Parameters.SYNCHRONOUS_STANDBY_NAMES, ""));
            directories.prepare(parameters);
            ServerLog log = launch.openLog();
            OsProcess process = launch.launch(parameters, fence);
            if (process == null) {
                return died(log);
            }
            archive.launched(process);
            return awaitReady(process, log, by);
        } catch (IOException e) {
            return blocked(e, fence);
        }
    }

    /// The server was not run, so this says nothing about its data.
    private TaskResult blocked(IOException e, long fence) {
        String problem = "could not start PostgreSQL: " + e;
        run.failedToStart(problem);
        boolean byHost = HostFaults.mayPass(e) && !launch.wasFencedSince(fence);
        hostFaults.record(HostFaults.Subject.START, byHost ? problem : null);
        return new TaskResult.Failed(problem, true);
    }

    private TaskResult awaitReady(OsProcess process, @Nullable ServerLog log, Deadline by)
            throws InterruptedException {
        if (!readiness.await(process, by)) {
            return process.isAlive() ? new TaskResult.StillStarting() : died(log);
        }
        run.started(process);
        changes.notifyListeners();
        return TaskResult.success();
    }

    private TaskResult died(@Nullable ServerLog log) {
        String said = log == null ? "" : log.complaint();
        return failed(
                "PostgreSQL exited during startup" + (said.isEmpty() ? "" : ": " + said), true);
    }

    private TaskResult failed(String problem, boolean retry) {
        hostFaults.record(HostFaults.Subject.START, null);
        run.failedToStart(problem);
        return new TaskResult.Failed(problem, retry);
    }
}
