package io.tamada.ha.limits;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// How long a primary keeps serving after a switchover request, while the candidate becomes a
/// synchronous standby and the standbys replay their backlog. Whoever waits for the result must
/// allow for it.
public final class SwitchoverWait {

    /// How long our own clients wait for the outcome, unless their caller has less time.
    public static final Duration OUTCOME = Duration.ofMinutes(15);

    private SwitchoverWait() {}

    /// A request with a maximum gap is refused after this time, so it waits less long.
    public static Duration of(@Nullable Duration maxGap) {
        return Duration.ofSeconds(maxGap == null ? 60 : 20);
    }
}
