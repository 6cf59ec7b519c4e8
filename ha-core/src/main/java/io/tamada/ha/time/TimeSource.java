package io.tamada.ha.time;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/// The engine's two clocks, monotonic and wall-clock time. They are never mixed.
public interface TimeSource {

    /// Returns the nanoseconds since an arbitrary origin on this host.
    ///
    /// The clock is monotonic and includes time during which the host was suspended. Readings are
    /// not comparable between hosts.
    long nanos();

    /// Returns the wall-clock time, for schedules and display. It may jump in either direction, so
    /// it is never used for a lease or a timeout.
    Instant wall();

    /// Acquires a lock within this time, as measured by the monotonic clock.
    ///
    /// @return false on timeout
    default boolean tryLock(Lock lock, Duration atMost) throws InterruptedException {
        return lock.tryLock(atMost.toNanos(), TimeUnit.NANOSECONDS);
    }
}
