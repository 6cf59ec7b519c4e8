package io.tamada.ha.runtime;

import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.Mailbox;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.Threads;
import io.tamada.ha.time.TimeSource;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs one piece of work at a time on its own thread, and wakes the HA loop when it ends.
final class Worker<T> {
    private static final System.Logger LOG = System.getLogger("io.tamada.ha");

    /// One execution. Its thread writes the result and progress, and the HA loop reads them.
    static final class Run<T> implements TaskProgress {
        final T work;
        final long sinceNanos;
        volatile boolean cancelled;
        volatile @Nullable TaskResult result;
        volatile @Nullable PostgresState state;
        volatile @Nullable String detail;
        private volatile Threads.@Nullable Running thread;

        private Run(T work, long sinceNanos) {
            this.work = work;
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

    private final Threads threads;
    private final TimeSource time;
    private final Mailbox mailbox;
    private volatile @Nullable Run<T> current;

    Worker(Threads threads, TimeSource time, Mailbox mailbox) {
        this.threads = threads;
        this.time = time;
        this.mailbox = mailbox;
    }

    /// Starts work.
    ///
    /// @throws IllegalStateException if other work is running, which the policy must prevent
    void begin(T work, String title, Function<TaskProgress, TaskResult> body) {
        Run<T> before = running();
        if (before != null) {
            throw new IllegalStateException(
                    "cannot start " + work + " while " + before.work + " is running");
        }
        Run<T> run = new Run<>(work, time.nanos());
        current = run;
        try {
            run.thread = threads.start("tamada-task", () -> work(run, title, body));
        } catch (OutOfMemoryError e) {
            // The operating system refuses another thread.
            work(run, title, _ -> new TaskResult.Failed(Errors.text(e), false));
        }
    }

    private void work(Run<T> run, String title, Function<TaskProgress, TaskResult> body) {
        TaskResult result;
        try {
            result = body.apply(run);
        } catch (RuntimeException | Error e) {
            // Catch Error too: a task that never reports its end would block all later tasks.
            LOG.log(Level.ERROR, "Task " + title + " failed with an internal error", e);
            result = new TaskResult.Failed("internal error: " + e, false);
        }
        if (result instanceof TaskResult.Failed(String problem, _)) {
            LOG.log(Level.WARNING, title + " failed: " + problem);
        }
        run.result = result;
        mailbox.post(Mailbox.WakeReason.TASK_ENDED);
    }

    void cancel() {
        Run<T> run = running();
        Threads.Running thread = run == null ? null : run.thread;
        if (run != null && thread != null) {
            run.cancelled = true;
            thread.interrupt();
        }
    }

    /// Returns the work that runs, or that has ended and has not been [forgotten][#forget].
    @Nullable Run<T> current() {
        return current;
    }

    @Nullable Run<T> running() {
        Run<T> run = current;
        return run == null || run.result != null ? null : run;
    }

    /// Discards ended work after the HA loop has processed it.
    void forget(T work) {
        Run<T> run = current;
        if (run != null && run.result != null && run.work.equals(work)) {
            current = null;
        }
    }

    boolean awaitEnd(Duration atMost) throws InterruptedException {
        Run<T> run = current;
        Threads.Running thread = run == null ? null : run.thread;
        return thread == null || thread.join(atMost);
    }
}
