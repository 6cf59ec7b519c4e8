package io.tamada.testkit.internal;

import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.state.BootstrapState.Founders;
import io.tamada.ha.policy.state.Supply;
import io.tamada.ha.policy.state.UpgradeState;
import io.tamada.ha.upgrade.UpgradeView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The components of an observation that the journals of earlier releases do not have.
final class LaterComponents {

    /// The value that a replay assumes for each missing component. The keys are the names of the
    /// record and the component.
    static final Map<String, Object> DEFAULTS =
            Map.ofEntries(
                    Map.entry("Answered.lineage", Lineage.UNKNOWN),
                    Map.entry("Answered.obstacles", Set.of()),
                    Map.entry("BootstrapState.founders", Founders.UNKNOWN),
                    Map.entry("ClusterState.record", ClusterRecord.NONE),
                    Map.entry("ClusterStatus.lineage", Lineage.UNKNOWN),
                    Map.entry("DataFacts.lineage", Lineage.UNKNOWN),
                    Map.entry("Memory.upgrade", UpgradeState.NONE),
                    Map.entry("Observation.upgrade", UpgradeView.NONE),
                    Map.entry("Observation.watchdogMargin", Duration.ZERO),
                    Map.entry("Promote.skipped", List.of()),
                    Map.entry("ReplicationState.stalls", Memory.EMPTY.replication().stalls()),
                    Map.entry("ReplicationState.streams", Memory.EMPTY.replication().streams()),
                    Map.entry("Silent.responded", false),
                    Map.entry("SlotPlan.absent", Set.of()),
                    Map.entry("StandbyState.supply", Supply.UNPROVEN));

    private LaterComponents() {}
}
