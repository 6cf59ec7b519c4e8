package io.tamada.pg.server;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.health.WalStream;
import io.tamada.pg.storage.DataDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What a server wrote first on its timeline.
///
/// Two standbys with equal positions may both be promoted, one after the other. Their timelines
/// have the same number and began at the same position, so that neither PostgreSQL nor its history
/// files tell them apart. But each begins with a record that holds the moment of the promotion.
public record BranchStart(Timeline timeline, Lsn fork, Lsn end) {

    /// More than the first record takes.
    private static final int ENOUGH = 512;

    /// Whether the local log goes on after the fork in another way than the source's; false where
    /// it can't be told: nothing is written yet, or the files are gone.
    ///
    /// @param replication a connection to the source, which is of no use afterwards
    public boolean differs(DataDirectory data, long segmentSize, Connection replication)
            throws SQLException, InterruptedException {
        long offset = fork.value() % segmentSize;
        int length = (int) Math.min(Math.min(ENOUGH, end.minus(fork)), segmentSize - offset);
        ByteBuffer ours =
                length <= 0
                        ? null
                        : read(data.walDirectory().resolve(fileName(segmentSize)), offset, length);
        if (ours == null) {
            return false;
        }
        try {
            ByteBuffer theirs = WalStream.read(replication, timeline, fork, length);
            if (theirs == null) {
                throw new SQLTimeoutException(
                        "the start of timeline " + timeline + " did not arrive in time");
            }
            return !theirs.equals(ours);
        } catch (SQLException e) {
            if (WalStream.isGone(e)) {
                return false;
            }
            throw e;
        }
    }

    /// The name of the file of the log that holds the fork.
    public String fileName(long segmentSize) {
        long number = fork.value() / segmentSize;
        long perPart = 0x1_0000_0000L / segmentSize;
        return String.format(
                Locale.ROOT, "%08X%08X%08X", timeline.value(), number / perPart, number % perPart);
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
