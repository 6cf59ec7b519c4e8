package io.tamada.simulator.world;

/// What stands in the way of a server that runs.
public enum Obstruction {
    LOGIN_REFUSED,
    NO_FREE_CONNECTION,
    /// Ends with the postmaster.
    POSTMASTER_HANGS,
    SHUTDOWN_BLOCKED,
    PROMOTION_HANGS
}
