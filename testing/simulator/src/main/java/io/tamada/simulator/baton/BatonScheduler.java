package io.tamada.simulator.baton;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Runs simulated threads one at a time and keeps the virtual time.
///
/// They are virtual threads whose only carrier is the platform thread that calls [#step]. So
/// exactly one runs at a time, a JDK lock held across a wait blocks only its contenders, and a step
/// costs less than a microsecond. When the running thread waits, the seed selects the next runnable
/// one. If there is none, time advances to the next timer. Equal seeds give equal runs.
///
/// Not thread-safe: one thread drives the whole simulation.
public final class BatonScheduler {

    /// The result of a step.
    public enum Progress {
        RAN,
        /// No thread is runnable and no timer is set, so waiting threads never resume.
        STUCK
    }

    private final SplittableRandom random;
    private final List<Runnable> runnable = new ArrayList<>();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>();
    private final List<SimProcess> processes = new ArrayList<>();
    private long nowNanos;
    private long sequence;
    private long steps;
    private long fingerprint = 17;
    private @Nullable Throwable failure;

    public BatonScheduler(long seed) {
        random = new SplittableRandom(seed);
    }

    /// Virtual time since the start. All host clocks derive from it.
    public long nowNanos() {
        return nowNanos;
    }

    /// The number of steps so far.
    public long steps() {
        return steps;
    }

    /// A digest of which thread ran when: equal for equal runs.
    public long fingerprint() {
        return fingerprint;
    }

    /// The source of all random choices in the world, so that one seed determines the run.
    public SplittableRandom random() {
        return random;
    }

    /// Runs an action at the given time, outside all simulated threads. A time in the past means as
    /// soon as possible.
    public Timer at(long nanos, Runnable action) {
        Timer timer = new Timer(Math.max(nanos, nowNanos), sequence++, action);
        timers.add(timer);
        return timer;
    }

    /// Runs an action after a delay.
    public Timer in(long delayNanos, Runnable action) {
        return at(nowNanos + delayNanos, action);
    }

    /// A process whose threads freeze, thaw and die together.
    public SimProcess process(String name) {
        SimProcess process = new SimProcess(this, name);
        processes.add(process);
        processes.removeIf(SimProcess::isForgotten);
        return process;
    }

    void ready(Runnable continuation) {
        runnable.add(continuation);
    }

    void mix(long value) {
        fingerprint = fingerprint * 31 + value;
    }

    void failed(Throwable problem) {
        if (failure == null) {
            failure = problem;
        }
    }

    /// Runs one thread until it waits, or moves time to the next timer.
    ///
    /// @throws IllegalStateException when a simulated thread ended with an exception
    public Progress step() {
        steps++;
        if (!runnable.isEmpty()) {
            int chosen = runnable.size() == 1 ? 0 : random.nextInt(runnable.size());
            Runnable continuation = runnable.get(chosen);
            runnable.set(chosen, runnable.getLast());
            runnable.removeLast();
            continuation.run();
        } else {
            Timer timer = timers.poll();
            if (timer == null) {
                return Progress.STUCK;
            }
            if (timer.isCancelled()) {
                return Progress.RAN;
            }
            nowNanos = timer.atNanos();
            mix(nowNanos);
            timer.fire();
        }
        Throwable problem = failure;
        if (problem != null) {
            failure = null;
            throw new IllegalStateException("a simulated thread failed with " + problem, problem);
        }
        return Progress.RAN;
    }

    /// Runs until the given virtual time; false if the simulation gets stuck first.
    public boolean runUntil(long nanos) {
        Timer end = at(nanos, () -> {});
        while (!end.hasFired()) {
            if (step() == Progress.STUCK) {
                return false;
            }
        }
        return true;
    }

    /// The names of all live threads, to diagnose a stuck simulation.
    public List<String> waiting() {
        List<String> names = new ArrayList<>();
        for (SimProcess process : processes) {
            names.addAll(process.liveThreads());
        }
        return names;
    }
}
