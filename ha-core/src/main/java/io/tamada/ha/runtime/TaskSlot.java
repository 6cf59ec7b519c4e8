package io.tamada.ha.runtime;

import io.tamada.ha.model.PostgresState;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.Threads;
import io.tamada.ha.time.TimeSource;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Runs the single background task on its own thread.
final class TaskSlot {

    private static final System.Logger LOG = System.getLogger("io.tamada.ha");

    /// One execution of a task. Its thread writes the result and progress, and the HA loop reads
    /// them.
    private static final class Run implements TaskProgress {
        final PostgresTask task;
        final long sinceNanos;
        volatile boolean cancelled;
        volatile @Nullable TaskResult result;
        volatile @Nullable PostgresState state;
        volatile @Nullable String detail;
        volatile Threads.@Nullable Running thread;

        Run(PostgresTask task, long sinceNanos) {
            this.task = task;
            this.sinceNanos = sinceNanos;
        }

        @Override
        public void state(PostgresState value) {
            state = value;
        }

        @Override
        public void detail(String text) {
            detail = text;
        }
    }

    private final PostgresControl postgres;
    private final Threads threads;
    private final TimeSource time;
    private final Mailbox mailbox;
    private final AtomicReference<@Nullable Run> current = new AtomicReference<>();

    TaskSlot(PostgresControl postgres, Threads threads, TimeSource time, Mailbox mailbox) {
        this.postgres = postgres;
        this.threads = threads;
        this.time = time;
        this.mailbox = mailbox;
    }

    /// Starts a task.
    ///
    /// @throws IllegalStateException if a task is running, which the policy must prevent
    void begin(PostgresTask task) {
        Run before = current.get();
        if (before != null && before.result == null) {
            throw new IllegalStateException(
                    "cannot start " + task + " while " + before.task + " is running");
        }
        Run run = new Run(task, time.nanos());
        current.set(run);
        run.thread = threads.start("tamada-task", () -> work(run));
    }

    private void work(Run run) {
        TaskResult result;
        try {
            result = postgres.run(run.task, run);
        } catch (RuntimeException | Error e) {
            // Catch Error too: a task that never reports its end would block all later tasks.
            LOG.log(Level.ERROR, "Task " + run.task.title() + " failed with an internal error", e);
            result = new TaskResult.Failed("internal error: " + e, false);
        }
        if (result instanceof TaskResult.Failed(String problem, _)) {
            LOG.log(Level.WARNING, run.task.title() + " failed: " + problem);
        }
        run.result = result;
        mailbox.post(WakeReason.TASK_ENDED);
    }

    /// Cancels the running task.
    void cancel() {
        Run run = current.get();
        Threads.Running thread = run == null ? null : run.thread;
        if (run != null && thread != null && run.result == null) {
            run.cancelled = true;
            thread.interrupt();
        }
    }

    /// Returns the state of the task. An ended task is reported until [#forget] is called.
    TaskView view() {
        Run run = current.get();
        if (run == null) {
            return TaskView.IDLE;
        }
        TaskResult result = run.result;
        return result == null
                ? new TaskView.Running(
                        run.task, Duration.ofNanos(time.nanos() - run.sinceNanos), run.cancelled)
                : new TaskView.Ended(run.task, result);
    }

    /// Discards an ended task after it has been processed.
    void forget(TaskView.Ended seen) {
        Run run = current.get();
        if (run != null && run.result != null && run.task.equals(seen.task())) {
            current.compareAndSet(run, null);
        }
    }

    /// Waits for a cancelled task to end.
    boolean awaitEnd(Duration atMost) throws InterruptedException {
        Run run = current.get();
        Threads.Running thread = run == null ? null : run.thread;
        return thread == null || thread.join(atMost);
    }

    @Nullable PostgresState state() {
        Run run = running();
        return run == null ? null : run.state;
    }

    @Nullable String detail() {
        Run run = running();
        return run == null ? null : run.detail;
    }

    private @Nullable Run running() {
        Run run = current.get();
        return run == null || run.result != null ? null : run;
    }
}
