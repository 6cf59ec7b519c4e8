package io.tamada.client;

import org.jspecify.annotations.Nullable;

/// The options of a major upgrade.
///
/// @param binDir the directory of the new PostgreSQL binaries, the same on every host
/// @param wayBack whether one standby keeps the old version until the upgrade is finished, so that
///   a rollback stays possible
/// @param held that standby; null to choose it automatically
public record UpgradeOptions(String binDir, boolean wayBack, @Nullable String held) {

    /// Upgrades to the binaries in this directory, and keeps one standby on the old version for a
    /// rollback.
    public static UpgradeOptions to(String binDir) {
        return new UpgradeOptions(binDir, true, null);
    }

    /// Keeps this standby on the old version.
    public UpgradeOptions holding(String member) {
        return new UpgradeOptions(binDir, true, member);
    }

    /// Upgrades every member at once. There is no rollback after the new primary has started.
    public UpgradeOptions withoutWayBack() {
        return new UpgradeOptions(binDir, false, null);
    }
}
