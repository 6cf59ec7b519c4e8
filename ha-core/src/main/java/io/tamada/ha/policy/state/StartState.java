package io.tamada.ha.policy.state;

import io.tamada.ha.policy.Observed;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The state of the attempts to start a stopped server. It is reset when the server runs.
///
/// @param recovering whether the last start did not succeed, and no rule has handled that yet
/// @param failedNanos when a start last failed
/// @param crashRecoveryTried whether single-user recovery was tried or is to be skipped
/// @param timeout the timeout of a requested start; null for `primary_start_timeout`
/// @param owed whether the agent must start the server even in maintenance mode, because it is down
///   only for work that the agent has begun
/// @param attempts the starts after which the server did not stay up; null if there are none. They
///   are kept until it has stayed up
public record StartState(
        boolean recovering,
        @Nullable Long failedNanos,
        boolean crashRecoveryTried,
        @Nullable Duration timeout,
        boolean owed,
        @Nullable StartAttempts attempts) {

    public static final StartState NONE = new StartState(false, null, false, null, false, null);

    public StartState beginCycle(Observed seen) {
        StartState next = this;
        if (seen.postgres().running() != null) {
            // A running task may have yet to stop the server.
            next =
                    seen.task() instanceof TaskView.Running
                            ? new StartState(false, null, false, timeout, owed, attempts)
                            : NONE;
        }
        return next.withAttempts(attempts == null || attempts.shouldReset(seen) ? null : attempts);
    }

    public StartState taskEnded(Observed seen, PostgresTask task, TaskResult result) {
        boolean ok = result.succeeded();
        StartState next = this;
        if (isStart(task)) {
            boolean stillOwed = owed && result instanceof TaskResult.Failed;
            next =
                    new StartState(
                            !ok, failedNanos, crashRecoveryTried, timeout, stillOwed, attempts);
        } else if (ok && (isCopy(task) || task instanceof PostgresTask.Rewind)) {
            next = withStartRequired();
        }
        if (task instanceof PostgresTask.StartPrimary
                || task instanceof PostgresTask.StartStandby) {
            // A start that a host fault prevented is not counted as a crash.
            return !ok && seen.hostFault() != null
                    ? next
                    : next.withAttempts(StartAttempts.incremented(seen, attempts));
        }
        // After a deliberate stop or a change of the data, the count starts again.
        return ok
                        && !(task instanceof PostgresTask.CrashRecovery
                                || task instanceof PostgresTask.Promote)
                ? next.withAttempts(null)
                : next;
    }

    private StartState withAttempts(@Nullable StartAttempts attempts) {
        return new StartState(recovering, failedNanos, crashRecoveryTried, timeout, owed, attempts);
    }

    public StartState withStartRequired() {
        return new StartState(recovering, failedNanos, crashRecoveryTried, timeout, true, attempts);
    }

    public StartState withRequestedTimeout(@Nullable Duration timeout) {
        return new StartState(recovering, failedNanos, crashRecoveryTried, timeout, owed, attempts);
    }

    /// @param delaysRetry whether to delay the next start; false if the lease was released instead
    public StartState failureHandled(Observed seen, boolean delaysRetry) {
        Long failed = delaysRetry ? Long.valueOf(seen.now()) : failedNanos;
        return new StartState(false, failed, crashRecoveryTried, timeout, owed, attempts);
    }

    public StartState withCrashRecoverySkipped(boolean skips) {
        return new StartState(recovering, failedNanos, skips, timeout, owed, attempts);
    }

    public static boolean isStart(PostgresTask task) {
        return task instanceof PostgresTask.StartPrimary
                || task instanceof PostgresTask.StartStandby
                || task instanceof PostgresTask.Restart;
    }

    public static boolean isCopy(PostgresTask task) {
        return task instanceof PostgresTask.Clone || task instanceof PostgresTask.Reinitialize;
    }
}
