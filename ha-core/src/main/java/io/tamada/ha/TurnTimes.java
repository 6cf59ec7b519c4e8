package io.tamada.ha;

import java.time.Duration;

/// The total time spent in HA cycles since startup, by phase.
///
/// @param turns the number of cycles
/// @param looking time spent reading the DCS and probing PostgreSQL
/// @param deciding time spent in the policy
/// @param acting time spent executing decisions, excluding background tasks
/// @param publishing time spent publishing the member status
public record TurnTimes(
        long turns, Duration looking, Duration deciding, Duration acting, Duration publishing) {

    public static final TurnTimes NONE =
            new TurnTimes(0, Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO);
}
