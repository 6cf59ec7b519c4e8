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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds where the source's WAL differs from the local WAL on the same timeline. A primary that is
/// started from a disk snapshot overwrites its lost WAL without a new timeline, so only the bytes
/// show the divergence. All bytes are compared, because diverged WAL can have equal parts, such as
/// the padding after a segment switch.
record OverwrittenWal(
        DataDirectory data, RewindSource source, ServerAddress address, LostCommits.Wal wal) {

    private static final int RECORD_HEADER_BYTES = 24;
    private static final int PAGE_HEADER_BYTES = 24;

    /// A difference this early in a segment may have begun in an earlier one.
    private static final int FIRST_RECORDS_BYTES = 1024;

    private static final long EQUAL = -1;
    private static final long REMOVED = -2;

    /// @param exact false if the fork may be later, in a segment that the source has removed
    record DetectedFork(Fork fork, boolean exact) {}

    /// @param sourceEnd the end of the source's WAL, read after the local server has stopped
    /// @return null if the WAL is equal, or if either server has removed all that would differ
    @Nullable DetectedFork fork(Lsn sourceEnd, int pageSize)
            throws IOException, SQLException, InterruptedException {
        WalEnd local = new WalEnd(data.walDirectory(), wal.timeline(), wal.segmentSize(), pageSize);
        Lsn own = local.after(wal.known());
        if (own == null) {
            return null;
        }
        Lsn end = own.isBefore(sourceEnd) ? own : sourceEnd;
        Lsn uncompared = null;
        boolean first = true;
        for (WalSegment segment : wal.files()) {
            if (!segment.timeline().equals(wal.timeline())
                    || !segment.start().isBefore(end)
                    || !segment.hasWalIn(data.walDirectory())) {
                continue;
            }
            long offset =
                    firstDifference(segment, Math.min(segment.size(), end.minus(segment.start())));
            if (offset == REMOVED) {
                uncompared = Objects.requireNonNullElse(uncompared, segment.start());
            } else if (offset == EQUAL || isPadding(local, segment, offset)) {
                uncompared = null;
            } else if (uncompared != null && offset < FIRST_RECORDS_BYTES) {
                return new DetectedFork(new Fork(wal.timeline(), uncompared), false);
            } else if (first && offset < FIRST_RECORDS_BYTES) {
                // With this position, the list of commits reports that an earlier segment is
                // missing.
                Lsn earlier = Lsn.of(segment.start().value() - segment.size());
                return new DetectedFork(new Fork(wal.timeline(), earlier), true);
            } else {
                Lsn record = segment.start().plus(recordBefore(offset, pageSize));
                return new DetectedFork(new Fork(wal.timeline(), record), true);
            }
            first = false;
        }
        return own.isAfter(sourceEnd) && source.checks().refusal(address).isEmpty()
                ? new DetectedFork(new Fork(wal.timeline(), sourceEnd), true)
                : null;
    }

    /// Whether the offset is in the padding after a segment switch. A standby may never receive the
    /// padding, and keeps the bytes of a recycled file there.
    private static boolean isPadding(WalEnd local, WalSegment segment, long offset)
            throws IOException {
        Lsn padding = local.paddingOf(segment.start());
        return padding != null && !segment.start().plus(offset).isBefore(padding);
    }

    /// Returns an offset after the start of the last common record, and not after that of the next.
    /// Different records have different checksums, so the first difference is in a record's header.
    private static long recordBefore(long difference, int pageSize) {
        long back = RECORD_HEADER_BYTES - 1;
        boolean split = difference % pageSize - back < PAGE_HEADER_BYTES;
        return Math.max(0, difference - back - (split ? PAGE_HEADER_BYTES : 0));
    }

    /// Returns an offset in the segment, [#EQUAL] or [#REMOVED].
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
            return comparison.first;
        } catch (SQLException e) {
            if (WalStream.isSegmentRemoved(e)) {
                return REMOVED;
            }
            throw e;
        }
    }

    private static final class Comparison implements WalStream.Sink<IOException> {
        private final InputStream own;
        private long compared;
        private long first = EQUAL;

        Comparison(InputStream own) {
            this.own = own;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (first == EQUAL) {
                byte[] ours = own.readNBytes(length);
                int at = Arrays.mismatch(ours, 0, ours.length, bytes, offset, offset + length);
                first = at < 0 ? EQUAL : compared + at;
                compared += length;
            }
        }
    }
}
