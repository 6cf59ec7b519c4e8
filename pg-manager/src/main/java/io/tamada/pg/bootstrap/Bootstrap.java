package io.tamada.pg.bootstrap;

import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.data.DataState;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.settings.BootstrapSettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.task.ServerStart;
import io.tamada.pg.task.ServerStop;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Bootstraps a new cluster: runs `initdb` or a custom method, then creates roles and runs scripts.
public final class Bootstrap {

    private final Supplier<ServerSettings> settings;
    private final DataStore store;
    private final NewData newData;
    private final PostBootstrap postBootstrap;
    private final ServerStart start;
    private final ServerStop stop;
    private final Configuration configuration;
    private final RoleCallbacks callbacks;
    private final ServerRole role;

    public Bootstrap(
            Supplier<ServerSettings> settings,
            DataStore store,
            NewData newData,
            PostBootstrap postBootstrap,
            ServerStart start,
            ServerStop stop,
            Configuration configuration,
            RoleCallbacks callbacks,
            ServerRole role) {
        this.settings = settings;
        this.store = store;
        this.newData = newData;
        this.postBootstrap = postBootstrap;
        this.start = start;
        this.stop = stop;
        this.configuration = configuration;
        this.callbacks = callbacks;
        this.role = role;
    }

    /// Creates the data directory and starts the server. Resumes an interrupted bootstrap whose
    /// data is complete.
    public TaskResult initialize(TaskProgress progress, long fence) throws InterruptedException {
        boolean resumes = store.state() instanceof DataState.Recovering;
        String obstacle = newData.begin();
        if (obstacle != null) {
            return new TaskResult.Failed(obstacle, false);
        }
        ServerSettings now = settings.get();
        BootstrapSettings.Custom custom = now.bootstrap.custom();
        String problem = resumes ? null : newData.create(now, progress);
        if (problem != null) {
            return new TaskResult.Failed(problem, true);
        }
        progress.state(
                custom == null
                        ? PostgresState.STARTING
                        : PostgresState.STARTING_AFTER_CUSTOM_BOOTSTRAP);
        boolean recovered;
        try {
            recovered = resumes && store.hasRecovered();
        } catch (IOException e) {
            return new TaskResult.Failed("could not resume the bootstrap: " + Errors.text(e), true);
        }
        return start.start(mode(recovered ? null : custom), settings.get().startTimeout, fence);
    }

    private static ServerStart.Mode mode(BootstrapSettings.@Nullable Custom custom) {
        if (custom == null) {
            return new ServerStart.Mode.Primary();
        }
        if (!custom.recoveryConf().isEmpty()) {
            return new ServerStart.Mode.PointInTime(custom.recoveryConf());
        }
        return custom.keepExistingRecoveryConf()
                ? new ServerStart.Mode.AsLeft()
                : new ServerStart.Mode.Primary();
    }

    /// Creates roles, grants privileges and runs `post_bootstrap`. The cluster is then in service.
    public TaskResult finish(TaskProgress progress) throws InterruptedException {
        String problem = postBootstrap.run(settings.get(), progress);
        if (problem != null) {
            return new TaskResult.Failed(problem, true);
        }
        try {
            store.commitBootstrap();
        } catch (IOException e) {
            return new TaskResult.Failed("could not record the end of the bootstrap: " + e, true);
        }

        role.assume(MemberRole.PRIMARY);
        configuration.saveBackups();
        configuration.started();
        configuration.becomeOrdinary();
        callbacks.started(MemberRole.PRIMARY);
        return TaskResult.success();
    }

    /// Moves aside the data that this manager has just created. Never moves other data.
    public TaskResult discard(TaskProgress progress) throws InterruptedException {
        if (!store.hasCreated()) {
            return TaskResult.success();
        }
        TaskResult stopped =
                stop.stop(
                        new ServerStop.How(
                                PostgresTask.Stop.Mode.IMMEDIATE,
                                false,
                                settings.get().startTimeout,
                                false),
                        progress);
        if (!stopped.succeeded()) {
            return stopped;
        }
        role.assume(MemberRole.UNINITIALIZED);
        try {
            store.discardCreated();
            return TaskResult.success();
        } catch (IOException e) {
            return new TaskResult.Failed(
                    "could not move the data of the failed bootstrap aside: " + e, true);
        }
    }
}
