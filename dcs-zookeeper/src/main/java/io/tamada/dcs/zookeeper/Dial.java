package io.tamada.dcs.zookeeper;

/// The result of connecting to a session.
sealed interface Dial {

    record Connected(SessionConnection connection) implements Dial {}

    /// A server reported that the session has expired.
    record Expired() implements Dial {}

    record Failed(String problem) implements Dial {}
}
