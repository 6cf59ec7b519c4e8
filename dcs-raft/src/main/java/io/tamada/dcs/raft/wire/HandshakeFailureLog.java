package io.tamada.dcs.raft.wire;

import io.tamada.io.tls.TlsFailures;
import java.io.EOFException;
import java.time.Duration;
import java.util.Optional;

/// Logs failed handshakes that an operator must fix, at most once a minute. Peers retry many times
/// per second. An unreachable peer is not logged.
final class HandshakeFailureLog {

    private static final System.Logger LOG = System.getLogger(HandshakeFailureLog.class.getName());
    private static final long INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private long loggedNanos = System.nanoTime() - INTERVAL_NANOS;

    /// Why a connection failed.
    static String reason(Exception failure) {
        if (failure instanceof EOFException) {
            return "the peer closed the connection during the handshake";
        }
        return rejection(failure)
                .or(() -> Optional.ofNullable(failure.getMessage()))
                .orElse(failure.getClass().getSimpleName());
    }

    private static Optional<String> rejection(Exception failure) {
        return failure instanceof WrongPasswordException || failure instanceof ForeignGroupException
                ? Optional.ofNullable(failure.getMessage())
                : TlsFailures.describe(failure);
    }

    /// @param context the start of the line
    synchronized void log(String context, Exception failure) {
        long now = System.nanoTime();
        if (now - loggedNanos >= INTERVAL_NANOS && rejection(failure).isPresent()) {
            loggedNanos = now;
            LOG.log(System.Logger.Level.WARNING, context + ": " + reason(failure));
        }
    }
}
