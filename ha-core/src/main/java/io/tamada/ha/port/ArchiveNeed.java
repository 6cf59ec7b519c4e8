package io.tamada.ha.port;

/// What a WAL archive may hold that a standby lacks, and so how long its promotion waits for an
/// archive that does not answer.
public enum ArchiveNeed {
    /// No acknowledged commit: the standby has them all.
    NONE,

    /// Only the latest commits, whose loss `maximum_lag_on_failover` accepts.
    LATEST_COMMITS,

    /// Any amount of WAL.
    UNKNOWN
}
