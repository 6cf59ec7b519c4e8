package io.tamada.tools.chaos;

import io.tamada.testkit.internal.Eventually;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/// Waits whose timeout is a result and not an error.
@NullMarked
public final class Wait {

    private Wait() {}

    /// Whether the condition came true in time. An exception counts as not yet.
    public static boolean until(Duration timeout, Eventually.Condition condition) {
        try {
            Eventually.await("the condition holds", timeout, condition);
            return true;
        } catch (AssertionError e) {
            return false;
        }
    }

    public static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    /// Formats a clock reading for comparison with the logs.
    public static String timeOfDay(long nanos) {
        return "%1$tT.%1$tL".formatted(System.currentTimeMillis() - since(nanos).toMillis());
    }
}
