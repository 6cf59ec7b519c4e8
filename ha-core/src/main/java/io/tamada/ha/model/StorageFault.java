package io.tamada.ha.model;

import java.time.Duration;

/// The storage of the local data is full, faulty or unresponsive.
///
/// @param problem a message for operators that states the fault and the action to take
/// @param answers false if writes do not return at all, which may be a temporary stall
/// @param elapsed the time since the fault was first detected
public record StorageFault(String problem, boolean answers, Duration elapsed) {

    /// Whether to act on the fault: immediately for a write error, and after `timeout` for a stall.
    public boolean isCertain(Duration timeout) {
        return answers || elapsed.compareTo(timeout) >= 0;
    }
}
