package io.tamada.client;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Waits between two polls of a long operation. A test replaces it together with the clock.
@FunctionalInterface
public interface Sleeper {
    /// Waits in real time. An interrupt ends the wait, and the polling.
    Sleeper REAL_TIME =
            (length, woken) -> {
                try {
                    boolean _ = woken.tryAcquire(length.toNanos(), TimeUnit.NANOSECONDS);
                    return true;
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return false;
                }
            };

    /// Waits until `length` has passed or `woken` has a permit.
    ///
    /// @return false if polling must stop
    boolean sleep(Duration length, Semaphore woken);

    /// Waits until `length` has passed.
    ///
    /// @return false if polling must stop
    default boolean sleep(Duration length) {
        return sleep(length, new Semaphore(0));
    }
}
