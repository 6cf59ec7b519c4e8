package io.tamada.ha.upgrade;

import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.TaskResult;
import org.jspecify.annotations.Nullable;

/// A [PostgresControl] that supports major upgrades. An engine with any other control ignores
/// upgrades.
public interface UpgradeControl extends PostgresControl {

    /// Reads the local files, on the engine thread.
    ///
    /// @param record null if the DCS has none; the version of the programs is not needed then
    LocalState upgradeState(@Nullable UpgradeRecord record) throws InterruptedException;

    /// Runs a step on a background thread, one at a time. An interrupt cancels it.
    TaskResult run(UpgradeStep step);
}
