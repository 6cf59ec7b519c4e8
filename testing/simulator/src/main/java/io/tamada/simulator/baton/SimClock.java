package io.tamada.simulator.baton;

import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.Lock;

/// A simulated host's clocks. The monotonic clock runs at its own rate; the wall clock can jump.
public final class SimClock implements TimeSource {

    private static final Instant EPOCH = Instant.parse("2030-01-01T00:00:00Z");

    private static final long LOCK_POLL_NANOS = 1_000_000;

    private final BatonScheduler scheduler;
    private double rate = 1;
    private long worldAtChange;
    private long localAtChange;
    private long wallOffsetNanos;

    /// @param startNanos the monotonic clock's first reading, since hosts boot at different times
    public SimClock(BatonScheduler scheduler, long startNanos) {
        this.scheduler = scheduler;
        this.worldAtChange = scheduler.nowNanos();
        this.localAtChange = startNanos;
    }

    /// Sets the rate, in local seconds per second of virtual time.
    public void runAt(double newRate) {
        long local = nanos();
        worldAtChange = scheduler.nowNanos();
        localAtChange = local;
        rate = newRate;
    }

    /// Steps the wall clock. The monotonic clock is unaffected.
    public void jumpWall(long nanos) {
        wallOffsetNanos += nanos;
    }

    @Override
    public long nanos() {
        return localAtChange + Math.round((scheduler.nowNanos() - worldAtChange) * rate);
    }

    /// The virtual time at which this clock will read `localNanos`, at its present rate.
    public long worldNanosAt(long localNanos) {
        double ahead = (localNanos - localAtChange) / rate;
        return ahead > 4e18 ? Long.MAX_VALUE / 2 : worldAtChange + (long) Math.ceil(ahead);
    }

    @Override
    public Instant wall() {
        return EPOCH.plusNanos(scheduler.nowNanos() + wallOffsetNanos);
    }

    /// Polls in virtual time. A timed wait of the JDK would end by the real clock, on another
    /// thread.
    @Override
    public boolean tryLock(Lock lock, Duration atMost) throws InterruptedException {
        long until = nanos() + atMost.toNanos();
        while (!lock.tryLock()) {
            if (nanos() - until >= 0) {
                return false;
            }
            Reply.pause(scheduler, LOCK_POLL_NANOS);
        }
        return true;
    }
}
