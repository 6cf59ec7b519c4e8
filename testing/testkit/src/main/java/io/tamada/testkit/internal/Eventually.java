package io.tamada.testkit.internal;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// Waits in real time for a condition. Tests with real processes use no other way to wait.
///
/// All timeouts are multiplied by the system property `tamada.test.patience` (default 1), for slow
/// hosts. A timeout only determines when to give up, so a generous one costs nothing.
public final class Eventually {

    /// The default timeout of [#await].
    public static final Duration LIMIT = Duration.ofSeconds(60);

    private static final double PATIENCE =
            Double.parseDouble(System.getProperty("tamada.test.patience", "1"));

    /// The longest polling interval of [#holdsFor]; short, so that a brief violation is not missed.
    private static final long STEP_MAX_MILLIS = 50;

    /// The longest polling interval of a wait. Polling takes CPU time from the awaited work.
    private static final long LATE_STEP_MAX_MILLIS = 200;

    private Eventually() {}

    /// A condition to wait for. An exception is treated as not yet true.
    @FunctionalInterface
    public interface Condition {
        boolean holds() throws Exception;
    }

    /// Multiplies a duration by the timeout factor of this run.
    public static Duration scaled(Duration duration) {
        return Duration.ofNanos((long) (duration.toNanos() * PATIENCE));
    }

    /// Waits until the condition holds.
    ///
    /// @param what completes the sentence "timed out waiting until …"
    /// @throws AssertionError on timeout, with the condition's last exception as its cause
    public static void await(String what, Condition condition) {
        await(what, LIMIT, condition);
    }

    /// Like [#await(String,Condition)], with a custom timeout.
    public static void await(String what, Duration limit, Condition condition) {
        Object _ = value(what, limit, () -> condition.holds() ? Boolean.TRUE : null);
    }

    /// Checks repeatedly that a condition holds for the given time.
    ///
    /// @param what completes the sentence "no longer true: …"
    /// @throws AssertionError as soon as the condition is false
    public static void holdsFor(String what, Duration time, Condition condition) {
        long until = System.nanoTime() + time.toNanos();
        boolean held =
                value(
                        time + " have passed while " + what,
                        time.plus(LIMIT),
                        STEP_MAX_MILLIS,
                        () ->
                                !condition.holds()
                                        ? Boolean.FALSE
                                        : System.nanoTime() - until > 0 ? Boolean.TRUE : null);
        if (!held) {
            throw new AssertionError("no longer true: " + what);
        }
    }

    /// Waits for a non-null value and returns it. The last attempt starts after the timeout, so a
    /// stalled host does not cause a failure.
    public static <T> T value(String what, Duration limit, Callable<@Nullable T> source) {
        return value(what, limit, LATE_STEP_MAX_MILLIS, source);
    }

    private static <T> T value(
            String what, Duration limit, long stepMaxMillis, Callable<@Nullable T> source) {
        long begun = System.nanoTime();
        long until = begun + scaled(limit).toNanos();
        Throwable problem = null;
        while (true) {
            boolean isLast = System.nanoTime() - until > 0;
            try {
                T value = source.call();
                if (value != null) {
                    return value;
                }
                problem = null;
            } catch (Exception | AssertionError e) {
                problem = e;
            }
            if (isLast) {
                throw new AssertionError("timed out waiting until " + what, problem);
            }
            try {
                // The polling interval grows with the time waited.
                long waited = (System.nanoTime() - begun) / 1_000_000;
                Thread.sleep(Math.clamp(waited / 4, 1, stepMaxMillis));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted while waiting until " + what, e);
            }
        }
    }
}
