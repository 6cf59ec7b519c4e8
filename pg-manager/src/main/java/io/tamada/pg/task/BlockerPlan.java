package io.tamada.pg.task;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides which sessions to terminate while a recovery conflict holds up a standby's replay at one
/// WAL record.
///
/// The holders of a lock and of an old snapshot can be identified. PostgreSQL does not show who
/// pins a buffer, or which transaction had such a snapshot earlier. If replay stays at the record,
/// the oldest transactions of its database are therefore terminated, twice as many each time.
///
/// @param position the LSN at which replay waits
/// @param sinceNanos when replay was first seen there, or when sessions were last terminated
/// @param nextBatchSize how many transactions to terminate next if no session is identified
public record BlockerPlan(String position, long sinceNanos, long nextBatchSize) {

    /// How often to call [#next].
    public static final Duration INTERVAL = Duration.ofMillis(100);

    /// How long a promotion leaves conflicts to `max_standby_streaming_delay`, which may be
    /// unlimited.
    public static final Duration PROMOTION_GRACE = Duration.ofSeconds(2);

    /// How long the startup process may need to notice that a transaction has ended. It checks at
    /// least once a second.
    private static final Duration STARTUP_RECHECK_TIME = Duration.ofMillis(1200);

    /// @param identified whether a session is known to block replay, or is still exiting
    /// @param startupSleeps false while the startup process waits for a CPU, and so may not have
    ///   noticed that the conflict is gone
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
        return facts.startupSleeps()
                        && facts.nowNanos() - sinceNanos >= STARTUP_RECHECK_TIME.toNanos()
                ? new Step.EndOldest(nextBatchSize)
                : new Step.Wait();
    }

    /// Returns the plan after a step has ended at least one session.
    public BlockerPlan after(Step step, long nowNanos) {
        return new BlockerPlan(
                position,
                nowNanos,
                step instanceof Step.EndOldest
                        ? Math.min(nextBatchSize * 2, Integer.MAX_VALUE)
                        : nextBatchSize);
    }
}
