package io.tamada.ha.runtime;

import io.tamada.ha.port.Mailbox;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The production mailbox: a set of wake-up reasons guarded by a lock.
public final class WakeUpQueue implements Mailbox {

    /// The maximum number of slices in a long wait.
    private static final int SLICES_MAX = 60;

    private final TimeSource time;
    private final long sliceNanos;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition arrived = lock.newCondition();
    private final EnumSet<WakeReason> waiting = EnumSet.noneOf(WakeReason.class);

    /// @param slice waits are split into slices of this length to detect a host suspend; each slice
    ///   costs a little CPU time
    public WakeUpQueue(TimeSource time, Duration slice) {
        this.time = time;
        this.sliceNanos = slice.toNanos();
    }

    @Override
    public void post(WakeReason reason) {
        lock.lock();
        try {
            waiting.add(reason);
            arrived.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Set<WakeReason> await(long untilNanos) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (waiting.isEmpty()) {
                long left = untilNanos - time.nanos();
                if (left <= 0) {
                    return Set.of();
                }
                var _ = arrived.awaitNanos(Math.min(left, Math.max(sliceNanos, left / SLICES_MAX)));
            }
            Set<WakeReason> reasons = EnumSet.copyOf(waiting);
            waiting.clear();
            return reasons;
        } finally {
            lock.unlock();
        }
    }
}
