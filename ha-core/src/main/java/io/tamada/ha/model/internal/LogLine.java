package io.tamada.ha.model.internal;

/// Marks a log record that the agent may omit. The marker is passed as the last parameter of the
/// record, and is not printed.
public enum LogLine {
    /// Names the leader, before the line of a decision.
    LOCK_OWNER,
    /// Says that a leader or a standby has nothing to do.
    HEARTBEAT
}
