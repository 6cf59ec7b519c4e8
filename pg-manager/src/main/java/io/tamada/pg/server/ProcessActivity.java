package io.tamada.pg.server;

import io.tamada.pg.os.OsProcess;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/// A sample of the CPU and I/O counters of a set of processes.
public final class ProcessActivity {

    /// Polling and logging stay below these rates.
    private static final long BYTES_PER_SECOND = 24 * 1024;

    private static final double TICKS_PER_SECOND = 3;

    private final Map<OsProcess, ProcessUsage> usage = new HashMap<>();
    private final long atNanos;

    public ProcessActivity(Collection<OsProcess> processes, long atNanos) {
        this.atNanos = atNanos;
        processes.forEach(process -> usage.put(process, ProcessUsage.of(process)));
    }

    long atNanos() {
        return atNanos;
    }

    /// Whether the processes did I/O since the earlier sample, or one is waiting for a disk. Uses
    /// CPU time if there are no I/O counters. Returns true if there are no counters at all, because
    /// a stall cannot be proven then.
    boolean usedDiskSince(ProcessActivity before) {
        return !OsProcess.HAS_PROC
                || usage.values().stream().anyMatch(ProcessUsage::waitsForDisk)
                || rate(before, ProcessUsage::bytes) >= BYTES_PER_SECOND
                || (!ProcessUsage.COUNTS_BYTES && usedProcessorSince(before));
    }

    public boolean workedSince(ProcessActivity before) {
        return usedDiskSince(before) || usedProcessorSince(before);
    }

    private boolean usedProcessorSince(ProcessActivity before) {
        return rate(before, ProcessUsage::ticks) >= TICKS_PER_SECOND;
    }

    private double rate(ProcessActivity before, ToLongFunction<ProcessUsage> counter) {
        long sum = 0;
        for (Map.Entry<OsProcess, ProcessUsage> now : usage.entrySet()) {
            ProcessUsage then = before.usage.getOrDefault(now.getKey(), ProcessUsage.NONE);
            sum += Math.max(0, counter.applyAsLong(now.getValue()) - counter.applyAsLong(then));
        }
        return sum * 1e9 / Math.max(1, atNanos - before.atNanos);
    }
}
