package io.tamada.pg.os;

import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;

/// Polls for conditions that have no event to wait for.
public final class Wait {
    private static final TimeSource TIME = new SystemTime();

    /// @param <E> the exception that the check can throw
    @FunctionalInterface
    public interface Condition<E extends Exception> {
        boolean holds() throws E, InterruptedException;
    }

    private Wait() {}

    /// Checks a condition at once, and then at intervals. The last check is made after the
    /// deadline.
    ///
    /// @return whether the condition holds
    public static <E extends Exception> boolean until(
            Deadline by, Duration interval, Condition<E> condition) throws E, InterruptedException {
        while (!condition.holds()) {
            if (by.hasPassed()) {
                return false;
            }
            pause(interval);
        }
        return true;
    }

    /// Checks a condition at intervals, until it holds or the timeout expires.
    public static <E extends Exception> boolean until(
            Duration atMost, Duration interval, Condition<E> condition)
            throws E, InterruptedException {
        return until(Deadline.after(TIME, atMost), interval, condition);
    }

    /// Sleeps between two attempts, or between two steps of a loop that has its own exit condition.
    public static void pause(Duration duration) throws InterruptedException {
        Thread.sleep(duration);
    }
}
