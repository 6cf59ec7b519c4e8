package io.tamada.ha.runtime;

import io.tamada.ha.port.Mailbox;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// The production mailbox: a set of wake-up reasons for one waiting thread.
///
/// It has no lock, because the application's threads use it too. A virtual thread that is next in
/// line for a lock, but gets no carrier thread, would block all threads behind it.
public final class WakeUpQueue implements Mailbox {

    /// The maximum number of slices in a long wait.
    private static final int SLICES_MAX = 60;

    private final TimeSource time;
    private final long sliceNanos;
    private final Semaphore arrived = new Semaphore(0);

    /// One bit for each reason.
    private final AtomicInteger waiting = new AtomicInteger();

    /// @param slice waits are split into slices of this length to detect a host suspend; each slice
    ///   costs a little CPU time
    public WakeUpQueue(TimeSource time, Duration slice) {
        this.time = time;
        this.sliceNanos = slice.toNanos();
    }

    @Override
    public void post(WakeReason reason) {
        if (waiting.getAndUpdate(bits -> bits | bit(reason)) == 0) {
            arrived.release();
        }
    }

    @Override
    public Set<WakeReason> await(long untilNanos) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        while (true) {
            arrived.drainPermits();
            int bits = waiting.getAndSet(0);
            if (bits != 0) {
                Set<WakeReason> reasons = EnumSet.allOf(WakeReason.class);
                reasons.removeIf(reason -> (bits & bit(reason)) == 0);
                return Collections.unmodifiableSet(reasons);
            }
            long left = untilNanos - time.nanos();
            if (left <= 0) {
                return Set.of();
            }
            long slice = Math.min(left, Math.max(sliceNanos, left / SLICES_MAX));
            var _ = arrived.tryAcquire(slice, TimeUnit.NANOSECONDS);
        }
    }

    @SuppressWarnings("EnumOrdinal") // the bits never leave this object
    private static int bit(WakeReason reason) {
        return 1 << reason.ordinal();
    }
}
