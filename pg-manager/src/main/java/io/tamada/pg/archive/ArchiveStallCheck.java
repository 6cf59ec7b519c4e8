package io.tamada.pg.archive;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.Job;
import io.tamada.pg.os.JobKind;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds out why a standby leader that reads only the archive does not advance. Its source may just
/// be idle, so an alarm needs evidence from the archive.
final class ArchiveStallCheck {

    private static final Duration STALL_DELAY = Duration.ofSeconds(15);
    private static final Duration INTERVAL = JobKind.ARCHIVE_SUPPLY.interval();

    private final DataDirectory data;
    private final ArchiveCommands commands;
    private final Job job;
    private volatile @Nullable ReplayPosition replayPosition;
    private volatile @Nullable Result finding;

    private record ReplayPosition(String command, Timeline timeline, Lsn position) {}

    private record Result(ReplayPosition place, Finding problem) {}

    ArchiveStallCheck(Background background, DataDirectory data, ArchiveCommands commands) {
        this.data = data;
        this.commands = commands;
        job = background.job(JobKind.ARCHIVE_SUPPLY);
    }

    /// Starts a check if one is due. Returns immediately.
    void update(LocalPostgres seen) {
        Timeline timeline = seen.timeline();
        ReplayPosition now =
                seen instanceof LocalPostgres.Standby standby
                                && standby.upstream()
                                        instanceof Upstream.Remote(StandbyCluster remote)
                                && remote.host() == null
                                && remote.restoreCommand() != null
                                && timeline != null
                        ? new ReplayPosition(remote.restoreCommand(), timeline, standby.position())
                        : null;
        if (now == null || !now.equals(replayPosition)) {
            replayPosition = now;
            job.dueIn(STALL_DELAY);
        } else {
            job.poll(
                    INTERVAL,
                    () -> {
                        Finding found = examine(now);
                        finding = found == null ? null : new Result(now, found);
                    });
        }
    }

    List<Finding> problems() {
        Result known = finding;
        return known != null && known.place().equals(replayPosition)
                ? List.of(known.problem())
                : List.of();
    }

    private @Nullable Finding examine(ReplayPosition at) throws IOException, InterruptedException {
        HistoryFiles files = new HistoryFiles(data);
        int own = at.timeline().value();
        int newest = files.newest(own);
        Lsn fork = files.forkOf(newest, own);
        if (newest > own
                && files.isReal(newest)
                && (fork == null || fork.isBefore(at.position()))) {
            return problem(
                    "it has replayed WAL of timeline %d that timeline %d does not continue"
                            .formatted(own, newest),
                    "set standby_cluster.host, so that the members are rewound, or create this cluster again from a backup");
        }
        long size = data.segmentSize();
        if (size == 0) {
            return null;
        }
        String needed = name(at, newest, size, 0);
        if (commands.canRestore(at.command(), needed)) {
            // Replay is delayed or paused, or the segment is not finished.
            return null;
        }
        if (commands.canRestore(at.command(), name(at, newest, size, 1))) {
            return problem(
                    "the archive lacks " + needed + ", but has the next segment",
                    "archive that segment from the source cluster, or set standby_cluster.host");
        }
        String last = name(at, newest, size, -1);
        return commands.canRestore(at.command(), last)
                ? null
                : problem(
                        "restore_command returns neither " + needed + " nor the segment before it",
                        "check standby_cluster.restore_command, and the PostgreSQL log on this member");
    }

    /// Returns the name under which the source archives a segment near the standby's position.
    private String name(ReplayPosition at, int newest, long size, int distance) {
        long number = Math.max(1, at.position().value() / size + distance);
        Timeline latest = Timeline.of(newest);
        return WalSegment.name(data.effectiveHistory(latest), latest, number, size);
    }

    private static Finding problem(String cause, String remedy) {
        return AlarmCode.STANDBY_WITHOUT_WAL.finding(
                "the standby receives no WAL from the archive (" + cause + ")", remedy);
    }
}
