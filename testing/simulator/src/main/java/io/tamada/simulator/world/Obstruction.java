package io.tamada.simulator.world;

/// A condition that impairs a running server.
public enum Obstruction {
    LOGIN_REFUSED,
    NO_FREE_CONNECTION,
    /// The agent's connections time out, while the server works.
    OVERLOADED,
    /// The Unix-domain socket is gone, while TCP clients connect.
    SOCKET_DELETED,
    /// Cleared when the postmaster exits.
    POSTMASTER_HANGS,
    SHUTDOWN_BLOCKED,
    PROMOTION_HANGS
}
