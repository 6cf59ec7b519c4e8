package io.tamada.testkit.internal;

import io.tamada.ha.dcs.WakeUps;
import java.time.Duration;

/// The network between one client and the [InMemoryStore], which determines the outcome of each
/// call.
///
/// It is consulted once per call, on the calling thread, before the call is sent.
@FunctionalInterface
public interface StoreNetwork {

    /// The type of a call.
    enum Call {
        RANGE,
        PUT,
        REMOVE,
        OPEN_SESSION,
        RENEW_SESSION
    }

    /// The outcome of a call on the network.
    sealed interface Fate {

        /// The call is delivered with a delay in each direction. A request that arrives after the
        /// caller's deadline is still executed, and its outcome is unknown to the caller.
        record Delivered(Duration there, Duration back) implements Fate {}

        /// The request is lost. The caller waits until its deadline.
        record RequestLost() implements Fate {}

        /// The request is executed, but the response is lost. The caller waits until its deadline.
        record ReplyLost(Duration there) implements Fate {}
    }

    /// Delivery without delay in either direction.
    Fate AT_ONCE = new Fate.Delivered(Duration.ZERO, Duration.ZERO);

    Fate fate(Call call);

    /// Whether a hint about a change reaches the client.
    default boolean delivers(WakeUps.Hint hint) {
        return true;
    }

    /// A network without loss or delay.
    StoreNetwork PERFECT = _ -> AT_ONCE;
}
