package io.tamada.simulator.world;

/// A condition that impairs a running server.
public enum Obstruction {
    LOGIN_REFUSED,
    NO_FREE_CONNECTION,
    /// Cleared when the postmaster exits.
    POSTMASTER_HANGS,
    SHUTDOWN_BLOCKED,
    PROMOTION_HANGS
}
