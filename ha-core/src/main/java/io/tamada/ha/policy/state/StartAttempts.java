package io.tamada.ha.policy.state;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Revision;
import io.tamada.ha.policy.Observed;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The consecutive starts after which the server did not stay up. A successful start is counted
/// too, because the server may crash right after it.
///
/// @param lastNanos when the last one ended
/// @param configuration the revision of the dynamic configuration at that time; null if unknown
public record StartAttempts(int count, long lastNanos, @Nullable Revision configuration) {

    private static final int WITHOUT_DELAY = 5;
    private static final Duration STAYED_UP = Duration.ofSeconds(10);
    private static final long DELAY_FIRST_SECONDS = 4;
    private static final long DELAY_MAX_SECONDS = 30;

    static StartAttempts incremented(Observed seen, @Nullable StartAttempts before) {
        return new StartAttempts(
                before == null ? 1 : before.count + 1, seen.now(), configuration(seen));
    }

    private static @Nullable Revision configuration(Observed seen) {
        var config = seen.viewOrEmpty().config();
        return config == null ? null : config.revision();
    }

    /// Whether the server has stayed up, or a new configuration may have removed the cause.
    boolean shouldReset(Observed seen) {
        Revision now = configuration(seen);
        return (now != null && !now.equals(configuration))
                || (seen.postgres().running() != null
                        && seen.now() - lastNanos >= STAYED_UP.toNanos());
    }

    /// Returns the alarm for a server that keeps crashing after its start; null if there is none. A
    /// start that fails has a separate alarm, which includes the server's error.
    public static @Nullable Finding problem(Observed seen, @Nullable StartAttempts attempts) {
        return attempts != null
                        && attempts.count >= WITHOUT_DELAY
                        && seen.postgres() instanceof LocalPostgres.Stopped stopped
                        && stopped.lastFailure() == null
                ? AlarmCode.START_FAILED.finding(
                        attempts.text(),
                        "check the PostgreSQL log and fix the cause, and the agent will retry automatically")
                : null;
    }

    private String text() {
        return "PostgreSQL has not stayed up after " + count + " starts";
    }

    /// Returns why the next start must wait; null if it need not.
    public @Nullable String delay(Observed seen) {
        if (count < WITHOUT_DELAY) {
            return null;
        }
        long seconds =
                Math.min(
                        DELAY_MAX_SECONDS,
                        DELAY_FIRST_SECONDS << Math.min(count - WITHOUT_DELAY, 8));
        return seen.hasElapsed(lastNanos, Duration.ofSeconds(seconds))
                ? null
                : text() + ", so the next one is delayed by " + seconds + " s";
    }
}
