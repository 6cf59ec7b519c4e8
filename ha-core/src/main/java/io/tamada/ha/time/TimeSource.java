package io.tamada.ha.time;

import java.time.Instant;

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
}
