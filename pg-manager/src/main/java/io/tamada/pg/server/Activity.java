package io.tamada.pg.server;

import io.tamada.pg.os.OsProcess;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/// A sample of the CPU and I/O counters of a set of processes.
public final class Activity {

    /// Polling and logging stay below these rates.
    private static final long BYTES_PER_SECOND = 24 * 1024;

    private static final double TICKS_PER_SECOND = 3;

    private final Map<OsProcess, Usage> usage = new HashMap<>();
    private final long atNanos;

    public Activity(Collection<OsProcess> processes, long atNanos) {
        this.atNanos = atNanos;
        processes.forEach(process -> usage.put(process, Usage.of(process)));
    }

    long atNanos() {
        return atNanos;
    }

    /// Whether the processes did I/O since the earlier sample, or one is waiting for a disk. Uses
    /// CPU time if there are no I/O counters. Returns true if there are no counters at all, because
    /// a stall cannot be proven then.
    boolean usedDiskSince(Activity before) {
        return !OsProcess.HAS_PROC
                || usage.values().stream().anyMatch(Usage::waitsForDisk)
                || rate(before, Usage::bytes) >= BYTES_PER_SECOND
                || (!Usage.COUNTS_BYTES && usedProcessorSince(before));
    }

    public boolean workedSince(Activity before) {
        return usedDiskSince(before) || usedProcessorSince(before);
    }

    private boolean usedProcessorSince(Activity before) {
        return rate(before, Usage::ticks) >= TICKS_PER_SECOND;
    }

    private double rate(Activity before, ToLongFunction<Usage> counter) {
        long sum = 0;
        for (Map.Entry<OsProcess, Usage> now : usage.entrySet()) {
            Usage then = before.usage.getOrDefault(now.getKey(), Usage.NONE);
            sum += Math.max(0, counter.applyAsLong(now.getValue()) - counter.applyAsLong(then));
        }
        return sum * 1e9 / Math.max(1, atNanos - before.atNanos);
    }
}
