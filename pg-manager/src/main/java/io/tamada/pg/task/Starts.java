package io.tamada.pg.task;

import io.tamada.ha.model.PostgresState;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.os.Job;
import io.tamada.pg.server.FileState;
import io.tamada.pg.server.ServerRole;
import java.time.Duration;

/// Starts the server for a task, and runs the steps that follow once it accepts connections.
public final class Starts {

    private final Job settling;
    private final ServerStart start;
    private final Configuration configuration;
    private final DataStore store;
    private final DataCreation creation;
    private final RoleCallbacks callbacks;
    private final ServerRole role;
    private final FileState fileState;

    public Starts(
            Job settling,
            ServerStart start,
            Configuration configuration,
            DataStore store,
            DataCreation creation,
            RoleCallbacks callbacks,
            ServerRole role,
            FileState fileState) {
        this.settling = settling;
        this.start = start;
        this.configuration = configuration;
        this.store = store;
        this.creation = creation;
        this.callbacks = callbacks;
        this.role = role;
        this.fileState = fileState;
    }

    public TaskResult start(
            ServerStart.Mode mode, Duration timeout, TaskProgress progress, long fence)
            throws InterruptedException {
        progress.state(PostgresState.STARTING);
        TaskResult result = start.start(mode, timeout, fence);
        return started(result, false, progress);
    }

    TaskResult again(ServerStart.Mode mode, Duration timeout, TaskProgress progress, long fence)
            throws InterruptedException {
        return started(start.start(mode, timeout, fence), true, progress);
    }

    /// Runs the steps that follow a start, or defers them until the start completes.
    private TaskResult started(TaskResult result, boolean restart, TaskProgress progress)
            throws InterruptedException {
        switch (result) {
            case TaskResult.Succeeded _ -> {
                progress.state(PostgresState.RUNNING);
                configuration.started();
                settle();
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

    private void settle() throws InterruptedException {
        configuration.saveBackups();
        if (fileState.areOutdated()) {
            configuration.catchUp();
        }
    }

    /// Called when a probe finds the server accepting connections. Runs the deferred steps.
    public void seenReady() {
        boolean started = callbacks.ready(role.current());
        if (!started && (!fileState.areOutdated() || creation.isBootstrapping())) {
            return;
        }
        // The probing thread must not wait for disk I/O.
        if (started || !settling.isRunning()) {
            settling.request(() -> {
                if (started) {
                    configuration.started();
                    store.serverStarted();
                }
                settle();
            });
        }
    }
}
