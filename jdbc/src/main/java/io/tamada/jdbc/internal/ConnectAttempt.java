package io.tamada.jdbc.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// A login to one server. It runs on its own thread, so the caller can give it up at any moment.
final class ConnectAttempt {

    private final Candidate candidate;
    private final Sockets sockets = new Sockets();
    private final CompletableFuture<Session> result = new CompletableFuture<>();
    private final long begun = System.nanoTime();

    private ConnectAttempt(Candidate candidate) {
        this.candidate = candidate;
    }

    static ConnectAttempt start(
            Candidate candidate,
            ConnectionSettings settings,
            ClusterWatcher watcher,
            Runnable onFinish) {
        ConnectAttempt attempt = new ConnectAttempt(candidate);
        Daemons.start(
                "tamada-jdbc connect " + candidate.address(),
                () -> {
                    try {
                        attempt.result.complete(attempt.logIn(settings, watcher));
                    } catch (SQLException | RuntimeException | LinkageError e) {
                        attempt.result.completeExceptionally(e);
                    }
                    onFinish.run();
                });
        return attempt;
    }

    long begun() {
        return begun;
    }

    boolean isDone() {
        return result.isDone();
    }

    /// Returns the session of a finished attempt, or throws its error.
    Session session() throws SQLException {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof SQLException failure
                    ? failure
                    : new SQLException(
                            "pgjdbc failed: " + e.getCause(),
                            Failures.CANNOT_CONNECT,
                            e.getCause());
        }
    }

    /// Cancels the attempt, and closes its session, even one that is opened later.
    void cancel() {
        CompletableFuture<Void> unused = result.thenAccept(Session::discard);
        if (!result.isDone()) {
            sockets.reset();
        }
    }

    /// Logs in and checks the server's role. pgjdbc's `targetServerType` is not used for that,
    /// because its error cannot be distinguished from that of an invalid setting.
    private Session logIn(ConnectionSettings settings, ClusterWatcher watcher) throws SQLException {
        Properties properties = settings.forDriver();
        // pgjdbc then sends application_name with the login, which saves a round trip.
        properties.putIfAbsent("assumeMinServerVersion", "9.0");
        TrustedHostVerifier.install(
                properties, candidate.address(), watcher.trustedHosts(candidate));
        Connection connection =
                TrackingSocketFactory.connect(
                        settings.serverUrl(candidate.address()), properties, sockets);
        try {
            ServerFacts facts = ServerFacts.read(connection);
            if (facts.standby() != candidate.standby()) {
                throw new SQLException(
                        facts.standby() ? "The server is a standby" : "The server is a primary",
                        Failures.CANNOT_CONNECT_NOW);
            }
            CancelledWaits.revealWarnings(connection, facts.messageLevel());
            return new Session(connection, sockets, watcher.identify(candidate, facts));
        } catch (SQLException | RuntimeException e) {
            connection.close();
            throw e;
        }
    }
}
