package io.tamada.ha.upgrade;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Work of a major upgrade on this member. It never starts or stops the server.
///
/// @param record the record from which it was decided; null if the DCS has none
/// @param leaderUrl the address of the leader's server; null if it is unknown
public record UpgradeStep(
        UpgradeTask task, @Nullable UpgradeRecord record, @Nullable String leaderUrl) {

    /// Returns the record, for a task that is never decided without one.
    public UpgradeRecord upgrade() {
        return Objects.requireNonNull(record);
    }
}
