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
        ByteBuffer wal = ByteBuffer.allocate(length);
        return copy(replication, timeline, start, length, wal::put) ? wal.flip() : null;
    }

    /// Receives consecutive parts of the WAL.
    public interface Sink<E extends Exception> {
        void write(byte[] bytes, int offset, int length) throws E;
    }

    /// The same for any amount. The timeout applies to each message.
    ///
    /// @return false if the server does not have these bytes yet
    public static <E extends Exception> boolean copy(
            Connection replication, Timeline timeline, Lsn start, long length, Sink<E> sink)
            throws SQLException, InterruptedException, E {
        try {
            CopyDual stream =
                    replication
                            .unwrap(PGConnection.class)
                            .getCopyAPI()
                            .copyDual(
                                    "START_REPLICATION PHYSICAL %s TIMELINE %s"
                                            .formatted(start, timeline));
            long left = length;
            long end = System.nanoTime() + ANSWER.toNanos();
            while (left > 0 && System.nanoTime() - end < 0) {
                byte[] message = stream.readFromCopy(false);
                if (message == null) {
                    Thread.sleep(POLL);
                } else if (message[0] == 'w') {
                    int part = (int) Math.min(left, message.length - HEADER_BYTES);
                    sink.write(message, HEADER_BYTES, part);
                    left -= part;
                    end = System.nanoTime() + ANSWER.toNanos();
                }
            }
            return left == 0;
        } finally {
            Sql.abort(replication);
        }
    }
}
