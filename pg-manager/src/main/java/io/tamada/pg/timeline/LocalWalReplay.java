package io.tamada.pg.timeline;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.WalFiles;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.server.ServerProcesses;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Determines from the WAL files whether a standby has replayed all WAL that it had at its start.
///
/// Otherwise, a standby that has not tried to stream shows this only by waiting for WAL. A standby
/// that keeps polling a slow archive is never seen to wait, and PostgreSQL 9.6 does not show its
/// waits. This class is thread-safe.
public final class LocalWalReplay {

    private static final Duration CONTROL_WAIT = Duration.ofSeconds(1);

    /// The end of the WAL when this recovery was first examined on this timeline.
    private record End(OsProcess startup, Timeline timeline, Lsn position) {}

    private final PgInstance instance;
    private volatile @Nullable End known;

    public LocalWalReplay(PgInstance instance) {
        this.instance = instance;
    }

    /// @param timeline the timeline that is being replayed
    /// @return false if WAL remains to be replayed, or if that is unknown
    public boolean isReplayed(Timeline timeline, Lsn replayed) throws InterruptedException {
        OsProcess startup = ServerProcesses.listedStartup(instance.postmaster());
        if (startup == null) {
            return false;
        }
        End end = known;
        if (end == null || !end.startup().equals(startup) || !end.timeline().equals(timeline)) {
            Lsn position = read(timeline, replayed);
            if (position == null) {
                return false;
            }
            end = new End(startup, timeline, position);
            known = end;
        }
        return !replayed.isBefore(end.position());
    }

    private @Nullable Lsn read(Timeline timeline, Lsn replayed) throws InterruptedException {
        ControlFile.ControlFileContent layout = instance.control().recent(CONTROL_WAIT);
        if (layout == null) {
            return null;
        }
        try {
            // With a numeric recovery_target_timeline, recovery never reads a later timeline.
            String target = instance.files().writtenRecoverySetting("recovery_target_timeline");
            WalFiles wal = new WalFiles(instance.data(), layout);
            int last =
                    target.matches("\\d{1,9}")
                            ? Integer.parseInt(target)
                            : wal.newestTimeline().value();
            return wal.furthestEnd(timeline, last, replayed);
        } catch (IOException _) {
            return null;
        }
    }
}
