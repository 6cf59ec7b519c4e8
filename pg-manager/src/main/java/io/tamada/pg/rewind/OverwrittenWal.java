package io.tamada.pg.rewind;

import io.tamada.ha.model.Lsn;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalEnd;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.WalStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Finds where a source on the local timeline has other WAL. A primary that is started from a disk
/// snapshot writes over its lost WAL without a new timeline, so only the bytes show that. All are
/// compared, because two histories can have equal parts, such as the padding after a switch.
record OverwrittenWal(
        DataDirectory data, RewindSource source, ServerAddress address, LostCommits.Wal wal) {

    /// Different records have different checksums, so the first difference is in a record's header.
    /// That may be split by the header of a page.
    private static final int HEADER_BYTES = 48;

    /// @param sourceEnd the end of the source's WAL
    /// @return null if the WAL is equal, or if either server has removed what would differ
    @Nullable Fork fork(Lsn sourceEnd, int pageSize)
            throws IOException, SQLException, InterruptedException {
        Lsn own =
                new WalEnd(data.walDirectory(), wal.timeline(), wal.segmentSize(), pageSize)
                        .after(wal.known());
        if (own == null) {
            return null;
        }
        Lsn end = own.isBefore(sourceEnd) ? own : sourceEnd;
        for (WalSegment segment : wal.files()) {
            if (segment.timeline().equals(wal.timeline())
                    && segment.start().isBefore(end)
                    && segment.isBegunIn(data.walDirectory())) {
                long offset =
                        firstDifference(
                                segment, Math.min(segment.size(), end.minus(segment.start())));
                if (offset >= 0) {
                    return new Fork(
                            wal.timeline(),
                            segment.start().plus(Math.max(0, offset - HEADER_BYTES)));
                }
            }
        }
        return null;
    }

    /// Returns an offset in the segment; -1 if there is none, or if the source has removed it.
    private long firstDifference(WalSegment segment, long length)
            throws IOException, SQLException, InterruptedException {
        try (RemoteSession session = source.asReplication(address);
                InputStream own =
                        Files.newInputStream(data.walDirectory().resolve(segment.name()))) {
            Comparison comparison = new Comparison(own);
            if (!session.copyWal(
                    segment.timeline(), segment.start(), length, segment.size(), comparison)) {
                throw new SQLTimeoutException("timed out reading " + segment.name());
            }
            return comparison.inRecord ? comparison.first : -1;
        } catch (SQLException e) {
            if (WalStream.isGone(e)) {
                return -1;
            }
            throw e;
        }
    }

    private static final class Comparison implements WalStream.Sink<IOException> {
        private final InputStream own;
        private long compared;
        private long first = -1;

        /// Whether the source has more than padding from there on. A standby may never get that.
        private boolean inRecord;

        Comparison(InputStream own) {
            this.own = own;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            int from = 0;
            if (first < 0) {
                byte[] ours = own.readNBytes(length);
                from = Arrays.mismatch(ours, 0, ours.length, bytes, offset, offset + length);
                first = from < 0 ? -1 : compared + from;
                compared += length;
            }
            for (int i = from; first >= 0 && !inRecord && i < length; i++) {
                inRecord = bytes[offset + i] != 0;
            }
        }
    }
}
