package io.tamada.client;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// The state of the current or last major upgrade.
///
/// @param members what each member has done or is doing, for people
/// @param note why the upgrade was rolled back, or what is left to do; may be empty
public record UpgradeStatus(
        Phase phase, int oldVersion, int newVersion, Map<String, String> members, String note) {

    /// The steps of an upgrade, in order.
    public enum Phase {
        /// The leader creates the new cluster, while clients are served.
        PREPARING,
        /// The old primary shuts down.
        STOPPING,
        /// `pg_upgrade` runs.
        CONVERTING,
        /// The new primary starts. From here on a rollback can discard commits.
        OPENING,
        /// The new version serves clients. The upgrade can be finished or rolled back.
        UPGRADED,
        /// The upgrade has been finished, and can no longer be rolled back.
        FINISHED,
        /// A rollback is in progress.
        REVERTING,
        /// The old version serves clients again.
        ROLLED_BACK
    }

    public UpgradeStatus {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
    }
}
