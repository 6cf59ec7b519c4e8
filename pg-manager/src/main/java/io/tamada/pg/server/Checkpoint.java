package io.tamada.pg.server;

import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/// A `CHECKPOINT` statement. It may take hours, so it has a session of its own.
public final class Checkpoint {

    private static final System.Logger LOG = System.getLogger(Checkpoint.class.getName());
    private static final Duration TIMEOUT_MAX = Duration.ofHours(6);
    private static final Duration POLL = Duration.ofMillis(200);

    private Checkpoint() {}

    /// Waits for a checkpoint. When the wait ends early, the statement is cancelled on the server.
    ///
    /// @param atMost null for as long as it takes
    /// @param giveUp is asked several times a second
    /// @return false when it failed or was given up
    public static boolean run(Sql.Target target, @Nullable Duration atMost, BooleanSupplier giveUp)
            throws InterruptedException {
        Duration limit = Objects.requireNonNullElse(atMost, TIMEOUT_MAX);
        long end = System.nanoTime() + limit.toNanos();
        Connection connection;
        try {
            connection = Sql.open(target.patient(limit.plusSeconds(1)));
        } catch (SQLException e) {
            return failed(e);
        }
        // A thread of its own, because waiting for the driver can't be interrupted.
        AtomicBoolean done = new AtomicBoolean();
        Thread worker =
                Thread.ofVirtual().name("checkpoint").start(() -> done.set(execute(connection)));
        try {
            while (!worker.join(POLL)) {
                if (System.nanoTime() - end >= 0 || giveUp.getAsBoolean()) {
                    return false;
                }
            }
            return done.get();
        } finally {
            if (worker.isAlive()) {
                Thread.ofVirtual().name("checkpoint-cancel").start(() -> cancel(connection));
            }
        }
    }

    private static boolean execute(Connection connection) {
        try {
            Sql.execute(connection, "CHECKPOINT");
            return true;
        } catch (SQLException e) {
            return failed(e);
        } finally {
            Sql.closeQuietly(connection);
        }
    }

    private static boolean failed(SQLException e) {
        LOG.log(System.Logger.Level.WARNING, "Checkpoint failed: {0}", Sql.problem(e));
        return false;
    }

    /// A backend that waits for the checkpointer does not notice a closed socket.
    private static void cancel(Connection connection) {
        try {
            connection.unwrap(PGConnection.class).cancelQuery();
        } catch (SQLException e) {
            // It has ended meanwhile.
        }
        Sql.abort(connection);
    }
}
