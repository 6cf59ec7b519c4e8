package io.tamada.ha.time;

import java.time.Duration;

/// The time by which a call must return, on the monotonic clock of a [TimeSource].
///
/// @param source the clock
/// @param atNanos the clock reading at which the deadline passes
public record Deadline(TimeSource source, long atNanos) {

    public static Deadline after(TimeSource source, Duration duration) {
        return new Deadline(source, source.nanos() + duration.toNanos());
    }

    /// Returns the remaining time; zero after the deadline.
    public Duration remaining() {
        return Duration.ofNanos(Math.max(0, atNanos - source.nanos()));
    }

    public boolean hasPassed() {
        return atNanos - source.nanos() <= 0;
    }

    /// Returns the earlier of this deadline and `duration` from now.
    public Deadline within(Duration duration) {
        return earlierOf(this, after(source, duration));
    }

    private static Deadline earlierOf(Deadline a, Deadline b) {
        return a.atNanos - b.atNanos <= 0 ? a : b;
    }
}
