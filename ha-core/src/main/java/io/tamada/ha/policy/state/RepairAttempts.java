package io.tamada.ha.policy.state;

import io.tamada.ha.policy.Observed;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The consecutive failures of one rewind or reinitialization. Each failure lengthens the delay
/// before the next attempt, because an attempt examines the source and may stop the server. An
/// attempt with another source, or on an operator's request, is not delayed.
///
/// @param problem why the last one failed
/// @param lastNanos when it ended
public record RepairAttempts(PostgresTask task, int count, String problem, long lastNanos) {
    private static final long PAUSE_MAX_SECONDS = 30;

    /// After this long without a failure, the count starts again.
    private static final Duration RESET_AFTER = Duration.ofMinutes(10);

    /// @return null if no repair is failing
    static @Nullable RepairAttempts after(
            Observed seen, PostgresTask task, TaskResult result, @Nullable RepairAttempts before) {
        if (!(task instanceof PostgresTask.Rewind || task instanceof PostgresTask.Reinitialize)) {
            return before;
        }
        if (!(result instanceof TaskResult.Failed(String problem, _))) {
            return null;
        }
        int earlier =
                before != null
                                && before.task.equals(task)
                                && !seen.hasElapsed(before.lastNanos, RESET_AFTER)
                        ? before.count
                        : 0;
        return new RepairAttempts(task, earlier + 1, problem, seen.now());
    }

    /// Returns how long this task must still wait; zero if it may begin.
    public Duration remainingDelay(Observed seen, PostgresTask next) {
        long seconds = Math.min(PAUSE_MAX_SECONDS, 1L << Math.min(count, 8));
        Duration left = Duration.ofSeconds(seconds).minusNanos(seen.now() - lastNanos);
        return next.equals(task) && left.isPositive() ? left : Duration.ZERO;
    }
}
