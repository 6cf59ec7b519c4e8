package io.tamada.pg.health;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Finds out why a standby leader that reads only the archive does not advance. Its source may just
/// be idle, so an alarm needs evidence from the archive.
final class ArchiveStallCheck implements Check<CheckedServer> {

    private static final Duration STALL_DELAY = Duration.ofSeconds(15);
    private static final Duration INTERVAL = Duration.ofMinutes(1);

    private record ReplayPosition(String command, Timeline timeline, Lsn position) {}

    private final ReplayPosition at;
    private Duration pace = STALL_DELAY;

    private ArchiveStallCheck(String command, Timeline timeline, Lsn position) {
        at = new ReplayPosition(command, timeline, position);
    }

    /// Returns the check if it applies to this server.
    static Optional<ArchiveStallCheck> of(LocalPostgres seen) {
        Timeline timeline = seen.timeline();
        return seen instanceof LocalPostgres.Standby standby
                        && standby.upstream() instanceof Upstream.Remote(StandbyCluster remote)
                        && remote.host() == null
                        && remote.restoreCommand() != null
                        && timeline != null
                ? Optional.of(
                        new ArchiveStallCheck(
                                remote.restoreCommand(), timeline, standby.position()))
                : Optional.empty();
    }

    @Override
    public String id() {
        return AlarmCode.STANDBY_WITHOUT_WAL.id();
    }

    @Override
    public Object subject() {
        return at;
    }

    @Override
    public Duration pace() {
        return pace;
    }

    @Override
    public List<Finding> run(CheckedServer server) throws IOException, InterruptedException {
        pace = INTERVAL;
        DataDirectory data = server.data();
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
            return List.of();
        }
        String needed = name(data, newest, size, 0);
        if (server.canRestore(at.command(), needed)) {
            // Replay is delayed or paused, or the segment is not finished.
            return List.of();
        }
        if (server.canRestore(at.command(), name(data, newest, size, 1))) {
            return problem(
                    "the archive lacks " + needed + ", but has the next segment",
                    "archive that segment from the source cluster, or set standby_cluster.host");
        }
        String last = name(data, newest, size, -1);
        return server.canRestore(at.command(), last)
                ? List.of()
                : problem(
                        "restore_command returns neither " + needed + " nor the segment before it",
                        "check standby_cluster.restore_command, and the PostgreSQL log on this member");
    }

    /// Returns the name under which the source archives a segment near the standby's position.
    private String name(DataDirectory data, int newest, long size, int distance) {
        long number = Math.max(1, at.position().value() / size + distance);
        Timeline latest = Timeline.of(newest);
        return WalSegment.name(data.effectiveHistory(latest), latest, number, size);
    }

    private static List<Finding> problem(String cause, String remedy) {
        String message = "the standby receives no WAL from the archive (" + cause + ")";
        return List.of(AlarmCode.STANDBY_WITHOUT_WAL.finding(message, remedy));
    }
}
