package io.tamada.pg.sql;

import io.tamada.ha.port.PlatformThreads;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.GT;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLState;

/// Keeps logins that have timed out from piling up.
///
/// A backend that waits for a lock during its startup has no timeout and does not notice a closed
/// socket, but it occupies a connection slot. A login that has timed out is therefore kept open
/// until the server responds. The next login with the same address, database, user and replication
/// mode waits for it.
final class PendingLogins {
    /// How long a login to another host is kept open. A limit is needed, because a failed host
    /// never responds. It doubles with each further timeout for the same server.
    private static final Duration REMOTE_WAIT = Duration.ofMinutes(1);

    private static final int DOUBLINGS_MAX = 10;

    interface Login {
        /// @param atMost how long to wait for the server; zero for as long as it keeps the
        ///   connection
        Connection open(Duration atMost) throws SQLException;
    }

    private record Kind(
            ServerAddress address,
            String database,
            @Nullable String user,
            Sql.Replication replication) {}

    /// For each server, database and user, the logins that have timed out since the last one that
    /// succeeded.
    private final Map<Kind, List<CompletableFuture<Connection>>> overdue = new HashMap<>();

    /// @param toleratedPending how many earlier logins of the same kind may still be open without
    ///   delaying this one
    Connection open(Sql.Target target, Duration timeout, int toleratedPending, Login login)
            throws SQLException {
        Kind kind =
                new Kind(
                        target.address(),
                        target.database(),
                        target.role().username(),
                        target.replication());
        long end = System.nanoTime() + timeout.toNanos();
        List<CompletableFuture<Connection>> earlier = overdue(kind);
        CompletableFuture<Connection> attempt = null;
        try {
            var open =
                    earlier.stream()
                            .filter(other -> !other.isDone())
                            .toArray(CompletableFuture<?>[]::new);
            if (open.length > toleratedPending) {
                CompletableFuture.anyOf(open)
                        .handle((_, _) -> true)
                        .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            }
            attempt =
                    begin(
                            kind,
                            login,
                            target.isLocal()
                                    ? Duration.ZERO
                                    : REMOTE_WAIT.multipliedBy(
                                            1L << Math.min(earlier.size(), DOUBLINGS_MAX)));
            return attempt.get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException _) {
            abandon(kind, attempt);
            throw new PSQLException(
                    GT.tr("Connection attempt timed out."), PSQLState.CONNECTION_UNABLE_TO_CONNECT);
        } catch (InterruptedException e) {
            abandon(kind, attempt);
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SQLException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    private CompletableFuture<Connection> begin(Kind kind, Login login, Duration atMost) {
        CompletableFuture<Connection> attempt = new CompletableFuture<>();
        long begun = System.nanoTime();
        PlatformThreads.start(
                "login",
                () -> {
                    try {
                        Connection connection = login.open(atMost);
                        succeeded(kind);
                        attempt.complete(connection);
                    } catch (SQLException e) {
                        attempt.completeExceptionally(e);
                        if (!Sql.isTimeout(e) || System.nanoTime() - begun < atMost.toNanos()) {
                            forget(kind, attempt);
                        }
                    } catch (RuntimeException | Error e) {
                        attempt.completeExceptionally(e);
                    }
                });
        return attempt;
    }

    private synchronized List<CompletableFuture<Connection>> overdue(Kind kind) {
        return List.copyOf(overdue.getOrDefault(kind, List.of()));
    }

    private synchronized void succeeded(Kind kind) {
        overdue.remove(kind);
    }

    /// Forgets a login that has failed without leaving a backend behind.
    @SuppressWarnings("UndefinedEquals") // identity is meant
    private synchronized void forget(Kind kind, CompletableFuture<Connection> attempt) {
        overdue.computeIfPresent(
                kind, (_, all) -> all.remove(attempt) && all.isEmpty() ? null : all);
    }

    private synchronized void abandon(Kind kind, @Nullable CompletableFuture<Connection> attempt) {
        if (attempt != null) {
            if (!attempt.isDone()) {
                overdue.computeIfAbsent(kind, _ -> new ArrayList<>()).add(attempt);
            }
            var _ = attempt.thenAccept(Sql::closeQuietly);
        }
    }
}
