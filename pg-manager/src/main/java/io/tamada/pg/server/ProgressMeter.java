package io.tamada.pg.server;

import io.tamada.ha.time.TimeSource;
import io.tamada.pg.os.OsProcess;
import java.time.Duration;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/// Measures how long a set of processes has made no progress. Reads their counters at most once per
/// second and not in the first second, so short tasks have no overhead.
public final class ProgressMeter {

    private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final TimeSource time;
    private final Supplier<List<OsProcess>> processes;
    private final BiPredicate<ProcessActivity, ProcessActivity> progressed;
    private ProcessActivity last;
    private long progressNanos;

    private ProgressMeter(
            TimeSource time,
            Supplier<List<OsProcess>> processes,
            BiPredicate<ProcessActivity, ProcessActivity> progressed) {
        this.time = time;
        this.processes = processes;
        this.progressed = progressed;
        progressNanos = time.nanos();
        last = new ProcessActivity(List.of(), progressNanos);
    }

    /// Counts CPU or disk use as progress.
    public static ProgressMeter ofWork(TimeSource time, Supplier<List<OsProcess>> processes) {
        return new ProgressMeter(time, processes, ProcessActivity::workedSince);
    }

    /// Counts only disk use as progress, because a process that blocks a shutdown may be spinning.
    public static ProgressMeter ofDisk(TimeSource time, Supplier<List<OsProcess>> processes) {
        return new ProgressMeter(time, processes, ProcessActivity::usedDiskSince);
    }

    /// Returns how long there has been no progress, as of the last sample.
    public synchronized Duration stalled() {
        long now = time.nanos();
        if (now - last.atNanos() >= INTERVAL_NANOS) {
            ProcessActivity sample = new ProcessActivity(processes.get(), now);
            if (progressed.test(sample, last)) {
                progressNanos = now;
            }
            last = sample;
        }
        return Duration.ofNanos(last.atNanos() - progressNanos);
    }

    public boolean hasStalledFor(Duration limit) {
        return stalled().compareTo(limit) >= 0;
    }
}
