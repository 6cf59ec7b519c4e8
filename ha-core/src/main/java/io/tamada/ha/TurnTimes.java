package io.tamada.ha;

import java.time.Duration;

/// The total time spent in HA cycles since startup, by phase.
///
/// @param cycles the number of cycles
/// @param observing time spent reading the DCS and probing PostgreSQL
/// @param deciding time spent in the policy
/// @param acting time spent executing decisions, excluding background tasks
/// @param publishing time spent publishing the member status
public record TurnTimes(
        long cycles, Duration observing, Duration deciding, Duration acting, Duration publishing) {

    public static final TurnTimes NONE =
            new TurnTimes(0, Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO);
}
