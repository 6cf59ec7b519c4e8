package io.tamada.pg.bootstrap;

import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.Configuration;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.rewind.Rejoin;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerLifecycle;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.task.ServerControl;

/// Creates a member's data directory. The steps are in [NewCluster] for the first member of a
/// cluster, and in [Clone] for the others.
public final class Bootstrap {

    private final NewCluster newCluster;
    private final Clone clone;

    public Bootstrap(
            PgInstance instance,
            CommandRunner runner,
            Logins logins,
            DataStore store,
            DataCreation creation,
            Archive archive,
            Configuration configuration,
            ServerControl server,
            Rejoin rejoin,
            OrphanedProcesses orphans,
            RoleCallbacks callbacks,
            ServerRole role,
            ServerLifecycle run) {
        ReplicaMethods methods =
                new ReplicaMethods(
                        instance,
                        store,
                        logins,
                        creation,
                        new BaseBackup(instance, logins, runner));
        newCluster =
                new NewCluster(
                        instance, runner, logins, store, configuration, server, callbacks, role);
        clone =
                new Clone(
                        instance, store, creation, archive, server, rejoin, orphans, callbacks,
                        role, run, methods);
    }

    /// Creates the data of a new cluster, and starts the server.
    ///
    /// @param fence the count of [io.tamada.pg.server.FenceCounter] at the beginning of the task
    public TaskResult initialize(TaskProgress progress, long fence) throws InterruptedException {
        return newCluster.initialize(progress, fence);
    }

    /// Creates the roles of the new cluster, and runs `post_bootstrap`.
    public TaskResult finish(TaskProgress progress) throws InterruptedException {
        return newCluster.finish(progress);
    }

    /// Moves the data of a failed bootstrap aside.
    public TaskResult discard(TaskProgress progress) throws InterruptedException {
        return newCluster.discard(progress);
    }

    /// Copies the source, or restores a backup, into the data directory.
    public TaskResult createReplica(Upstream source, boolean baseBackupOnly, TaskProgress progress)
            throws InterruptedException {
        return clone.createReplica(source, baseBackupOnly, progress);
    }

    /// Stops the server, and replaces its data with a new copy.
    public TaskResult reinitialize(Upstream source, boolean baseBackupOnly, TaskProgress progress)
            throws InterruptedException {
        return clone.reinitialize(source, baseBackupOnly, progress);
    }
}
