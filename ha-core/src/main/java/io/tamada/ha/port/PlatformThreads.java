package io.tamada.ha.port;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Creates the threads of a member and of its DCS backend.
///
/// They are platform threads, because an application can occupy all threads of the virtual-thread
/// scheduler and of the common pool, and neither preempts a task. They are daemons of normal
/// priority, their names start with `tamada-`, and they inherit nothing from their creator but its
/// context class loader.
///
/// An interrupt does not end a read from a [java.net.Socket] on such a thread. Close the socket.
public final class PlatformThreads {

    private static final String PREFIX = "tamada-";

    private static final Duration IDLE = Duration.ofSeconds(2);

    /// A separate thread group, because the creator's group could limit the priority, or be
    /// interrupted as a whole.
    private static final ThreadGroup GROUP = new ThreadGroup(rootGroup(), "tamada");

    private PlatformThreads() {}

    private static ThreadGroup rootGroup() {
        ThreadGroup group = Thread.currentThread().getThreadGroup();
        while (group.getParent() != null) {
            group = group.getParent();
        }
        return group;
    }

    /// Starts a thread.
    ///
    /// @throws OutOfMemoryError if the operating system refuses another thread
    public static Thread start(String name, Runnable body) {
        Thread thread = factory(name).newThread(body);
        thread.start();
        return thread;
    }

    /// Returns a factory for an executor or a library.
    @SuppressWarnings("ThreadPriorityCheck") // The creator's priority must not be inherited.
    public static ThreadFactory factory(String name) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        ThreadFactory threads =
                Thread.ofPlatform()
                        .group(GROUP)
                        .name(name.startsWith(PREFIX) ? name : PREFIX + name)
                        .daemon()
                        .priority(Thread.NORM_PRIORITY)
                        .inheritInheritableThreadLocals(false)
                        .factory();
        return body -> {
            Thread thread = threads.newThread(body);
            thread.setContextClassLoader(loader);
            return thread;
        };
    }

    /// Returns an executor for calls that have a timeout of their own. Each starts at once, so the
    /// callers must limit their number. An idle thread ends after two seconds, even without a
    /// shutdown.
    ///
    /// If the operating system refuses another thread, the caller runs the task. PostgreSQL's
    /// backends can exhaust the limit on processes, and the leader must not lose its lease because
    /// of that.
    public static ExecutorService pool(String name) {
        return pool(factory(name));
    }

    /// Like [#pool(String)], but an idle thread is kept for the given time. The owner must shut the
    /// executor down.
    public static ExecutorService pool(String name, Duration idle) {
        return pool(factory(name), idle);
    }

    static ExecutorService pool(ThreadFactory threads) {
        return pool(threads, IDLE);
    }

    private static ExecutorService pool(ThreadFactory threads, Duration idle) {
        return new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                idle.toNanos(),
                TimeUnit.NANOSECONDS,
                new SynchronousQueue<>(),
                threads) {
            @Override
            public void execute(Runnable task) {
                try {
                    super.execute(task);
                } catch (OutOfMemoryError _) {
                    task.run();
                }
            }
        };
    }
}
