package io.tamada.node.upgrade;

import io.tamada.dcs.upgrade.UpgradeRecord;

/// The next thing that a member does about an upgrade.
sealed interface UpgradeAction {

    /// Nothing is to be done until the record changes.
    record Idle() implements UpgradeAction {}

    /// Look again soon.
    record Wait(String reason) implements UpgradeAction {}

    /// Stay on the old version, as the way back.
    ///
    /// @param keepsWal whether the other members should still keep the WAL for this one
    record Hold(boolean keepsWal) implements UpgradeAction {}

    /// Terminate the HA engine without touching the server or the lease.
    record SuspendEngine() implements UpgradeAction {}

    /// Start an HA engine that remembers nothing.
    record ResumeEngine() implements UpgradeAction {}

    record AcquireLease() implements UpgradeAction {}

    record ReleaseLease() implements UpgradeAction {}

    /// Replace the record, unless it has changed.
    record Write(UpgradeRecord next) implements UpgradeAction {}

    record Run(UpgradeTask task) implements UpgradeAction {}
}
