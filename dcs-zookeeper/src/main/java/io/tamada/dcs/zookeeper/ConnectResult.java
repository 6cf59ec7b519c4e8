package io.tamada.dcs.zookeeper;

/// The result of connecting to a session.
sealed interface ConnectResult {

    record Connected(SessionConnection connection) implements ConnectResult {}

    /// A server reported that the session has expired.
    record Expired() implements ConnectResult {}

    record Failed(String problem) implements ConnectResult {}
}
