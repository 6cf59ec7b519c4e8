package io.tamada.client;

import io.tamada.client.internal.GroupView;
import java.util.List;
import java.util.Optional;

/// A cluster at one moment.
///
/// @param members sorted by name
/// @param paused automatic failover is switched off
public record ClusterState(List<ClusterMember> members, boolean paused) {

    /// Copies the list.
    public ClusterState {
        members = List.copyOf(members);
    }

    static ClusterState of(GroupView view) {
        return new ClusterState(
                view.members().stream().map(member -> ClusterMember.of(view, member)).toList(),
                view.settings().paused());
    }

    /// The leader or standby leader.
    public Optional<ClusterMember> leader() {
        return members.stream()
                .filter(member ->
                        member.role() == ClusterMember.Role.LEADER
                                || member.role() == ClusterMember.Role.STANDBY_LEADER)
                .findFirst();
    }
}
