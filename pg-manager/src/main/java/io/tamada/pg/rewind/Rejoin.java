package io.tamada.pg.rewind;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.Deadline;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.server.OrphanedProcesses;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerLifecycle;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.TaskProblems;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.SourceCheck;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.task.ServerControl;
import io.tamada.pg.timeline.LocalWalReplay;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Lets data that may have diverged rejoin the cluster. It compares the local WAL with the
/// leader's, saves the commits that would be lost, and runs crash recovery and the [Rewind].
public final class Rejoin {

    private final DivergenceCheck divergence;
    private final StoppedWal stoppedWal;
    private final DivergedWal divergedWal;
    private final CrashRecovery crashRecovery;
    private final StalledRewind stalledRewind;
    private final Rewind rewind;

    public Rejoin(
            Background background,
            PgInstance instance,
            PersistentSession sql,
            Logins logins,
            SourceCheck sources,
            DataStore store,
            Archive archive,
            ServerControl server,
            OrphanedProcesses orphans,
            DataWriters writers,
            LocalWalReplay ownWal,
            ServerRole role,
            ServerLifecycle run,
            TaskProblems taskProblems) {
        RewindSource source = new RewindSource(instance::settings, logins, sources);
        divergence = new DivergenceCheck(instance, store, sql, ownWal, logins, source, role);
        stoppedWal = new StoppedWal(instance.control(), instance.data());
        divergedWal = new DivergedWal(background, instance, store, source);
        crashRecovery = new CrashRecovery(instance, store, writers, run);
        stalledRewind = new StalledRewind(instance.time(), orphans, source, role);
        rewind =
                new Rewind(
                        instance,
                        store,
                        archive,
                        server,
                        writers,
                        role,
                        run,
                        taskProblems,
                        source,
                        divergedWal,
                        crashRecovery);
    }

    /// See [io.tamada.ha.port.PostgresControl#divergenceFrom].
    public Divergence divergenceFrom(Upstream source, Deadline by) throws InterruptedException {
        return divergence.check(source, by);
    }

    /// See [io.tamada.ha.port.PostgresControl#endOfWal].
    public @Nullable Lsn endOfWal(Deadline by) throws InterruptedException {
        return stoppedWal.end(by);
    }

    /// Runs crash recovery in single-user mode.
    public TaskResult recoverAfterCrash() throws InterruptedException {
        return crashRecovery.run();
    }

    /// First kills an earlier `pg_rewind` that waits for a frozen source.
    public TaskResult rewind(Upstream source, TaskProgress progress) throws InterruptedException {
        stalledRewind.killIfStalled(source);
        return rewind.run(source, progress);
    }

    /// Kills an earlier `pg_rewind` that waits for a frozen source, and would prevent a start.
    public void endStalledRewind() throws InterruptedException {
        stalledRewind.killIfStalledBeforeStart();
    }

    /// Deletes saved WAL of unacknowledged commits if a clone from this source needs the space.
    public void makeRoomForClone(ServerAddress source) {
        divergedWal.makeRoomForClone(source);
    }

    /// Saves the commits of the stopped server that the source lacks.
    ///
    /// @throws IOException if acknowledged commits could be erased; the data must be kept then
    public void saveWalBeforeClone(ServerAddress source) throws IOException, InterruptedException {
        var _ = divergedWal.save(source, false);
    }

    /// Returns why a member with these settings has no directory for the WAL of lost commits; empty
    /// if it has one.
    public static Optional<Finding> checkPlaceForWal(ServerSettings settings) {
        return DivergedWal.obstacle(settings);
    }

    /// See [io.tamada.ha.port.PostgresControl#expectStatus].
    public void expect(ClusterStatus status) {
        divergedWal.expect(status);
    }

    /// Must be called after each probe. Returns immediately.
    ///
    /// @param lineage the lineage of the local data
    public void maintain(Lineage lineage) {
        divergedWal.update(lineage);
    }

    public List<Finding> problems() {
        return divergedWal.problems();
    }
}
