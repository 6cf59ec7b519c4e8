package io.tamada.node.upgrade;

import io.tamada.ha.HaAgentBuilder;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.port.PeerClient;
import io.tamada.ha.port.Watchdog;
import io.tamada.ha.time.TimeSource;
import io.tamada.node.pooler.Poolers;
import io.tamada.pg.PostgresManager;
import io.tamada.pg.upgrade.LocalUpgrade;
import org.jspecify.annotations.Nullable;

/// The components of a member that outlive its engines.
///
/// @param software the name and version for the member key
/// @param poolers null without PgBouncer
public record MemberParts(
        MemberName name,
        DistributedConfigStore store,
        PeerClient peers,
        Watchdog watchdog,
        TimeSource time,
        String software,
        LocalUpgrade disk,
        LocalServer server,
        @Nullable Poolers poolers,
        Engines engines) {

    /// Sets up an engine, apart from its DCS, its peers and its watchdog.
    @FunctionalInterface
    public interface Engines {
        HaAgentBuilder builder(PostgresManager manager, ClusterSettings settings);
    }
}
