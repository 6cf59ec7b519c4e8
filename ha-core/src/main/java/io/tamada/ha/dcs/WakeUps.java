package io.tamada.ha.dcs;

/// Receives hints that the DCS may have changed.
///
/// Runs on the backend's threads, so it must return immediately and must not throw. A hint carries
/// no state and may be spurious, duplicated, delayed or lost.
@FunctionalInterface
public interface WakeUps {

    enum Hint {
        LEADER,
        CONFIG,
        FAILOVER,
        SYNC,
        MEMBERS,
        STATUS,
        /// The connection to the DCS was lost or restored.
        CONNECTION,
        OTHER
    }

    void wake(Hint hint);
}
