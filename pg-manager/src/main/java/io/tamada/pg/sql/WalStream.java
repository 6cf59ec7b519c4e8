package io.tamada.pg.sql;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;

/// Reads WAL from another server as a standby does.
public final class WalStream {

    /// The type, two positions and a time precede the WAL in a message.
    private static final int HEADER_BYTES = 25;

    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration ANSWER = Duration.ofSeconds(3);

    private WalStream() {}

    /// Whether the error means that the server has removed the segment.
    public static boolean isGone(SQLException e) {
        return "58P01".equals(e.getSQLState());
    }

    /// Reads the first bytes from a position. Aborts the connection afterwards, because the stream
    /// never ends.
    ///
    /// @return null if the server does not have these bytes yet
    public static @Nullable ByteBuffer read(
            Connection replication, Timeline timeline, Lsn start, int length)
            throws SQLException, InterruptedException {
        try {
            CopyDual stream =
                    replication
                            .unwrap(PGConnection.class)
                            .getCopyAPI()
                            .copyDual(
                                    "START_REPLICATION PHYSICAL %s TIMELINE %s"
                                            .formatted(start, timeline));
            ByteBuffer wal = ByteBuffer.allocate(length);
            long end = System.nanoTime() + ANSWER.toNanos();
            while (wal.hasRemaining() && System.nanoTime() - end < 0) {
                byte[] message = stream.readFromCopy(false);
                if (message == null) {
                    Thread.sleep(POLL);
                } else if (message[0] == 'w') {
                    wal.put(
                            message,
                            HEADER_BYTES,
                            Math.min(wal.remaining(), message.length - HEADER_BYTES));
                }
            }
            return wal.hasRemaining() ? null : wal.flip();
        } finally {
            Sql.abort(replication);
        }
    }
}
