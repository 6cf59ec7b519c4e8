package io.tamada.simulator.baton;

import io.tamada.ha.port.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A simulated operating system process: its threads freeze, thaw and die together.
///
/// Killed threads never run again. As after `kill -9`, no `finally` runs and no lock is released.
public final class SimProcess implements Threads {

    /// The real time for which a thread outside the simulation may hold a monitor.
    private static final Duration MONITOR_LIMIT = Duration.ofMinutes(2);

    private final BatonScheduler scheduler;
    private final String name;
    private final List<SimThread> threads = new ArrayList<>();
    private final List<Runnable> held = new ArrayList<>();
    private boolean frozen;
    private boolean dead;
    private int started;

    SimProcess(BatonScheduler scheduler, String name) {
        this.scheduler = scheduler;
        this.name = name;
    }

    public BatonScheduler scheduler() {
        return scheduler;
    }

    public boolean isDead() {
        return dead;
    }

    public boolean isFrozen() {
        return frozen;
    }

    boolean isForgotten() {
        return dead;
    }

    /// Suspends its threads while time advances.
    public void freeze() {
        frozen = true;
    }

    /// Resumes its threads. Their waits may have completed or timed out meanwhile.
    public void thaw() {
        frozen = false;
        held.forEach(scheduler::ready);
        held.clear();
    }

    /// Kills the process at once.
    public void kill() {
        dead = true;
        held.clear();
        threads.clear();
    }

    /// Starts a thread. An uncaught exception is reported by the step in which it occurs.
    @Override
    public SimThread start(String threadName, Runnable body) {
        SimThread thread = new SimThread(name + "/" + threadName, ++started, body);
        threads.removeIf(t -> !t.isAlive());
        threads.add(thread);
        thread.thread.start();
        return thread;
    }

    List<String> liveThreads() {
        return threads.stream().filter(SimThread::isAlive).map(t -> t.label).toList();
    }

    /// A thread of this process.
    public final class SimThread implements Running, Executor {
        private final String label;
        private final int number;
        private final Thread thread;
        private final Reply<Boolean> ended = new Reply<>(scheduler);
        private final BlockingQueue<Runnable> restOfTurn = new LinkedBlockingQueue<>(1);
        private volatile boolean hasTurn;
        private boolean over;

        private SimThread(String label, int number, Runnable body) {
            this.label = label;
            this.number = number;
            this.thread = CarriedThreads.unstarted(this, label, () -> live(body));
        }

        private void live(Runnable body) {
            try {
                body.run();
            } catch (Throwable problem) {
                scheduler.failed(problem);
            } finally {
                over = true;
                ended.complete(true);
            }
        }

        /// Called when the virtual thread becomes runnable.
        @Override
        public void execute(Runnable continuation) {
            if (hasTurn) {
                restOfTurn.add(continuation);
                return;
            }
            Runnable traced =
                    () -> {
                        if (dead) {
                            return;
                        }
                        if (frozen) {
                            held.add(() -> takeTurn(continuation));
                            return;
                        }
                        scheduler.mix(number);
                        takeTurn(continuation);
                    };
            if (dead) {
                return;
            }
            if (frozen) {
                held.add(traced);
            } else {
                scheduler.ready(traced);
            }
        }

        /// Runs the thread until it waits or ends. It also leaves its carrier if another thread of
        /// the JVM holds a monitor, such as one with which the JDK links a `switch`. The simulation
        /// stands still meanwhile, or the host's load would decide its course.
        private void takeTurn(Runnable continuation) {
            hasTurn = true;
            continuation.run();
            while (isHeldUp(thread.getState())) {
                awaitRestOfTurn().run();
            }
            hasTurn = false;
        }

        private static boolean isHeldUp(Thread.State state) {
            return state == Thread.State.BLOCKED || state == Thread.State.RUNNABLE;
        }

        private Runnable awaitRestOfTurn() {
            try {
                Runnable rest = restOfTurn.poll(MONITOR_LIMIT.toNanos(), TimeUnit.NANOSECONDS);
                if (rest == null) {
                    throw new IllegalStateException(
                            label + " needs a monitor that is held across a simulated wait");
                }
                return rest;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void interrupt() {
            thread.interrupt();
        }

        @Override
        public boolean isAlive() {
            return !over && !dead;
        }

        @Override
        public boolean join(Duration atMost) throws InterruptedException {
            @Nullable Boolean done = ended.await(scheduler.nowNanos() + atMost.toNanos());
            return done != null;
        }
    }
}
