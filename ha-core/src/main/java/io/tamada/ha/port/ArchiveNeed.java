package io.tamada.ha.port;

/// How much WAL a standby may lack that the archive has. This determines how long its promotion
/// waits for an archive that does not respond.
public enum ArchiveNeed {
    /// The standby has all acknowledged commits.
    NONE,

    /// The standby may lack only the latest commits, whose loss `maximum_lag_on_failover` accepts.
    LATEST_COMMITS,

    /// The standby may lack any amount of WAL.
    UNKNOWN
}
