package io.tamada.pg.rewind;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.archive.Archive;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.data.RewoundWal;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.server.ServerRole;
import io.tamada.pg.server.ServerRun;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.task.ServerStop;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Discards the local changes after the divergence point, once what they hold has been saved.
public final class Rewind {

    private static final Duration CONTROL_WAIT = Duration.ofSeconds(10);

    private final DataStore store;
    private final ControlFile control;
    private final RewindSource source;
    private final ServerStop stop;
    private final Archive archive;
    private final DivergedWal diverged;
    private final CrashRecovery crashRecovery;
    private final PgRewind pgRewind;
    private final ServerRole role;
    private final ServerRun run;
    private final DataDirectory data;

    public Rewind(
            DataStore store,
            ControlFile control,
            RewindSource source,
            ServerStop stop,
            Archive archive,
            DivergedWal diverged,
            CrashRecovery crashRecovery,
            PgRewind pgRewind,
            ServerRole role,
            ServerRun run) {
        this.store = store;
        this.control = control;
        this.source = source;
        this.stop = stop;
        this.archive = archive;
        this.diverged = diverged;
        this.crashRecovery = crashRecovery;
        this.pgRewind = pgRewind;
        this.role = role;
        this.run = run;
        data = store.directory();
    }

    public TaskResult run(Upstream upstream, ClusterSettings cluster, TaskProgress progress)
            throws InterruptedException {
        ServerAddress given = source.address(upstream);
        String missing = pgRewind.missing();
        if (given == null || missing != null) {
            return new TaskResult.Failed(
                    missing != null ? missing : "there is no source to rewind from", given == null);
        }
        String left = store.otherWriter();
        if (left != null) {
            return new TaskResult.Failed(left, true);
        }
        String inconsistent = store.state().startObstacle();
        if (inconsistent != null) {
            return new TaskResult.Failed(inconsistent, false);
        }
        ServerAddress address = source.checks().primaryOf(given);
        try {
            // Check before stopping: a standby that cannot be rewound can still serve reads.
            String gate = source.checks().notCheckpointed(address);
            if (gate != null) {
                return new TaskResult.Failed(gate, true);
            }
        } catch (SQLException e) {
            return new TaskResult.Failed(
                    "the rewind role could not query the source: " + Sql.problem(e), true);
        }
        diverged.makeRoomForRewind(address);
        String obstacle = RewindObstacles.find(data, source, address);
        if (obstacle != null) {
            // A clone has checks of its own, and may work where a rewind cannot.
            return new TaskResult.Failed(obstacle, !pgRewind.mayCloneInstead());
        }
        String unsaved = store.saveHostFiles();
        if (unsaved != null) {
            return new TaskResult.Failed(unsaved, true);
        }
        TaskResult stopped =
                stop.stop(
                        new ServerStop.How(PostgresTask.Stop.Mode.FAST, false, null, true),
                        progress);
        if (!stopped.succeeded()) {
            return stopped;
        }

        SourceHistory history = historyOf(address);
        String unarchived = archive.rescue(true, history);
        if (unarchived != null) {
            return new TaskResult.Failed(unarchived, true);
        }
        String lost;
        try {
            lost = diverged.save(address, true);
        } catch (IOException e) {
            return new TaskResult.Failed(Errors.text(e), true);
        }
        TaskResult unclean = crashRecovery.ofKilledStandby();
        if (unclean != null) {
            return unclean;
        }
        if (history != null && wouldMissFork(history)) {
            return new TaskResult.Failed(
                    "pg_rewind would keep diverged data, because a later timeline in the history"
                            + " begins before its parent",
                    false);
        }
        String full = RewindObstacles.ofSpace(data, source, address);
        if (full != null) {
            return new TaskResult.Failed(full, !pgRewind.mayCloneInstead());
        }
        progress.detail("pg_rewind from " + address.urlForm());
        try {
            CommandResult result =
                    pgRewind.run(
                            address,
                            pgRewind.restoreCommand(cluster, upstream, role.isLeading()),
                            history == null ? TimelineHistory.EMPTY : history.history(),
                            ownTimelines());
            if (!result.succeeded()) {
                return failed(address, result);
            }
        } catch (IOException e) {
            return new TaskResult.Failed("could not run pg_rewind: " + e, true);
        }
        role.hasStandbyData();
        run.dataReplaced();
        progress.state(PostgresState.STOPPED);
        return new TaskResult.Succeeded(lost);
    }

    private boolean wouldMissFork(SourceHistory theirs) throws InterruptedException {
        ControlData read = control.ifKnown(CONTROL_WAIT);
        TimelineHistory own = read == null ? null : data.history(read.latestTimeline());
        return read != null
                && own != null
                && Fork.isMissedByRewind(
                        read.latestTimeline(), own, theirs.timeline(), theirs.written());
    }

    private Map<Timeline, Lsn> ownTimelines() throws InterruptedException {
        ControlData read = control.ifKnown(CONTROL_WAIT);
        TimelineHistory history = read == null ? null : data.history(read.latestTimeline());
        return read == null || history == null
                ? Map.of()
                : RewoundWal.beginnings(read.latestTimeline(), history);
    }

    /// Returns null if it cannot be read.
    private @Nullable SourceHistory historyOf(ServerAddress address) {
        try {
            return source.history(address);
        } catch (SQLException e) {
            return null;
        }
    }

    /// Another attempt may work if the data is unchanged, and the source or the host was the cause.
    private TaskResult failed(ServerAddress address, CommandResult result)
            throws IOException, InterruptedException {
        String problem = result.problem("pg_rewind");
        if (!store.abandonRewind()) {
            return new TaskResult.Failed(problem, false);
        }
        if (result.isInconclusive()) {
            return new TaskResult.Failed(problem, true);
        }
        boolean usable = control.read(CONTROL_WAIT) != null;
        try {
            boolean healthy = source.checks().refusal(address) == null;
            return new TaskResult.Failed(problem, usable && !healthy);
        } catch (SQLException e) {
            return new TaskResult.Failed(problem, usable);
        }
    }
}
