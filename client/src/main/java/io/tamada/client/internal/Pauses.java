package io.tamada.client.internal;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Waits between two polls.
@FunctionalInterface
public interface Pauses {

    /// @param woken a permit ends the wait early
    /// @return false if polling must stop
    boolean pause(Duration length, Semaphore woken);

    default boolean pause(Duration length) {
        return pause(length, new Semaphore(0));
    }

    /// Waits in real time; an interrupt ends it.
    static boolean inRealTime(Duration length, Semaphore woken) {
        try {
            boolean _ = woken.tryAcquire(length.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
