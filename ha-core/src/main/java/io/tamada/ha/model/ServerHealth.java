package io.tamada.ha.model;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Health details of the local server: whether it accepts new connections, whether long operations
/// make progress, and why a standby receives no WAL.
///
/// @param connections null if new connections succeed or are not checked
/// @param progress the progress of a start, stop, promotion or external command; null if none is
///   measured
/// @param replicationError why a standby cannot stream; null if unknown
/// @param replayDelayed whether a standby is delaying replay as configured, and requests more WAL
///   only afterwards
public record ServerHealth(
        @Nullable ConnectionFailure connections,
        @Nullable Progress progress,
        @Nullable String replicationError,
        boolean replayDelayed) {

    /// Nothing is known.
    public static final ServerHealth UNKNOWN = new ServerHealth(null, null, null, false);

    /// Why the agent cannot connect to or query the server.
    public enum Cause {
        /// The server rejects the agent's login, or the agent cannot use its credentials.
        LOGIN_REFUSED,
        /// All connection slots are in use.
        NO_FREE_CONNECTION,
        /// The server is running but is too busy to respond in time.
        OVERLOADED,
        /// Only the agent's queries or connections fail. There is no evidence that clients are
        /// affected.
        MONITORING_FAILS,
        /// No client can connect, for a reason other than load or authentication.
        NOT_ACCEPTING
    }

    /// A failure to connect.
    ///
    /// @param detail the error from the server or the driver
    /// @param elapsed the time since the first failure with this cause
    public record ConnectionFailure(Cause cause, String detail, Duration elapsed) {}

    /// The progress of a long operation.
    ///
    /// @param subject the process that performs it
    /// @param stalled the time since that process last used the CPU or the disk
    public record Progress(String subject, Duration stalled) {}
}
