package io.tamada.ha.policy.state;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.Observed;
import io.tamada.ha.policy.TaskView;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A standby's claim to a restart that no operator has requested. Standbys restart one at a time,
/// so that one is always available to confirm commits.
///
/// A member publishes its claim only if it sees no other claim, and restarts only if it then reads
/// back its own claim and no other. If two members claim at the same time, the one whose name sorts
/// later withdraws. The claim lasts until the standby streams again.
///
/// @param atNanos when the restart was last wanted, or when it began
/// @param used whether the restart has begun
public record RestartTurn(long atNanos, boolean used) {

    /// How long a claim lasts if the restart is no longer wanted.
    private static final Duration UNUSED_TIMEOUT = Duration.ofSeconds(5);

    /// How long a claim lasts after the restart has begun. A standby that does not come back must
    /// not block the others forever.
    private static final Duration USED_TIMEOUT = Duration.ofMinutes(5);

    /// Returns the claim for the next decision; null if it has ended.
    @Nullable RestartTurn next(Observed seen) {
        if (used && seen.task() instanceof TaskView.Running) {
            return this;
        }
        boolean back =
                used
                        && seen.postgres() instanceof LocalPostgres.Standby standby
                        && standby.isStreaming();
        return back
                        || seen.lease() != null
                        || seen.hasElapsed(atNanos, used ? USED_TIMEOUT : UNUSED_TIMEOUT)
                ? null
                : this;
    }
}
