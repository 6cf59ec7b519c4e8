package io.tamada.ha.port;

/// The result of a [PostgresOrder].
public sealed interface OrderResult {

    record Done() implements OrderResult {}

    /// The change requires a restart.
    record NeedsRestart(String why) implements OrderResult {}

    record Failed(String problem) implements OrderResult {}

    OrderResult DONE = new Done();
}
