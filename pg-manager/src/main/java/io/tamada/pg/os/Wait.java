package io.tamada.pg.os;

import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;

/// Waits for something that announces itself by no event.
public final class Wait {
    private static final TimeSource TIME = new SystemTime();

    /// @param <E> how the check can fail
    @FunctionalInterface
    public interface Condition<E extends Exception> {
        boolean holds() throws E, InterruptedException;
    }

    private Wait() {}

    /// Checks a condition at once, and then at intervals. The last check follows the deadline.
    ///
    /// @return whether it holds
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

    /// The same with a timeout.
    public static <E extends Exception> boolean until(
            Duration atMost, Duration interval, Condition<E> condition)
            throws E, InterruptedException {
        return until(Deadline.after(TIME, atMost), interval, condition);
    }

    /// Lets time pass between two attempts, or two steps of a loop that has its own end.
    public static void pause(Duration duration) throws InterruptedException {
        Thread.sleep(duration);
    }
}
