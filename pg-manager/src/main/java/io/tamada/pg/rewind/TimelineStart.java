package io.tamada.pg.rewind;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.WalStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import org.jspecify.annotations.Nullable;

/// The first WAL that a server wrote on its timeline.
///
/// Two standbys at the same position can be promoted one after the other. Their timelines then have
/// the same number and start position, so neither PostgreSQL nor the history files distinguish
/// them. But each starts with a record that contains the timestamp of the promotion.
record TimelineStart(Timeline timeline, Lsn fork, Lsn end) {

    /// How many bytes are compared. This is more than the size of the first record.
    private static final int COMPARED_BYTES = 512;

    /// Whether the local WAL differs from the source's after the timeline switch. Returns false if
    /// nothing is written yet or the segments have been removed.
    ///
    /// @param replication a connection to the source; unusable afterwards
    boolean differs(DataDirectory data, long segmentSize, RemoteSession replication)
            throws SQLException, InterruptedException {
        long offset = fork.value() % segmentSize;
        int length =
                (int) Math.min(Math.min(COMPARED_BYTES, end.minus(fork)), segmentSize - offset);
        ByteBuffer ours =
                length <= 0
                        ? null
                        : read(data.walDirectory().resolve(fileName(segmentSize)), offset, length);
        if (ours == null) {
            return false;
        }
        try {
            ByteBuffer theirs = ByteBuffer.allocate(length);
            if (!replication.copyWal(timeline, fork, length, segmentSize, theirs::put)) {
                throw new SQLTimeoutException(
                        "timed out reading the start of timeline " + timeline);
            }
            return !theirs.flip().equals(ours);
        } catch (SQLException e) {
            if (WalStream.isSegmentRemoved(e)) {
                return false;
            }
            throw e;
        }
    }

    /// Returns the name of the WAL segment that contains the timeline switch.
    String fileName(long segmentSize) {
        return WalSegment.name(timeline, fork, segmentSize);
    }

    private static @Nullable ByteBuffer read(Path file, long offset, int length) {
        byte[] bytes = new byte[length];
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "r")) {
            open.seek(offset);
            open.readFully(bytes);
            return ByteBuffer.wrap(bytes);
        } catch (IOException e) {
            return null;
        }
    }
}
