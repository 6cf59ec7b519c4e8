package io.tamada.ha.policy.recovery;

import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The way from a stopped server to a running one. It is dropped when the server runs.
///
/// @param recovering whether the last start did not succeed, and no rule has handled that yet
/// @param failedNanos when a start last failed
/// @param crashRecoveryTried whether single-user recovery was tried or is to be skipped
/// @param timeout the timeout of a requested start; null for `primary_start_timeout`
/// @param owed whether the server is down only because of work that the agent has to finish, even
///   in maintenance mode
/// @param attempts null if there are none; they are kept until the server has stayed up
public record StartState(
        boolean recovering,
        @Nullable Long failedNanos,
        boolean crashRecoveryTried,
        @Nullable Duration timeout,
        boolean owed,
        @Nullable StartAttempts attempts) {

    public static final StartState NONE = new StartState(false, null, false, null, false, null);

    public static void beginCycle(DecisionContext d) {
        StartState s = d.memory.start;
        if (d.seen.postgres().running() != null) {
            // A running task may have yet to stop the server.
            d.memory.start =
                    d.seen.task() instanceof TaskView.Running
                            ? new StartState(false, null, false, s.timeout, s.owed, s.attempts)
                            : NONE;
        }
        count(d, s.attempts == null || s.attempts.areOver(d.seen) ? null : s.attempts);
    }

    public static void taskEnded(DecisionContext d, PostgresTask task, TaskResult result) {
        StartState s = d.memory.start;
        boolean ok = result.succeeded();
        if (isStart(task)) {
            boolean owed = s.owed && result instanceof TaskResult.Failed;
            d.memory.start =
                    new StartState(
                            !ok, s.failedNanos, s.crashRecoveryTried, s.timeout, owed, s.attempts);
        } else if (ok && (isCopy(task) || task instanceof PostgresTask.Rewind)) {
            owe(d);
        }
        if (task instanceof PostgresTask.StartPrimary
                || task instanceof PostgresTask.StartStandby) {
            // A server that the host did not let start has not failed to stay up.
            count(
                    d,
                    !ok && d.seen.hostFault() != null
                            ? s.attempts
                            : StartAttempts.oneMore(d.seen, s.attempts));
        } else if (ok
                && !(task instanceof PostgresTask.CrashRecovery
                        || task instanceof PostgresTask.Promote)) {
            // The server was stopped on purpose, or has other data.
            count(d, null);
        }
    }

    private static void count(DecisionContext d, @Nullable StartAttempts attempts) {
        StartState s = d.memory.start;
        d.memory.start =
                new StartState(
                        s.recovering,
                        s.failedNanos,
                        s.crashRecoveryTried,
                        s.timeout,
                        s.owed,
                        attempts);
    }

    public static void owe(DecisionContext d) {
        StartState s = d.memory.start;
        d.memory.start =
                new StartState(
                        s.recovering,
                        s.failedNanos,
                        s.crashRecoveryTried,
                        s.timeout,
                        true,
                        s.attempts);
    }

    public static void requested(DecisionContext d, @Nullable Duration timeout) {
        StartState s = d.memory.start;
        d.memory.start =
                new StartState(
                        s.recovering,
                        s.failedNanos,
                        s.crashRecoveryTried,
                        timeout,
                        s.owed,
                        s.attempts);
    }

    /// @param delaysRetry false if the lease was released instead
    static void failureHandled(DecisionContext d, boolean delaysRetry) {
        StartState s = d.memory.start;
        Long failed = delaysRetry ? Long.valueOf(d.seen.now()) : s.failedNanos;
        d.memory.start =
                new StartState(false, failed, s.crashRecoveryTried, s.timeout, s.owed, s.attempts);
    }

    static void skipsCrashRecovery(DecisionContext d, boolean skips) {
        StartState s = d.memory.start;
        d.memory.start =
                new StartState(s.recovering, s.failedNanos, skips, s.timeout, s.owed, s.attempts);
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
