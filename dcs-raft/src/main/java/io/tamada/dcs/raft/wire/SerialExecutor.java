package io.tamada.dcs.raft.wire;

import io.tamada.ha.port.PlatformThreads;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// Runs tasks in order, on a thread that exists only while there are tasks.
final class SerialExecutor implements Executor {

    /// The maximum number of queued tasks. It is more than a leader sends without waiting for
    /// responses.
    private static final int WAITING_MAX = 512;

    private final Executor threads;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean working;

    SerialExecutor(String name) {
        this.threads = PlatformThreads.pool(name);
    }

    /// Queues a task without blocking.
    ///
    /// @throws RejectedExecutionException if the queue is full
    @Override
    public synchronized void execute(Runnable task) {
        if (waiting.size() >= WAITING_MAX) {
            throw new RejectedExecutionException(WAITING_MAX + " requests are queued");
        }
        waiting.add(task);
        if (!working) {
            working = true;
            threads.execute(this::work);
        }
    }

    private void work() {
        for (Runnable task = next(); task != null; task = next()) {
            task.run();
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable task = waiting.poll();
        working = task != null;
        return task;
    }
}
