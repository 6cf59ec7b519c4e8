package io.tamada.pg.os;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One kind of background work, of which one run is in progress at a time. A failure is logged and
/// delays the next run, for twice as long each time.
public final class Job {
    private static final System.Logger LOG = System.getLogger(Job.class.getName());
    private static final Duration BACKOFF_FIRST = Duration.ofSeconds(1);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(30);
    private static final int FAILURES_BEFORE_ALARM = 3;

    /// The alarm expires this long after the last failure, because a job that is not started again
    /// is no longer needed.
    private static final Duration ALARM_LIFETIME = Duration.ofMinutes(2);

    /// Work that runs once.
    public interface Work {
        void run() throws IOException, SQLException, InterruptedException;
    }

    /// Work that decides when it runs again.
    public interface Step {
        /// @return the pause before the next run; null to end
        @Nullable Duration run() throws IOException, SQLException, InterruptedException;
    }

    /// A [Step] whose failure has been handled.
    private interface Attempt {
        @Nullable Duration run() throws InterruptedException;
    }

    private record Failure(String text, int count, Deadline expiry) {
        Duration backoff() {
            Duration doubled = BACKOFF_FIRST.multipliedBy(1L << Math.min(count - 1, 8));
            return doubled.compareTo(BACKOFF_MAX) < 0 ? doubled : BACKOFF_MAX;
        }
    }

    private final String name;
    private final ThreadFactory threads;
    private final TimeSource time;

    private @Nullable Thread thread;
    private @Nullable Attempt next;
    private @Nullable Failure failure;
    private Deadline due;
    private final CountDownLatch closing = new CountDownLatch(1);

    Job(String name, ThreadFactory threads, TimeSource time) {
        this.name = name;
        this.threads = threads;
        this.time = time;
        due = Deadline.after(time, Duration.ZERO);
    }

    private boolean isClosed() {
        return closing.getCount() == 0;
    }

    public synchronized boolean isRunning() {
        return thread != null;
    }

    public synchronized boolean isDue() {
        return thread == null && !isClosed() && due.hasPassed();
    }

    public synchronized void dueIn(Duration delay) {
        due = Deadline.after(time, delay);
    }

    /// Makes the job due after this delay at the latest.
    public synchronized void dueWithin(Duration delay) {
        due = due.within(delay);
    }

    /// Starts the work if the job [is due][#isDue]. The caller calls this periodically, so a failed
    /// run is not repeated here.
    ///
    /// @param interval when the job is due again, from now
    public synchronized void poll(Duration interval, Work work) {
        if (isDue()) {
            dueIn(interval);
            begin(() -> {
                try {
                    work.run();
                    succeeded();
                } catch (IOException | SQLException | RuntimeException | Error e) {
                    postpone(failed(e));
                }
                return null;
            });
        }
    }

    /// Runs the work now, or after the run in progress, and retries it until it succeeds. A later
    /// request replaces it.
    public void request(Work work) {
        repeat(() -> {
            work.run();
            return null;
        });
    }

    /// Repeats the step until it returns null. It replaces any step that is being repeated.
    public synchronized void repeat(Step step) {
        begin(() -> {
            try {
                Duration pause = step.run();
                succeeded();
                return pause;
            } catch (IOException | SQLException | RuntimeException | Error e) {
                return failed(e);
            }
        });
    }

    private void begin(Attempt step) {
        next = step;
        startPending();
    }

    /// Starts the work that is waiting for a thread.
    synchronized void startPending() {
        if (thread == null && next != null && !isClosed()) {
            Thread started = threads.newThread(this::work);
            try {
                started.start();
                thread = started;
            } catch (OutOfMemoryError e) {
                // The operating system refuses another thread. The HA cycle must go on.
                postpone(failed(e));
            }
        }
    }

    private void work() {
        try {
            Attempt step = take(null);
            while (step != null) {
                Duration pause = step.run();
                if (pause != null) {
                    boolean _ = closing.await(pause.toNanos(), TimeUnit.NANOSECONDS);
                }
                step = take(pause == null ? null : step);
            }
        } catch (InterruptedException _) {
            ended();
        }
    }

    /// Returns the next step to run; null if the thread should exit.
    private synchronized @Nullable Attempt take(@Nullable Attempt again) {
        Attempt step = isClosed() ? null : next != null ? next : again;
        next = null;
        if (step == null) {
            ended();
        }
        return step;
    }

    private synchronized void ended() {
        thread = null;
        notifyAll();
    }

    private synchronized void succeeded() {
        failure = null;
    }

    /// @return the delay before the next attempt
    private synchronized Duration failed(Throwable e) {
        Failure before = failure;
        String text = "the background job " + name + " fails: " + Errors.text(e);
        Failure now =
                new Failure(
                        text,
                        before == null ? 1 : before.count() + 1,
                        Deadline.after(time, ALARM_LIFETIME));
        failure = now;
        if (!isClosed() && (before == null || !before.text().equals(text))) {
            boolean expected = e instanceof IOException || e instanceof SQLException;
            LOG.log(System.Logger.Level.WARNING, "Will retry: " + text, expected ? null : e);
        }
        return now.backoff();
    }

    private synchronized void postpone(Duration delay) {
        if (due.remaining().compareTo(delay) < 0) {
            dueIn(delay);
        }
    }

    /// Returns the alarm of a job that keeps failing.
    synchronized Optional<Finding> failure() {
        return Optional.ofNullable(failure)
                .filter(known ->
                        known.count() >= FAILURES_BEFORE_ALARM && !known.expiry().hasPassed())
                .map(known ->
                        Background.CHECK_FAILED.finding(
                                known.text(),
                                "see the agent log; until it works again, its alarms cannot be raised"));
    }

    /// Waits until no run is in progress or requested.
    ///
    /// @return false if the deadline has passed first
    public synchronized boolean awaitIdle(Deadline by) throws InterruptedException {
        while (thread != null && !by.hasPassed()) {
            TimeUnit.NANOSECONDS.timedWait(this, by.remaining().toNanos());
        }
        return thread == null;
    }

    /// Closes the job, and interrupts the run in progress.
    public synchronized void interrupt() {
        closing.countDown();
        if (thread != null) {
            thread.interrupt();
        }
    }

    synchronized void close() {
        closing.countDown();
    }
}
