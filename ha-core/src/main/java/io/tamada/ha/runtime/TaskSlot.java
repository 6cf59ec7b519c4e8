package io.tamada.ha.runtime;

import io.tamada.ha.model.PostgresState;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.Threads;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.time.TimeSource;
import io.tamada.ha.upgrade.UpgradeControl;
import io.tamada.ha.upgrade.UpgradeStep;
import io.tamada.ha.upgrade.UpgradeView;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Runs one task on the server at a time and, on a separate thread, one step of a major upgrade. A
/// step such as rebuilding the statistics can take hours, and must not delay a restart or a
/// demotion.
final class TaskSlot {
    private final PostgresControl postgres;
    private final Watchdog watchdog;
    private final TimeSource time;
    private final Worker<PostgresTask> tasks;
    private final Worker<UpgradeStep> steps;

    TaskSlot(
            PostgresControl postgres,
            Watchdog watchdog,
            Threads threads,
            TimeSource time,
            Mailbox mailbox) {
        this.postgres = postgres;
        this.watchdog = watchdog;
        this.time = time;
        tasks = new Worker<>(threads, time, mailbox);
        steps = new Worker<>(threads, time, mailbox);
    }

    void begin(PostgresTask task) {
        tasks.begin(task, task.title(), progress -> run(task, progress));
    }

    private TaskResult run(PostgresTask task, TaskProgress progress) {
        TaskResult result = postgres.run(task, progress);
        if (task instanceof PostgresTask.Stop && result.succeeded()) {
            watchdog.serverStopped();
        }
        return result;
    }

    /// Cancels the running task.
    void cancel() {
        tasks.cancel();
    }

    /// Returns the state of the task. An ended task is reported until [#forget] is called.
    TaskView view() {
        Worker.Run<PostgresTask> run = tasks.current();
        if (run == null) {
            return TaskView.IDLE;
        }
        TaskResult result = run.result;
        return result == null
                ? new TaskView.Running(
                        run.work, Duration.ofNanos(time.nanos() - run.sinceNanos), run.cancelled)
                : new TaskView.Ended(run.work, result);
    }

    /// Discards an ended task after it has been processed.
    void forget(TaskView.Ended seen) {
        tasks.forget(seen.task());
    }

    /// Waits for a cancelled task to end.
    boolean awaitEnd(Duration atMost) throws InterruptedException {
        return tasks.awaitEnd(atMost);
    }

    /// Whether the task that runs, or has just ended, has reported a state of the server.
    boolean hasActed() {
        Worker.Run<PostgresTask> run = tasks.current();
        return run != null && run.state != null;
    }

    @Nullable PostgresState state() {
        Worker.Run<PostgresTask> run = tasks.running();
        return run == null ? null : run.state;
    }

    @Nullable String detail() {
        Worker.Run<PostgresTask> run = tasks.running();
        return run == null ? null : run.detail;
    }

    // ---- steps of a major upgrade

    /// Starts an upgrade step. The cast is safe, because the policy sees an upgrade only if the
    /// control is an [UpgradeControl].
    void beginStep(UpgradeStep step) {
        steps.begin(step, step.task().title(), _ -> ((UpgradeControl) postgres).run(step));
    }

    void cancelStep() {
        steps.cancel();
    }

    UpgradeView.@Nullable Run step() {
        Worker.Run<UpgradeStep> run = steps.current();
        return run == null ? null : new UpgradeView.Run(run.work, run.cancelled, run.result);
    }

    /// Discards the step if the policy has seen its end.
    void forgetStep(UpgradeView.@Nullable Run seen) {
        if (seen != null && seen.result() != null) {
            steps.forget(seen.step());
        }
    }

    boolean awaitStep(Duration atMost) throws InterruptedException {
        return steps.awaitEnd(atMost);
    }
}
