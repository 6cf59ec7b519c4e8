package io.tamada.client;

import io.tamada.dcs.health.ClusterHealth;
import io.tamada.ha.dcs.ClusterId;
import java.util.Optional;

/// One cluster, or one Citus group, in [ClientBuilder#clusters()].
///
/// @param id the argument for [ClientBuilder#open(ClusterId)]
/// @param state the members, as the DCS shows them
/// @param health the verdict of [ClusterClient#health()]
public record ClusterSummary(ClusterId id, ClusterState state, ClusterHealth health) {

    /// Returns the name of the member that holds the leader lease, if there is one.
    public Optional<String> leader() {
        return state.leader().map(ClusterMember::name);
    }
}
