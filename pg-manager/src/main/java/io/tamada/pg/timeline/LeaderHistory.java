package io.tamada.pg.timeline;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.login.Logins;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import io.tamada.pg.sql.WalStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.List;

/// Fetches the upstream's timeline history for a restored backup, before its first start.
///
/// Recovery reads the archive before it connects, and the archive may not have the leader's
/// timeline yet. Without the history file, recovery would follow an abandoned timeline. Without the
/// timeline's first segment, it would fall back on that of the parent timeline, and replay past the
/// fork point.
public final class LeaderHistory {
    private static final System.Logger LOG = System.getLogger(LeaderHistory.class.getName());

    /// At least the header is fetched, because `pg_waldump` may read the header of any segment in
    /// the directory.
    private static final int SEGMENT_HEADER_BYTES = 40;

    private LeaderHistory() {}

    /// A failure is only logged: the archive usually has these files, and the data is compared with
    /// the leader's when the server runs.
    public static void fetch(
            ServerSettings settings,
            DataDirectory data,
            ControlFile controlFile,
            Logins logins,
            Upstream upstream)
            throws InterruptedException {
        ServerAddress address = RecoverySettings.address(upstream, settings);
        if (address == null) {
            return;
        }
        try {
            ControlFile.ControlFileContent control = controlFile.readAll(Binaries.SHORT_TIMEOUT);
            if (control != null) {
                fetch(data, logins, logins.replication(address), control);
            }
        } catch (IOException | SQLException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not fetch the timeline history from {0}, so recovery relies on the archive: {1}",
                    address.urlForm(),
                    Errors.text(e));
        }
    }

    private static void fetch(
            DataDirectory data,
            Logins logins,
            Sql.Target source,
            ControlFile.ControlFileContent control)
            throws IOException, SQLException, InterruptedException {
        Timeline own = control.control().latestTimeline();
        List<TimelineHistory.Switch> forks;
        try (RemoteSession connection = logins.open(source)) {
            SourceHistory theirs = SourceHistory.read(connection);
            forks =
                    theirs.history().switches().stream()
                            .dropWhile(fork -> !fork.parent().equals(own))
                            .toList();
            if (!theirs.systemId().equals(control.control().systemId().value())
                    || forks.isEmpty()
                    || TargetTimeline.hasPassed(control.control(), forks.getFirst().at())) {
                return;
            }
            for (int timeline = own.value() + 1;
                    timeline <= theirs.timeline().value();
                    timeline++) {
                fetchHistory(data, connection, timeline);
            }
            fetchFirstSegment(
                    data,
                    connection,
                    theirs.timeline(),
                    forks.getLast().at(),
                    control.segmentSize());
        }
        if (forks.size() > 1) {
            // The local WAL may continue past the first fork. This needs a new connection, because
            // one that has streamed WAL cannot be used again.
            try (RemoteSession connection = logins.open(source)) {
                fetchFirstSegment(
                        data,
                        connection,
                        forks.get(1).parent(),
                        forks.getFirst().at(),
                        control.segmentSize());
            }
        }
    }

    private static void fetchHistory(DataDirectory data, RemoteSession source, int timeline)
            throws IOException, SQLException {
        try {
            DurableFiles.write(
                    data.walDirectory().resolve(HistoryFiles.name(timeline)),
                    SourceHistory.file(source, timeline),
                    DurableFiles.permissionsIn(data.root()));
        } catch (SQLException e) {
            // The history file of a timeline that the leader has skipped may be only in the
            // archive.
            if (!WalStream.isSegmentRemoved(e)) {
                throw e;
            }
        }
    }

    /// Fetches the segment up to the fork point, as a WAL receiver would have. The stream brings
    /// the rest, and a complete copy in the archive takes precedence.
    private static void fetchFirstSegment(
            DataDirectory data, RemoteSession source, Timeline timeline, Lsn fork, long size)
            throws IOException, SQLException, InterruptedException {
        Lsn start = Lsn.of(fork.value() & -size);
        Path file = data.walDirectory().resolve(WalSegment.name(timeline, start, size));
        if (Files.exists(file)) {
            return;
        }
        Path staged =
                SideFile.FETCHED_SEGMENT.of(
                        data.walDirectory(), String.valueOf(file.getFileName()));
        DurableFiles.write(staged, "", DurableFiles.permissionsIn(data.root()));
        try (FileChannel out = FileChannel.open(staged, StandardOpenOption.WRITE)) {
            out.write(ByteBuffer.allocate(1), size - 1);
            long length = Math.max(fork.minus(start), SEGMENT_HEADER_BYTES);
            if (!source.copyWal(
                    timeline, start, length, size, Channels.newOutputStream(out)::write)) {
                throw new SQLTimeoutException("timed out reading " + file.getFileName());
            }
            out.force(false);
            DurableFiles.move(staged, file);
        } catch (SQLException e) {
            // A server removes a segment only after it has been archived.
            if (!WalStream.isSegmentRemoved(e)) {
                throw e;
            }
        } finally {
            Files.deleteIfExists(staged);
        }
    }
}
