package io.tamada.pg.bootstrap;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.config.file.ConfigFileWriter;
import io.tamada.pg.data.DataCreation;
import io.tamada.pg.data.DataReplacement;
import io.tamada.pg.data.DataState;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.data.Intent;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.rewind.Rejoin;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerLifecycle;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.task.ServerControl;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Fills the data directory with a copy of another server or of a backup, for a new standby or for
/// `tamadactl reinit`. [ReplicaMethods] runs `pg_basebackup` or the user's own methods.
final class Clone {

    private final PgInstance instance;
    private final ConfigFileWriter fileWriter;
    private final DataStore store;
    private final DataCreation creation;
    private final Archive archive;
    private final ServerControl server;
    private final Rejoin rejoin;
    private final OrphanedProcesses orphans;
    private final RoleCallbacks callbacks;
    private final ServerRole role;
    private final ServerLifecycle run;
    private final ReplicaMethods methods;
    private final DataDirectory data;
    private final Postmaster postmaster;

    Clone(
            PgInstance instance,
            DataStore store,
            DataCreation creation,
            Archive archive,
            ServerControl server,
            Rejoin rejoin,
            OrphanedProcesses orphans,
            RoleCallbacks callbacks,
            ServerRole role,
            ServerLifecycle run,
            ReplicaMethods methods) {
        this.instance = instance;
        fileWriter = new ConfigFileWriter(instance.files());
        this.store = store;
        this.creation = creation;
        this.archive = archive;
        this.server = server;
        this.rejoin = rejoin;
        this.orphans = orphans;
        this.callbacks = callbacks;
        this.role = role;
        this.run = run;
        this.methods = methods;
        data = instance.data();
        postmaster = instance.postmaster();
    }

    /// Clones into a directory that is empty or contains the leftovers of a recorded operation. A
    /// complete cluster is also replaced, as `PostgresTask.Clone` specifies, unless it has appeared
    /// after a probe found no data.
    TaskResult createReplica(Upstream source, boolean baseBackupOnly, TaskProgress progress)
            throws InterruptedException {
        try {
            store.beforeClone(postmaster.find() != null);
            DataReplacement replacement = store.plan(Intent.Kind.CLONE);
            if (store.hasDataAppeared()) {
                return new TaskResult.Failed("data has appeared in " + data.root(), true);
            }
            return switch (store.state()) {
                case DataState.Unreadable(Finding problem) ->
                        new TaskResult.Failed(problem.text(), true);
                case DataState.PartialCluster(Finding problem) ->
                        new TaskResult.Failed(problem.text(), false);
                default -> copy(source, baseBackupOnly, replacement, progress);
            };
        } catch (IOException e) {
            return new TaskResult.Failed("could not create the replica: " + e, true);
        }
    }

    /// Replaces any PostgreSQL data in the directory, as requested by an operator or a setting. The
    /// agent archives no WAL in the background meanwhile.
    TaskResult reinitialize(Upstream source, boolean baseBackupOnly, TaskProgress progress)
            throws InterruptedException {
        try {
            return archive.withDeliverySuspended(
                    () -> stopAndReplace(source, baseBackupOnly, progress));
        } finally {
            store.discardUnusedHostFiles();
        }
    }

    // A reinitialization begins with these steps.

    private TaskResult stopAndReplace(
            Upstream source, boolean baseBackupOnly, TaskProgress progress)
            throws InterruptedException {
        Optional<Finding> obstacle = checkWhileRunning(source, baseBackupOnly);
        if (obstacle.isEmpty()) {
            obstacle = prepareForStop();
        }
        if (obstacle.isPresent()) {
            return new TaskResult.Failed(obstacle.get().text(), true);
        }
        TaskResult stopped =
                server.stopImmediately(
                        instance.clusterSettings().timings().retryTimeout(), true, progress);
        if (!stopped.succeeded()) {
            return stopped;
        }
        Optional<Finding> unarchived = archive.saveUnarchivedWal(belongsToCluster(), null);
        if (unarchived.isPresent()) {
            return new TaskResult.Failed(unarchived.get().text(), true);
        }
        return makeRoomAndCopy(source, baseBackupOnly, progress);
    }

    /// Finds what would make the copy fail, while the server still serves its clients.
    private Optional<Finding> checkWhileRunning(Upstream source, boolean baseBackupOnly)
            throws InterruptedException {
        if (data.hasClusterFiles() && !data.hasData()) {
            // The remaining files will be moved aside, and each replica method makes its own
            // checks.
            return Optional.empty();
        }
        ServerAddress address = methods.address(source);
        if (address != null) {
            rejoin.makeRoomForClone(address);
        }
        Optional<Finding> obstacle = checkProgramsAndDirectory();
        return obstacle.isPresent() ? obstacle : methods.check(source, baseBackupOnly);
    }

    /// Kills leftover programs that write to the data, and saves this host's own files, such as
    /// certificates. This follows the checks, because a refused request must not interrupt a
    /// rewind.
    private Optional<Finding> prepareForStop() throws InterruptedException {
        Optional<Finding> problem = postmaster.acceptDirectory();
        if (problem.isEmpty()) {
            problem = orphans.killAll();
        }
        return problem.isPresent() ? problem : store.prepareHostFileCopies();
    }

    private boolean belongsToCluster() throws InterruptedException {
        ControlData read = instance.control().ifKnown(Binaries.SHORT_TIMEOUT);
        return read != null && read.systemId().equals(creation.cluster());
    }

    /// Moves aside whatever would block the copy and is not known to belong to the old data.
    private TaskResult makeRoomAndCopy(
            Upstream source, boolean baseBackupOnly, TaskProgress progress)
            throws InterruptedException {
        List<String> kept;
        DataReplacement replacement;
        try {
            replacement = store.plan(Intent.Kind.CLONE);
            replacement.allowDeletingAnyCluster();
            Intent intent = replacement.intent();
            if (!data.hasData()) {
                // Otherwise the host's own files would be moved aside with the rest.
                store.keepHostFiles();
            }
            kept = store.makeRoom(methods.targets(source, baseBackupOnly, intent), intent);
        } catch (IOException e) {
            return new TaskResult.Failed("could not make room for the copy: " + e, true);
        }
        TaskResult result = copy(source, baseBackupOnly, replacement, progress);
        return result.succeeded() && !kept.isEmpty()
                ? new TaskResult.Succeeded("files that were in the way are kept in " + kept)
                : result;
    }

    // Every clone ends with these steps.

    /// The old data is deleted only by the replica method, once its own checks have passed.
    private TaskResult copy(
            Upstream source,
            boolean baseBackupOnly,
            DataReplacement replacement,
            TaskProgress progress)
            throws InterruptedException {
        Optional<Finding> obstacle = checkProgramsAndDirectory().or(this::checkServerIsStopped);
        if (obstacle.isPresent()) {
            return new TaskResult.Failed(obstacle.get().text(), false);
        }
        Optional<Finding> unsaved = saveDivergedWal(source);
        if (unsaved.isPresent()) {
            return new TaskResult.Failed(unsaved.get().text(), true);
        }
        try (var _ = store.filling()) {
            reportDataRemoved(progress);
            store.keepHostFiles();
            Optional<Finding> failure = methods.run(source, baseBackupOnly, replacement, progress);
            if (failure.isPresent()) {
                store.restoreHostFilesIfComplete();
                return new TaskResult.Failed(store.withKeptFilesHint(failure.get().text()), true);
            }
            markAsStandby(replacement);
            return TaskResult.success();
        } catch (IOException e) {
            return new TaskResult.Failed("could not create the replica: " + e, true);
        } finally {
            progress.state(PostgresState.STOPPED);
        }
    }

    private Optional<Finding> checkProgramsAndDirectory() throws InterruptedException {
        return instance.programs().obstacle().or(store::fillObstacle);
    }

    private Optional<Finding> checkServerIsStopped() {
        return postmaster.find() == null
                ? Optional.empty()
                : CloneObstacles.obstacle(
                        "a server is running on " + data.root(),
                        "stop it before replacing its data");
    }

    /// The old data may contain transactions that no other member has.
    private Optional<Finding> saveDivergedWal(Upstream source) throws InterruptedException {
        ServerAddress address = methods.address(source);
        if (address == null || !data.hasClusterFiles() || store.state().isUnfinished()) {
            return Optional.empty();
        }
        try {
            rejoin.saveWalBeforeClone(address);
            return Optional.empty();
        } catch (IOException e) {
            return CloneObstacles.of(Errors.text(e)).map(CloneObstacles::dataUnchanged);
        }
    }

    private void reportDataRemoved(TaskProgress progress) {
        run.forgetProcess();
        callbacks.dataRemoved();
        progress.state(PostgresState.CREATING_REPLICA);
    }

    /// Marks the copy as a standby, and records that the clone is complete.
    private void markAsStandby(DataReplacement replacement)
            throws IOException, InterruptedException {
        store.copyComplete();
        store.restoreWalLink(replacement);
        store.cleanUpCopy();
        fileWriter.restoreBackups();
        fileWriter.markStandby(instance.programs().version());
        store.commitClone(replacement);
        run.dataReplaced();
        role.recordStandbyData();
    }
}
