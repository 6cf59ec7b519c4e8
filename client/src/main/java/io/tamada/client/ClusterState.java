package io.tamada.client;

import io.tamada.client.internal.GroupView;
import java.util.List;
import java.util.Optional;

/// A snapshot of the cluster state.
///
/// @param members the members, sorted by name
/// @param paused whether automatic failover is disabled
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

    /// Returns the leader or standby leader, if there is one.
    public Optional<ClusterMember> leader() {
        return members.stream()
                .filter(member ->
                        member.role() == ClusterMember.Role.LEADER
                                || member.role() == ClusterMember.Role.STANDBY_LEADER)
                .findFirst();
    }
}
