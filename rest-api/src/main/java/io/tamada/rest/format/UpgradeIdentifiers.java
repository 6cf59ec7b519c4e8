package io.tamada.rest.format;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets a client without access to the DCS recognize its cluster after a major upgrade or a
/// rollback.
final class UpgradeIdentifiers {

    private UpgradeIdentifiers() {}

    /// Returns the system identifiers of the last upgrade, the old one first.
    ///
    /// @param own the identifier of the member's data
    /// @return empty without an upgrade, or if the cluster has given up this data
    static List<String> of(@Nullable ClusterView view, @Nullable SystemId own) {
        UpgradeRecord record = view == null ? null : UpgradeCodec.decode(view);
        if (record == null || own == null) {
            return List.of();
        }
        SystemId before = record.plan().oldId();
        SystemId after = record.newId();
        boolean upgraded =
                record.phase().isUpgraded()
                        || record.phase() == UpgradeRecord.Phase.OPENING
                        || record.phase() == UpgradeRecord.Phase.RESUMING;
        if (!own.equals(upgraded ? after : before)) {
            return List.of();
        }
        return after == null ? List.of(before.value()) : List.of(before.value(), after.value());
    }
}
