package io.tamada.pg.health;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.WalFiles;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.OpenWal;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.sql.ConflictingQueries;
import io.tamada.pg.sql.PersistentSession;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Checks whether a stalled standby still has local WAL to replay, and which segment it needs next.
final class LocalWal {

    /// A query for whether the startup process has a WAL record that it does not apply yet.
    private static final String REPLAY_HELD_BACK =
            """
            SELECT pg_is_wal_replay_paused() OR %s OR EXISTS (SELECT FROM pg_stat_activity
              WHERE backend_type = 'startup' AND wait_event IN ('RecoveryApplyDelay', 'RecoveryPause'))\
            """
                    .formatted(ConflictingQueries.EXIST);

    private static final Pattern BACKUP_START =
            Pattern.compile("START WAL LOCATION: (\\p{XDigit}{1,8}/\\p{XDigit}{1,8})");

    private final PgInstance instance;
    private final PersistentSession sql;

    LocalWal(PgInstance instance, PersistentSession sql) {
        this.instance = instance;
        this.sql = sql;
    }

    /// Whether replay is waiting although it has not reached the end of the local WAL.
    boolean hasMoreToReplay() {
        OsProcess startup = ServerProcesses.listedStartup(instance.postmaster());
        return (startup != null && OpenWal.segment(startup) != null && startup.isSleeping())
                || isReplayHeldBack();
    }

    /// Returns the segment from which a stream would continue the local WAL; null if the files
    /// cannot be read.
    ///
    /// @param position a position that the server has reached; null if it has reported none
    @Nullable WalSegment nextNeededSegment(
            ControlFile.ControlFileContent control, @Nullable Lsn position) {
        long size = control.segmentSize();
        try {
            Lsn from = position == null || position.isZero() ? redo(control) : position;
            Timeline own = control.control().latestTimeline();
            HistoryFiles histories = new HistoryFiles(instance.data());
            int newest = histories.newest(own.value());
            Timeline latest =
                    histories.forkOf(newest, own.value()) == null ? own : Timeline.of(newest);
            TimelineHistory history = instance.data().effectiveHistory(latest);
            Lsn start = new WalFiles(instance.data(), control).firstGap(from);
            return WalSegment.parse(
                    WalSegment.name(history, latest, start.value() / size, size), size);
        } catch (IOException _) {
            return null;
        }
    }

    /// Returns where recovery begins.
    private Lsn redo(ControlFile.ControlFileContent control) throws IOException {
        Matcher label =
                BACKUP_START.matcher(
                        instance.data().hasBackupLabel()
                                ? PostgresText.read(instance.data().file("backup_label")).text()
                                : "");
        String redo =
                label.find()
                        ? label.group(1)
                        : control.values().get("Latest checkpoint's REDO location");
        return redo == null ? control.control().checkpoint() : Lsn.parse(redo);
    }

    boolean isReplayHeldBack() {
        try {
            // PostgreSQL 9.6 does not show its startup process.
            return instance.data().version().atLeast(100_000)
                    ? "t".equals(sql.one(REPLAY_HELD_BACK))
                    : !instance.files().recoverySetting("recovery_min_apply_delay").isEmpty();
        } catch (SQLException e) {
            // A server that is not consistent yet neither delays nor pauses replay.
            return !Sql.isStarting(e);
        }
    }
}
