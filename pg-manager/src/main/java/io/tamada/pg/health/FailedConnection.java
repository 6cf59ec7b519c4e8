package io.tamada.pg.health;

import io.tamada.ha.model.ServerHealth.Cause;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The evidence from a failed connection attempt to a running server, and the cause that follows
/// from it. A failure is attributed to the server only on positive evidence.
///
/// @param stopped whether the postmaster has been stopped by a signal
/// @param since what happened since the previous failed attempt; null if this is the first
public record FailedConnection(
        ConnectError error, boolean stopped, @Nullable SincePreviousAttempt since) {

    /// How the attempt ended.
    public enum ConnectError {
        STARTING,
        NO_FREE_CONNECTION,
        /// The server lacks memory or processes.
        NO_RESOURCES,
        /// A system, configuration file or internal error, which affects every login.
        BROKEN,
        /// The attempt timed out, was refused by the kernel, or was closed without a response.
        UNANSWERED,
        /// Any other error of the server or the driver.
        REJECTED;

        /// Classifies a response of the server.
        public static ConnectError of(String sqlState) {
            if (sqlState.equals("57P03")) {
                return STARTING;
            }
            if (sqlState.startsWith("57")) {
                // A timeout or a signal has ended the login.
                return UNANSWERED;
            }
            if (sqlState.startsWith("53")) {
                return sqlState.equals("53300") ? NO_FREE_CONNECTION : NO_RESOURCES;
            }
            return Stream.of("58", "F0", "XX").anyMatch(sqlState::startsWith) ? BROKEN : REJECTED;
        }
    }

    /// What happened since the previous failed attempt.
    ///
    /// @param alive whether the postmaster has run or is runnable
    /// @param worked whether the server's processes have used the CPU or the disk
    /// @param othersConnect whether a new session has appeared
    /// @param authenticating whether a backend is waiting in authentication, or for a lock during
    ///   its login
    public record SincePreviousAttempt(
            boolean alive, boolean worked, boolean othersConnect, boolean authenticating) {}

    /// Whether the cause depends on an attempt over TCP.
    public boolean needsTcpAttempt() {
        return cause(true) != cause(false);
    }

    /// Returns the cause of the failure.
    ///
    /// @param answersOverTcp whether the server responds over TCP, as it does after its socket file
    ///   was deleted
    /// @return null if another attempt is needed to decide
    public @Nullable Cause cause(boolean answersOverTcp) {
        return switch (error) {
            case STARTING -> null;
            case NO_FREE_CONNECTION -> Cause.NO_FREE_CONNECTION;
            case NO_RESOURCES -> Cause.OVERLOADED;
            case REJECTED -> Cause.LOGIN_REFUSED;
            case BROKEN, UNANSWERED ->
                    stopped
                            ? Cause.NOT_ACCEPTING
                            : since == null ? null : causeOfRepeatedFailure(since, answersOverTcp);
        };
    }

    private Cause causeOfRepeatedFailure(SincePreviousAttempt since, boolean answersOverTcp) {
        if (error == ConnectError.BROKEN) {
            return since.othersConnect ? Cause.MONITORING_FAILS : Cause.NOT_ACCEPTING;
        }
        if (since.alive && since.worked) {
            return Cause.OVERLOADED;
        }
        if (since.othersConnect || answersOverTcp) {
            return Cause.MONITORING_FAILS;
        }
        // An unanswered login is not a refusal: the host or an authentication server may be slow,
        // or a catalog of this one database may be locked.
        return since.alive && since.authenticating ? Cause.MONITORING_FAILS : Cause.NOT_ACCEPTING;
    }
}
