package io.tamada.tools;

import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Prints titles and progress messages. On a terminal it also shows the elapsed time of a wait.
public final class Screen {

    private static final Duration LOOK_EVERY = Duration.ofMillis(25);

    private final TimeSource time;
    private final boolean live = System.console() != null && System.console().isTerminal();

    public Screen(TimeSource time) {
        this.time = time;
    }

    public void title(String text) {
        System.out.println();
        System.out.println("== " + text);
    }

    public void say(String text) {
        System.out.println("   " + text);
    }

    /// Waits until a condition holds, and prints how long that took.
    ///
    /// @throws StepFailed on timeout or interruption
    public Duration await(String what, Duration atMost, BooleanSupplier condition) {
        long start = time.nanos();
        while (!condition.getAsBoolean()) {
            Duration waited = Duration.ofNanos(time.nanos() - start);
            if (waited.compareTo(atMost) > 0) {
                clear();
                throw new StepFailed("timed out after " + atMost.toSeconds() + " s: " + what);
            }
            if (live) {
                System.out.printf("\r   %s … %s ", what, seconds(waited));
                System.out.flush();
            }
            LockSupport.parkNanos(LOOK_EVERY.toNanos());
            if (Thread.currentThread().isInterrupted()) {
                throw new StepFailed("interrupted");
            }
        }
        clear();
        Duration took = Duration.ofNanos(time.nanos() - start);
        say(what + ": " + seconds(took));
        return took;
    }

    private void clear() {
        if (live) {
            System.out.print("\r\u001b[K");
        }
    }

    public static String seconds(Duration duration) {
        return "%.1f s".formatted(duration.toMillis() / 1000.0);
    }
}
