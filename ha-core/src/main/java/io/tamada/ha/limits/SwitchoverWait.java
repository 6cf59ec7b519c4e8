package io.tamada.ha.limits;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// How long a primary keeps serving after a switchover request, while the candidate becomes a
/// synchronous standby and the standbys replay their backlog. Whoever waits for the result must
/// allow for it.
public final class SwitchoverWait {

    /// How long Tamada's clients wait for the outcome, unless their caller sets a shorter timeout.
    public static final Duration OUTCOME_TIMEOUT = Duration.ofMinutes(15);

    private SwitchoverWait() {}

    /// Returns the longest wait. It is shorter for a request with a maximum gap, which is refused
    /// when the time is up.
    public static Duration of(@Nullable Duration maxGap) {
        return Duration.ofSeconds(maxGap == null ? 60 : 20);
    }
}
