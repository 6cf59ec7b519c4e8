package io.tamada.ha.model;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// What is known about the local server besides its state: whether it accepts new connections,
/// whether long work makes progress, and why a standby receives no WAL.
///
/// @param connections null while new connections succeed, or when that is not checked
/// @param progress of a start, stop, promotion or external program; null when none is measured
/// @param replicationError why a standby can't stream; null when that is not known
/// @param replayDelayed a standby holds back WAL that it has, as configured, and asks for more only
///   afterwards
public record ServerHealth(
        @Nullable ConnectionFailure connections,
        @Nullable Progress progress,
        @Nullable String replicationError,
        boolean replayDelayed) {

    /// Nothing is known.
    public static final ServerHealth UNKNOWN = new ServerHealth(null, null, null, false);

    /// Why the agent can't connect or can't query.
    public enum Cause {
        /// The server refuses the agent's login, or the agent can't use its credentials.
        LOGIN_REFUSED,
        /// All connection slots are in use.
        NO_FREE_CONNECTION,
        /// The server works, but is too busy to answer in time.
        OVERLOADED,
        /// Nothing shows that clients are affected: only the agent's own queries or connections
        /// fail.
        MONITORING_FAILS,
        /// No client can connect, for another reason than load or authentication.
        NOT_ACCEPTING
    }

    /// @param detail the error of the server or the driver
    /// @param elapsed since the first failure with this cause
    public record ConnectionFailure(Cause cause, String detail, Duration elapsed) {}

    /// @param subject the process or program that does the work
    /// @param stalled since it last used the processor or the disk
    public record Progress(String subject, Duration stalled) {}
}
