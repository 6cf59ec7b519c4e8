package io.tamada.testkit.internal;

import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Blocks the caller of a simulated component. All simulated components wait through this
/// interface.
///
/// A simulation switches to another thread. A test with [ManualTime] advances the clock, or waits
/// for another thread to do so.
@FunctionalInterface
public interface Waiter {

    /// Blocks the calling thread until the condition holds or the monotonic clock reaches
    /// `untilNanos`.
    ///
    /// The condition must be cheap and free of side effects. It may be evaluated on any thread and
    /// any number of times, and may depend on the clock and on other threads.
    ///
    /// @return whether the condition holds
    /// @throws InterruptedException if the calling thread is interrupted before or during the wait
    boolean await(BooleanSupplier condition, long untilNanos) throws InterruptedException;

    /// Blocks the calling thread until the monotonic clock reaches `untilNanos`.
    default void pause(long untilNanos) throws InterruptedException {
        boolean _ = await(() -> false, untilNanos);
    }

    /// Returns a waiter that polls in real time, for simulated components that run alongside real
    /// ones.
    static Waiter sleeping(TimeSource time) {
        return (condition, until) -> {
            while (!condition.getAsBoolean()) {
                long left = until - time.nanos();
                if (left <= 0) {
                    return false;
                }
                Thread.sleep(Duration.ofNanos(Math.min(left, 2_000_000)));
            }
            return true;
        };
    }
}
