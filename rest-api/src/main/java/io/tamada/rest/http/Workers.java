package io.tamada.rest.http;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The threads that serve requests, in the order of their arrival.
///
/// Only a few requests are active at a time, so a flood of them uses few threads and leaves CPU
/// time for the HA loop. A request that blocks keeps its thread but is no longer counted as active,
/// which lets a queued request start.
final class Workers {

    static final int ACTIVE_MAX = 8;

    /// The maximum number of threads. It exceeds the number of transfers, handlers and streams that
    /// can block at the same time.
    static final int THREADS_MAX = 768;

    /// If no queued request has started for this long, the active requests are considered blocked.
    static final Duration STALL = Duration.ofMillis(10);

    /// How long an unused thread is kept. This is longer than the usual interval of health checks.
    private static final long IDLE_SECONDS = 30;

    /// The request that a thread serves.
    private static final class Worker {
        private @Nullable Runnable request;
    }

    private static final ThreadLocal<Worker> CURRENT = new ThreadLocal<>();

    private final ExecutorService threads;
    private final Queue<Runnable> queued = new ArrayDeque<>();
    private final Set<Worker> active = new HashSet<>();
    private int working;
    private boolean progressed;
    private long progressNanos;

    Workers(ThreadFactory factory) {
        threads =
                new ThreadPoolExecutor(
                        0,
                        Integer.MAX_VALUE,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        factory);
    }

    /// Queues a request. A connection has at most one, which limits the queue.
    synchronized void execute(Runnable request) {
        queued.add(request);
        dispatch();
    }

    /// Marks the current thread's request as blocked, because it is about to wait for its client. A
    /// queued request may then start.
    synchronized void markBlocked() {
        if (active.remove(CURRENT.get())) {
            dispatch();
        }
    }

    /// Starts queued requests if the active ones have made no progress for [#STALL].
    ///
    /// @return whether requests are queued, so that this must be called again after [#STALL]
    synchronized boolean supervise(long nowNanos) {
        if (!progressed && !queued.isEmpty() && nowNanos - progressNanos >= STALL.toNanos()) {
            active.clear();
            dispatch();
            progressed = true;
        }
        if (progressed || queued.isEmpty()) {
            progressed = false;
            progressNanos = nowNanos;
        }
        return !queued.isEmpty();
    }

    private void dispatch() {
        while (!queued.isEmpty() && active.size() < ACTIVE_MAX && working < THREADS_MAX) {
            Worker worker = new Worker();
            try {
                threads.execute(() -> work(worker));
            } catch (OutOfMemoryError | RejectedExecutionException _) {
                // The pool is closed, or the operating system refuses another thread. The request
                // stays queued until a thread is free.
                return;
            }
            working++;
            assign(worker);
        }
    }

    private void assign(Worker worker) {
        worker.request = queued.remove();
        active.add(worker);
        progressed = true;
    }

    private void work(Worker worker) {
        CURRENT.set(worker);
        try {
            for (Runnable request = next(worker); request != null; request = next(worker)) {
                request.run();
                // Clear an interrupt that was meant for the finished request.
                boolean _ = Thread.interrupted();
            }
        } finally {
            CURRENT.remove();
            leave(worker);
        }
    }

    /// Returns the worker's next request.
    ///
    /// @return null if nothing is queued, or the maximum number of requests is active
    private synchronized @Nullable Runnable next(Worker worker) {
        if (worker.request == null) {
            active.remove(worker);
            if (!queued.isEmpty() && active.size() < ACTIVE_MAX) {
                assign(worker);
            }
        }
        Runnable request = worker.request;
        worker.request = null;
        return request;
    }

    private synchronized void leave(Worker worker) {
        working--;
        active.remove(worker);
    }

    /// Lets the requests in progress end, and interrupts those that take longer.
    ///
    /// @param afterInterrupt how long to wait for those
    void close(Duration beforeInterrupt, Duration afterInterrupt) {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(beforeInterrupt.toMillis(), TimeUnit.MILLISECONDS)) {
                threads.shutdownNow();
                boolean _ =
                        threads.awaitTermination(afterInterrupt.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException _) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
