package io.tamada.ha.upgrade;

import io.tamada.ha.model.SystemId;
import io.tamada.ha.upgrade.UpgradeRecord.Checkpoint;
import org.jspecify.annotations.Nullable;

/// The state of a major upgrade according to the files on this host.
///
/// @param work the progress that an upgrade has recorded on this host; null if there is none
/// @param systemId the system identifier of the data directory; null if it has no complete data
/// @param programs the major version of the PostgreSQL binaries in use; 0 if unknown, or if there
///   is data
/// @param programsFor the system identifier for which an upgrade chose the binaries; empty if it is
///   not recorded, and null if no upgrade chose them or if there is data
/// @param error why the files cannot be read; null if they can
public record LocalState(
        @Nullable Work work,
        @Nullable SystemId systemId,
        int programs,
        @Nullable String programsFor,
        @Nullable String error) {

    /// The recorded progress.
    ///
    /// @param id the ID of the upgrade
    /// @param newId null while it is unknown
    /// @param checkpoint the last checkpoint of the old data; null unless it was shut down cleanly
    /// @param linked whether the new data shares its table files with the old data
    /// @param started whether a server may have changed the new data since it was put in place
    public record Work(
            String id,
            SystemId oldId,
            @Nullable SystemId newId,
            Stage stage,
            @Nullable Checkpoint checkpoint,
            boolean linked,
            boolean started) {

        /// Whether the new version may have changed the table files of the old data.
        public boolean hasConsumedOldData() {
            return linked && started;
        }
    }

    public static LocalState of(@Nullable Work work, @Nullable SystemId systemId) {
        return new LocalState(work, systemId, 0, null, null);
    }

    public static LocalState unreadable(String error) {
        return new LocalState(null, null, 0, null, error);
    }

    public Stage stage() {
        return work == null ? Stage.NONE : work.stage();
    }
}
