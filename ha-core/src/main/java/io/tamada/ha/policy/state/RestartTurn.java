package io.tamada.ha.policy.state;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.Observed;
import io.tamada.ha.policy.TaskView;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A standby's claim to restart on its own initiative. Standbys take turns, so that commits always
/// find one.
///
/// A member publishes its claim only if it sees no other, and restarts only if it then reads its
/// own and no other. Of two simultaneous claims, that of the later name is withdrawn. The claim
/// lasts until the standby streams again.
///
/// @param atNanos when the restart was last wanted, or when it began
/// @param used whether the restart has begun
public record RestartTurn(long atNanos, boolean used) {

    /// A claim that is no longer renewed ends.
    private static final Duration UNUSED = Duration.ofSeconds(5);

    /// A standby that does not come back must not block the others for good.
    private static final Duration USED = Duration.ofMinutes(5);

    /// Ends a claim that is over.
    @Nullable RestartTurn next(Observed seen) {
        if (used && seen.task() instanceof TaskView.Running) {
            return this;
        }
        boolean back =
                used
                        && seen.postgres() instanceof LocalPostgres.Standby standby
                        && standby.isStreaming();
        return back || seen.lease() != null || seen.hasElapsed(atNanos, used ? USED : UNUSED)
                ? null
                : this;
    }
}
