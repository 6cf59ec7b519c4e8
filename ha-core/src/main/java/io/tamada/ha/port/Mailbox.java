package io.tamada.ha.port;

import java.util.Set;

/// Delivers wake-ups to a thread. They carry no state; the thread observes the current state
/// itself.
public interface Mailbox {

    /// Wakes the loop. Never blocks and may be called from any thread. Wake-ups with the same
    /// reason are merged.
    void post(WakeReason reason);

    /// Waits for a wake-up, or until the monotonic clock reaches `untilNanos`.
    ///
    /// @return the reasons; empty on timeout
    Set<WakeReason> await(long untilNanos) throws InterruptedException;

    /// Why the loop is woken. Used for logging and to identify routine cycles.
    enum WakeReason {
        STORE_CHANGED,
        POSTGRES_CHANGED,
        TASK_ENDED,
        REQUEST,
        RELOAD,
        LEASE,
        FAILSAFE,
        SHUTDOWN,
        /// The lease was renewed or a member published its state. A routine cycle is sufficient.
        HEARTBEAT
    }
}
