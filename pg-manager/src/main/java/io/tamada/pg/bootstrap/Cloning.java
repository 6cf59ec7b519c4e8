package io.tamada.pg.bootstrap;

import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.data.DataReplacement;
import io.tamada.pg.data.DataState;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.data.Intent;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.hooks.RoleCallbacks;
import io.tamada.pg.rewind.DivergedWal;
import io.tamada.pg.server.Postmaster;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.ServerRun;
import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replaces the data with that of a new replica.
public final class Cloning {

    private final DataStore store;
    private final Programs programs;
    private final Postmaster postmaster;
    private final ConfigFiles files;
    private final ReplicaMethods methods;
    private final DivergedWal diverged;
    private final RoleCallbacks callbacks;
    private final ServerRole role;
    private final ServerRun run;
    private final DataDirectory data;

    public Cloning(
            DataStore store,
            Programs programs,
            Postmaster postmaster,
            ConfigFiles files,
            ReplicaMethods methods,
            DivergedWal diverged,
            RoleCallbacks callbacks,
            ServerRole role,
            ServerRun run) {
        this.store = store;
        this.programs = programs;
        this.postmaster = postmaster;
        this.files = files;
        this.methods = methods;
        this.diverged = diverged;
        this.callbacks = callbacks;
        this.role = role;
        this.run = run;
        data = store.directory();
    }

    /// Clones into a directory that is empty or contains the leftovers of a recorded operation. A
    /// complete cluster is also replaced, as `PostgresTask.Clone` specifies, unless it has appeared
    /// since a probe found none.
    public TaskResult clone(Upstream source, boolean baseBackupOnly, TaskProgress progress)
            throws InterruptedException {
        try {
            store.beforeClone(postmaster.find() != null);
            DataReplacement replacement = store.plan(Intent.Kind.CLONE);
            if (store.hasAppeared()) {
                return new TaskResult.Failed("data has appeared in " + data.root(), true);
            }
            return switch (store.state()) {
                case DataState.Unreadable(String problem) -> new TaskResult.Failed(problem, true);
                case DataState.Remains(String problem) -> new TaskResult.Failed(problem, false);
                default -> replace(source, baseBackupOnly, replacement, progress);
            };
        } catch (IOException e) {
            return new TaskResult.Failed("could not create the replica: " + e, true);
        }
    }

    /// Replaces any PostgreSQL data in the directory, as requested by an operator or a setting.
    /// First moves aside whatever would block the copy and is not known to belong to that data.
    public TaskResult reinitialize(Upstream source, boolean baseBackupOnly, TaskProgress progress)
            throws InterruptedException {
        List<String> kept;
        DataReplacement replacement;
        try {
            replacement = store.plan(Intent.Kind.CLONE);
            replacement.deletesAnyCluster();
            Intent intent = replacement.intent();
            if (!data.hasData()) {
                // They would be moved aside.
                store.keepHostFiles();
            }
            kept = store.makeRoom(methods.targets(source, baseBackupOnly, intent), intent);
        } catch (IOException e) {
            return new TaskResult.Failed("could not make room for the copy: " + e, true);
        }
        TaskResult result = replace(source, baseBackupOnly, replacement, progress);
        return result.succeeded() && !kept.isEmpty()
                ? new TaskResult.Succeeded("files that were in the way are kept in " + kept)
                : result;
    }

    private TaskResult replace(
            Upstream source,
            boolean baseBackupOnly,
            DataReplacement replacement,
            TaskProgress progress)
            throws InterruptedException {
        String obstacle = obstacle();
        if (obstacle == null && postmaster.find() != null) {
            obstacle =
                    "a server is running on " + data.root() + ": stop it before replacing its data";
        }
        if (obstacle != null) {
            return new TaskResult.Failed(obstacle, false);
        }
        String unkept = saveWhatIsLost(source);
        if (unkept != null) {
            return new TaskResult.Failed(unkept, true);
        }
        try (var _ = store.filling()) {
            run.forgetUp();
            callbacks.dataRemoved();
            progress.state(PostgresState.CREATING_REPLICA);
            store.keepHostFiles();
            String problem = methods.fill(source, baseBackupOnly, replacement, progress);
            if (problem != null) {
                store.releaseHostFiles();
                return new TaskResult.Failed(store.withKeptFiles(problem), true);
            }
            finish(replacement);
            return TaskResult.success();
        } catch (IOException e) {
            return new TaskResult.Failed("could not create the replica: " + e, true);
        } finally {
            progress.state(PostgresState.STOPPED);
        }
    }

    private @Nullable String obstacle() throws InterruptedException {
        String obstacle = programs.obstacle();
        return obstacle != null ? obstacle : store.fillObstacle();
    }

    /// Runs the checks that are possible while the server is still running.
    ///
    /// @return why the data cannot be replaced; null if no problem was found
    public @Nullable String refusal(Upstream source, boolean baseBackupOnly)
            throws InterruptedException {
        if (data.hasRemains() && !data.hasData()) {
            // What is in the way will be moved aside, and each method makes its own checks.
            return null;
        }
        ServerAddress address = methods.address(source);
        if (address != null) {
            diverged.makeRoomForClone(address);
        }
        String obstacle = obstacle();
        return obstacle != null ? obstacle : methods.refusal(source, baseBackupOnly);
    }

    /// The data to be replaced may contain transactions that no other member has.
    private @Nullable String saveWhatIsLost(Upstream source) throws InterruptedException {
        ServerAddress address = methods.address(source);
        if (address == null || !data.hasRemains() || store.state().isUnfinished()) {
            return null;
        }
        try {
            var _ = diverged.save(address, false);
            return null;
        } catch (IOException e) {
            return Errors.text(e) + BaseBackup.UNCHANGED;
        }
    }

    private void finish(DataReplacement replacement) throws IOException, InterruptedException {
        store.copyComplete();
        store.restoreWalLink(replacement);
        store.tidyCopy();
        files.restoreBackups();
        files.markStandby(programs.version());
        store.commitClone(replacement);
        run.dataReplaced();
        role.hasStandbyData();
    }
}
