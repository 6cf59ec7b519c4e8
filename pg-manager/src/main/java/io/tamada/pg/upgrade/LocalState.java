package io.tamada.pg.upgrade;

import io.tamada.dcs.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.ha.model.SystemId;
import org.jspecify.annotations.Nullable;

/// What this host shows about an upgrade.
///
/// @param work what an upgrade has recorded here; null for nothing
/// @param systemId that of the data directory; null if it has no data
/// @param programs the major version of the programs in use; 0 if unknown, or if there is data
public record LocalState(
        @Nullable Work work, @Nullable SystemId systemId, int programs, Server server) {

    /// The server on the data directory.
    public enum Server {
        STOPPED,
        STANDBY,
        PRIMARY
    }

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
            boolean started) {}

    public Stage stage() {
        return work == null ? Stage.NONE : work.stage();
    }
}
