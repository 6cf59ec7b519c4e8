package io.tamada.pg.task;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides which sessions end while a standby's replay waits at one WAL record.
///
/// The holders of a lock and of an old snapshot can be identified. Nothing shows who pins a buffer,
/// or which transaction had such a snapshot earlier. If replay stays at the record, the oldest
/// transactions of its database therefore end, twice as many each time.
///
/// @param position where replay waits
/// @param sinceNanos when it was first seen there, or sessions were last told to end
/// @param guesses how many transactions end next, if none is identified
public record BlockerPlan(String position, long sinceNanos, long guesses) {

    /// How often to ask for a step.
    public static final Duration INTERVAL = Duration.ofMillis(100);

    /// How long a promotion leaves conflicts to `max_standby_streaming_delay`, which may be
    /// unlimited.
    public static final Duration AT_PROMOTION = Duration.ofSeconds(2);

    /// The startup process looks at least once a second whether a transaction has ended.
    private static final Duration NOTICED = Duration.ofMillis(1200);

    /// @param identified whether a session is known to be in the way, or is still exiting
    /// @param startupSleeps false while the startup process waits for a CPU, and so may not have
    ///   noticed that its way is free
    public record Facts(boolean identified, boolean startupSleeps, long nowNanos) {}

    public sealed interface Step {
        record Wait() implements Step {}

        record EndIdentified() implements Step {}

        record EndOldest(long count) implements Step {}
    }

    /// Returns the plan for the record at which replay waits now.
    public static BlockerPlan at(String position, @Nullable BlockerPlan last, long nowNanos) {
        return last != null && last.position.equals(position)
                ? last
                : new BlockerPlan(position, nowNanos, 1);
    }

    public Step next(Facts facts) {
        if (facts.identified()) {
            return new Step.EndIdentified();
        }
        return facts.startupSleeps() && facts.nowNanos() - sinceNanos >= NOTICED.toNanos()
                ? new Step.EndOldest(guesses)
                : new Step.Wait();
    }

    /// Returns the plan after a step has ended at least one session.
    public BlockerPlan after(Step step, long nowNanos) {
        return new BlockerPlan(
                position,
                nowNanos,
                step instanceof Step.EndOldest
                        ? Math.min(guesses * 2, Integer.MAX_VALUE)
                        : guesses);
    }
}
