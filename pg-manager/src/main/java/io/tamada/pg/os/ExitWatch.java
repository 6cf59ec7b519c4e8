package io.tamada.pg.os;

import io.tamada.ha.port.PlatformThreads;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/// Reports the exit of a process that need not be a child of the agent. Uses a pidfd where
/// available, and otherwise polls ten times per second.
public final class ExitWatch implements AutoCloseable {

    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(100);

    private final OsProcess process;
    private final Runnable onExit;
    private final AtomicBoolean closed = new AtomicBoolean();

    private ExitWatch(OsProcess process, Runnable onExit) {
        this.process = process;
        this.onExit = onExit;
    }

    /// Calls `onExit` once, on a separate thread, when the process exits, or immediately if it has
    /// already exited.
    public static ExitWatch on(OsProcess process, Runnable onExit) {
        ExitWatch watch = new ExitWatch(process, onExit);
        PlatformThreads.start("exit-watch-" + process.pid(), watch::await);
        return watch;
    }

    public OsProcess process() {
        return process;
    }

    private void await() {
        LinuxCalls calls = LinuxCalls.available();
        int pidfd = calls == null ? -1 : calls.openPidfd(process.pid());
        try {
            // Open first, then verify: from here on the descriptor cannot refer to another process.
            while (process.isAlive() && !closed.get()) {
                if (calls != null && pidfd >= 0) {
                    if (calls.awaitExit(pidfd, WAIT_TIMEOUT)) {
                        break;
                    }
                } else if (process.awaitExit(POLL)) {
                    break;
                }
            }
        } catch (InterruptedException e) {
            return;
        } finally {
            if (calls != null && pidfd >= 0) {
                calls.close(pidfd);
            }
        }
        if (!closed.get()) {
            onExit.run();
        }
    }

    /// Cancels the notification. The thread ends within 30 seconds.
    @Override
    public void close() {
        closed.set(true);
    }
}
