package io.tamada.pg.rewind;

import io.tamada.ha.model.Finding;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Opens the replication connection to a primary for a divergence check. The HA cycle cannot wait
/// as long as `pg_rewind` does, so a slow login continues in the background, and the next check
/// uses it.
final class ComparisonLogin {
    private static final Duration WAIT_PER_HOST = Duration.ofSeconds(3);

    /// A session that no comparison has taken by then is closed, because it occupies a WAL sender.
    private static final Duration UNUSED_MAX = Duration.ofMinutes(1);

    /// @param owned is completed when a comparison takes the result, or when it is too late for
    ///   that; whoever completes it closes the session
    private record Attempt(
            ServerAddress address,
            CompletableFuture<RemoteSession> session,
            CompletableFuture<Boolean> owned) {}

    /// The login has succeeded, but the server is a standby.
    static final class NotPrimaryException extends SQLException {
        private static final long serialVersionUID = 1;

        NotPrimaryException(String reason) {
            super(reason);
        }
    }

    private final RewindSource source;
    private @Nullable Attempt pending;

    ComparisonLogin(RewindSource source) {
        this.source = source;
    }

    /// Returns a session, which the caller closes.
    ///
    /// @throws SQLException also if the login has not finished yet
    synchronized RemoteSession open(ServerAddress address)
            throws SQLException, InterruptedException {
        Attempt attempt = pending;
        if (attempt == null || attempt.owned().isDone() || !attempt.address().equals(address)) {
            attempt = begin(address);
            pending = attempt;
        }
        try {
            Duration wait = WAIT_PER_HOST.multipliedBy(address.hosts().size());
            RemoteSession session = attempt.session().get(wait.toNanos(), TimeUnit.NANOSECONDS);
            return attempt.owned().complete(true) ? session : open(address);
        } catch (TimeoutException _) {
            throw new SQLException("the login has not finished yet", "08001");
        } catch (ExecutionException e) {
            attempt.owned().complete(true);
            if (e.getCause() instanceof SQLException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    private Attempt begin(ServerAddress address) {
        Attempt attempt =
                new Attempt(address, new CompletableFuture<>(), new CompletableFuture<>());
        PlatformThreads.start("comparison-login", () -> run(attempt));
        return attempt;
    }

    private void run(Attempt attempt) {
        RemoteSession session = null;
        try {
            session = logIn(attempt.address());
            attempt.session().complete(session);
        } catch (SQLException | RuntimeException | Error e) {
            attempt.session().completeExceptionally(e);
        }
        try {
            var _ = attempt.owned().get(UNUSED_MAX.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException _) {
            if (attempt.owned().complete(false) && session != null) {
                session.close();
            }
        }
    }

    private RemoteSession logIn(ServerAddress given) throws SQLException {
        ServerAddress address = source.checks().primaryOf(given);
        RemoteSession session = source.asReplication(address);
        try {
            Optional<Finding> refusal = source.checks().refusalForRepair(address, session);
            if (refusal.isPresent()) {
                throw new NotPrimaryException(refusal.get().text());
            }
            return session;
        } catch (SQLException | RuntimeException e) {
            session.close();
            throw e;
        }
    }
}
