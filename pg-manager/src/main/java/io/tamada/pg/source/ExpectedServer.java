package io.tamada.pg.source;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.pg.format.SourceHistory;
import io.tamada.pg.sql.RemoteSession;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The facts that distinguish one member's server from those of the other members, which all have
/// the same system identifier.
///
/// @param connUrl the address that the member publishes
/// @param started when its postmaster was started; null if unknown
/// @param others the remaining members of the cluster
public record ExpectedServer(
        String connUrl,
        SystemId systemId,
        boolean inRecovery,
        @Nullable Instant started,
        Set<MemberName> others) {
    /// Compares the connected server with the expected one. It uses `SHOW`, because a replication
    /// connection accepts no queries.
    ///
    /// @return how the server differs; null if it may be the expected one
    @Nullable String differenceFrom(RemoteSession replication) throws SQLException {
        if (!SourceHistory.Identity.of(replication).systemId().equals(systemId.value())) {
            return "belongs to another cluster";
        }
        if (replication.major() < 12) {
            return null;
        }
        if ("off".equals(replication.one("SHOW transaction_read_only"))) {
            return inRecovery ? "is a primary" : null;
        }
        String slot = replication.one("SHOW primary_slot_name");
        return others.stream()
                .filter(other -> SlotNames.of(other).equals(slot))
                .map(other -> "is that of " + other)
                .findFirst()
                .orElse(null);
    }
}
