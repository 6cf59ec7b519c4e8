package io.tamada.pg.rewind;

import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.internal.Errors;
import io.tamada.pg.data.StagedSegment;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.source.RemoteWal;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/// Fetches from the source the WAL that `pg_rewind` needs and that this server has already removed.
///
/// `pg_rewind` reads backwards from the fork to the last shared checkpoint. Any checkpoint after
/// the fork removes that WAL, also the one of a shutdown. The source retains it in this member's
/// slot.
final class RemovedWal {
    private static final System.Logger LOG = System.getLogger(RemovedWal.class.getName());
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    /// The number of segments to fetch next. It doubles each time, because the distance to the
    /// checkpoint is unknown, and each run of `pg_rewind` reads back from the fork again.
    private long batch = 1;

    private final DataDirectory data;
    private final RewindSource source;
    private final ServerAddress address;
    private final TimelineHistory history;

    /// @param history the timeline history of the source
    RemovedWal(
            DataDirectory data,
            RewindSource source,
            ServerAddress address,
            TimelineHistory history) {
        this.data = data;
        this.source = source;
        this.address = address;
        this.history = history;
    }

    /// Fetches a segment and some before it.
    ///
    /// @return whether that segment is there now
    boolean fetch(String wanted) {
        Path directory = data.walDirectory();
        if (Files.exists(directory.resolve(wanted))) {
            // The segment exists, so pg_rewind has failed for another reason.
            return false;
        }
        long size = new HistoryFiles(data).segmentSize();
        try (RemoteSession session = source.asRewind(address, READ_TIMEOUT)) {
            List<String> names =
                    RemoteWal.names(session).stream()
                            .filter(name -> name.compareTo(wanted) <= 0 && isShared(name, size))
                            .filter(name -> !Files.exists(directory.resolve(name)))
                            .sorted(Comparator.reverseOrder())
                            .limit(batch)
                            .toList();
            if (!names.contains(wanted)) {
                return false;
            }
            LOG.log(
                    System.Logger.Level.INFO,
                    "Fetching the WAL from {0} to {1} for pg_rewind",
                    names.getLast(),
                    wanted);
            for (String name : names) {
                StagedSegment.install(
                        directory,
                        name,
                        file -> RemoteWal.download(session, name, size, data, file));
            }
            batch *= 2;
        } catch (SQLException | IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not fetch WAL for pg_rewind: {0}",
                    Errors.text(e));
        }
        return Files.exists(directory.resolve(wanted));
    }

    /// Whether the whole segment lies before the fork. The segment that contains the fork has
    /// different WAL on the source.
    private boolean isShared(String name, long size) {
        WalSegment segment = WalSegment.parse(name, size);
        return segment != null
                && history.switches().stream()
                        .anyMatch(end ->
                                end.parent().equals(segment.timeline())
                                        && !segment.end().isAfter(end.at()));
    }
}
