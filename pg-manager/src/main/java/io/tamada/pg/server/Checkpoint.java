package io.tamada.pg.server;

import io.tamada.ha.port.PlatformThreads;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/// Runs a `CHECKPOINT` statement. It may take hours, so it uses its own session.
public final class Checkpoint {

    private static final System.Logger LOG = System.getLogger(Checkpoint.class.getName());
    private static final Duration TIMEOUT_MAX = Duration.ofHours(6);
    private static final Duration POLL = Duration.ofMillis(200);

    private Checkpoint() {}

    /// Runs a checkpoint and waits for it. Cancels the statement on the server if the wait ends
    /// early.
    ///
    /// @param atMost the timeout; null for the maximum
    /// @param giveUp polled several times per second; true ends the wait
    /// @return false if the checkpoint failed or the wait ended early
    public static boolean run(Sql.Target target, @Nullable Duration atMost, BooleanSupplier giveUp)
            throws InterruptedException {
        return run(target, "CHECKPOINT", atMost, giveUp);
    }

    /// Like [#run], and also writes unlogged tables where the server can, as a shutdown must.
    public static boolean beforeShutdown(
            Sql.Target target, PgVersion version, @Nullable Duration atMost, BooleanSupplier giveUp)
            throws InterruptedException {
        return run(
                target,
                version.atLeast(190_000) ? "CHECKPOINT (FLUSH_UNLOGGED)" : "CHECKPOINT",
                atMost,
                giveUp);
    }

    private static boolean run(
            Sql.Target target, String statement, @Nullable Duration atMost, BooleanSupplier giveUp)
            throws InterruptedException {
        Duration limit = Objects.requireNonNullElse(atMost, TIMEOUT_MAX);
        long end = System.nanoTime() + limit.toNanos();
        Connection connection;
        try {
            connection = Sql.open(target.withTimeout(limit.plusSeconds(1)));
        } catch (SQLException e) {
            return failed(e);
        }
        // Use a separate thread, because a driver call cannot be interrupted.
        AtomicBoolean done = new AtomicBoolean();
        Thread worker =
                PlatformThreads.start("checkpoint", () -> done.set(execute(connection, statement)));
        try {
            while (!worker.join(POLL)) {
                if (System.nanoTime() - end >= 0 || giveUp.getAsBoolean()) {
                    return false;
                }
            }
            return done.get();
        } finally {
            if (worker.isAlive()) {
                PlatformThreads.start("checkpoint-cancel", () -> cancel(connection));
            }
        }
    }

    private static boolean execute(Connection connection, String statement) {
        try {
            Sql.execute(connection, statement);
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
            // The statement has already ended.
        }
        Sql.abort(connection);
    }
}
