package io.tamada.ha.model;

import java.time.Duration;

/// The storage of the local data is full, faulty or unresponsive, or the data directory is no
/// longer that of the server.
///
/// @param problem a message for operators that states the fault and the action to take
/// @param answers false if writes do not return at all, which may be a temporary stall
/// @param elapsed the time since the fault was first detected
/// @param detached whether the data directory or its PID file no longer belongs to the server. If
///   that server is still running, it is [LocalPostgres.Unresponsive]: it may be serving clients,
///   and can only be stopped.
public record StorageFault(String problem, boolean answers, Duration elapsed, boolean detached) {

    /// Creates the fault of a disk that still holds the server's data directory.
    public StorageFault(String problem, boolean answers, Duration elapsed) {
        this(problem, answers, elapsed, false);
    }

    /// Whether to act on the fault: immediately for a write error, and after `timeout` for a stall.
    public boolean isCertain(Duration timeout) {
        return answers || elapsed.compareTo(timeout) >= 0;
    }
}
