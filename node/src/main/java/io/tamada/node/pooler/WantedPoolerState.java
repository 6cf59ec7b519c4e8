package io.tamada.node.pooler;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.time.Deadline;
import org.jspecify.annotations.Nullable;

/// The wanted state of a member's PgBouncer instances.
///
/// @param target null until a leader has been seen; it stays while the cluster has none
/// @param hold null if clients should be served
record WantedPoolerState(@Nullable PoolerTarget target, @Nullable RequestedPause hold) {

    static final WantedPoolerState UNKNOWN = new WantedPoolerState(null, null);

    /// A pause that a leader has requested.
    ///
    /// @param until when it ends at the latest
    record RequestedPause(MemberName leader, Deadline until) {}

    WantedPoolerState with(@Nullable RequestedPause next) {
        return new WantedPoolerState(target, next);
    }

    /// Returns the wanted state for a new view of the cluster. The target changes to the leader
    /// once that accepts clients, which also ends the pause that its predecessor has requested.
    /// During a pause the target changes earlier, in case the resume timer ends the pause.
    ///
    /// @param view read after the pause was requested
    WantedPoolerState after(ClusterView view) {
        MemberStatus leader = view.leaderMember();
        String url = leader == null ? null : leader.connUrl();
        if (leader == null || url == null || (hold == null && !acceptsClients(leader))) {
            return this;
        }
        boolean succeeded =
                hold != null && !hold.leader().equals(leader.name()) && acceptsClients(leader);
        Incarnation incarnation =
                Incarnation.of(
                        view.systemId(), leader, target == null ? null : target.incarnation());
        return new WantedPoolerState(
                new PoolerTarget(leader.name(), url, incarnation), succeeded ? null : hold);
    }

    /// Whether the leader accepts clients as the primary or the standby leader. A leader with the
    /// role `promoted` is still in recovery.
    static boolean acceptsClients(@Nullable MemberStatus leader) {
        return leader != null
                && leader.isRunning()
                && leader.knownRole()
                        .filter(role ->
                                role == MemberRole.PRIMARY || role == MemberRole.STANDBY_LEADER)
                        .isPresent();
    }
}
