package io.tamada.ha.model;

import io.tamada.ha.settings.DynamicKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The three base timings of the HA loop.
///
/// @param ttl how long the leader lease lasts without renewal
/// @param loopWait the maximum interval between two HA cycles
/// @param retryTimeout the timeout of one operation on the DCS or PostgreSQL
public record HaTimings(Duration ttl, Duration loopWait, Duration retryTimeout) {

    public static final HaTimings DEFAULT =
            new HaTimings(Duration.ofSeconds(30), Duration.ofSeconds(10), Duration.ofSeconds(10));

    /// The minimum `ttl`, in seconds.
    public static final int TTL_MIN = DynamicKeys.TTL_MIN;

    public HaTimings {
        // `multipliedBy` would initialize BigDecimal, which takes 7 % of a `tamadactl list`.
        if (loopWait.plus(retryTimeout).plus(retryTimeout).compareTo(ttl) > 0) {
            throw new IllegalArgumentException(
                    "timings: loop_wait + 2 * retry_timeout must not exceed ttl, but %s + 2 * %s > %s"
                            .formatted(
                                    loopWait.toSeconds(),
                                    retryTimeout.toSeconds(),
                                    ttl.toSeconds()));
        }
    }

    /// Adjusts the given values to consistent timings, with a message for each change.
    ///
    /// This follows Patroni's timing rule with lower minimums. Patroni raises `ttl` to 20 and
    /// `retry_timeout` to 3. Here `ttl` can be 3, and `retry_timeout` can be 1 if `ttl` is below
    /// 20.
    public static Adjusted adjusted(long ttl, long loopWait, long retryTimeout) {
        List<String> notes = new ArrayList<>();
        long t = raised("ttl", ttl, TTL_MIN, notes);
        long wait = raised("loop_wait", loopWait, 1, notes);
        long retry = raised("retry_timeout", retryTimeout, t < 20 ? 1 : 3, notes);
        if (1 + 2 * retry > t) {
            notes.add(
                    "loop_wait=%s and retry_timeout=%s don't fit into ttl=%s: using 1 and %s"
                            .formatted(wait, retry, t, (t - 1) / 2));
            wait = 1;
            retry = (t - 1) / 2;
        } else if (wait + 2 * retry > t) {
            notes.add(
                    "loop_wait=%s doesn't fit into ttl=%s with retry_timeout=%s: using %s"
                            .formatted(wait, t, retry, t - 2 * retry));
            wait = t - 2 * retry;
        }
        return new Adjusted(
                new HaTimings(
                        Duration.ofSeconds(t), Duration.ofSeconds(wait), Duration.ofSeconds(retry)),
                notes);
    }

    private static long raised(String name, long value, long min, List<String> notes) {
        if (value < min) {
            notes.add(name + "=" + value + " is below the minimum of " + min + ": using " + min);
            return min;
        }
        return value;
    }

    /// Timings after adjustment.
    ///
    /// @param notes a message for each adjusted value
    public record Adjusted(HaTimings timings, List<String> notes) {
        public Adjusted {
            notes = List.copyOf(notes);
        }
    }
}
