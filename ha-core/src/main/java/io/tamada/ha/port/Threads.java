package io.tamada.ha.port;

/// Starts threads. A simulation can replace this to run threads one at a time under its own clock.
@FunctionalInterface
public interface Threads {

    /// Starts a daemon thread.
    Running start(String name, Runnable body);

    /// A started thread.
    interface Running {
        void interrupt();

        boolean isAlive();

        /// Waits until the thread terminates or the timeout expires.
        boolean join(java.time.Duration atMost) throws InterruptedException;
    }

    /// Returns an implementation that uses [PlatformThreads].
    static Threads platform() {
        return (name, body) -> running(PlatformThreads.start(name, body));
    }

    /// Returns an implementation that uses virtual threads. A primary on these loses its lease
    /// while other virtual threads keep all carrier threads busy.
    static Threads virtual() {
        return (name, body) -> running(Thread.ofVirtual().name(name).start(body));
    }

    private static Running running(Thread thread) {
        return new Running() {
            @Override
            public void interrupt() {
                thread.interrupt();
            }

            @Override
            public boolean isAlive() {
                return thread.isAlive();
            }

            @Override
            public boolean join(java.time.Duration atMost) throws InterruptedException {
                return thread.join(atMost);
            }
        };
    }
}
