package io.tamada.pg.sql;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.os.Wait;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;

/// Reads WAL from another server as a standby does.
public final class WalStream {

    /// The type, two positions and a time precede the WAL in a message.
    private static final int HEADER_BYTES = 25;

    private static final Duration POLL = Duration.ofMillis(10);
    private static final Duration MESSAGE_TIMEOUT = Duration.ofSeconds(3);

    private WalStream() {}

    /// Whether the error means that the server has removed the segment.
    public static boolean isSegmentRemoved(SQLException e) {
        return "58P01".equals(e.getSQLState());
    }

    /// Receives consecutive parts of the WAL.
    public interface Sink<E extends Exception> {
        void write(byte[] bytes, int offset, int length) throws E;
    }

    /// Reads from a position, and then aborts the connection, because the stream never ends. The
    /// timeout applies to each message.
    ///
    /// @return false if the server does not have these bytes yet
    static <E extends Exception> boolean copy(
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
            long end = System.nanoTime() + MESSAGE_TIMEOUT.toNanos();
            while (left > 0 && System.nanoTime() - end < 0) {
                byte[] message = stream.readFromCopy(false);
                if (message == null) {
                    Wait.pause(POLL);
                } else if (message[0] == 'w') {
                    int part = (int) Math.min(left, message.length - HEADER_BYTES);
                    sink.write(message, HEADER_BYTES, part);
                    left -= part;
                    end = System.nanoTime() + MESSAGE_TIMEOUT.toNanos();
                }
            }
            return left == 0;
        } finally {
            Sql.abort(replication);
        }
    }
}
