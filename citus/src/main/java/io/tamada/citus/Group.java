package io.tamada.citus;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.DynamicKeys;
import io.tamada.ha.settings.Key;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The servers of a group as they should be registered in Citus.
///
/// @param primary the server that accepts writes; null during a primary change, when nothing may be
///   updated
/// @param standbys the servers available for reads
/// @param retired whether the operator wants the group removed from Citus
record Group(
        int number, @Nullable NodeAddress primary, Set<NodeAddress> standbys, boolean retired) {

    /// The number of the coordinator group.
    static final int COORDINATOR = 0;

    /// The key in a worker group's dynamic configuration.
    private static final Key.Flag RETIRED = DynamicKeys.CITUS_RETIRED;

    Group {
        standbys = Set.copyOf(standbys);
    }

    /// Builds a worker group from the status that its members publish.
    ///
    /// @param promoted the member that last announced that it accepts writes; null if none has
    static Group of(int number, ClusterView view, @Nullable MemberName promoted) {
        boolean retired =
                view.config() != null
                        && Values.bool(view.config().value().at(RETIRED.path()))
                                .orElse(RETIRED.defaultValue());
        MemberStatus leader = view.leaderMember();
        if (leader == null
                || !(leader.name().equals(promoted)
                        || (leader.isPrimary() && leader.isRunning()))) {
            return new Group(number, null, Set.of(), retired);
        }
        return new Group(
                number, NodeAddress.of(leader.connUrl()), standbys(view, leader.name()), retired);
    }

    /// Builds the coordinator group on its primary, whose published status may be older.
    static Group coordinator(ClusterView view, MemberSettings primary) {
        return new Group(
                COORDINATOR,
                NodeAddress.of(primary.connUrl()),
                standbys(view, primary.name()),
                false);
    }

    private static Set<NodeAddress> standbys(ClusterView view, MemberName leader) {
        Set<NodeAddress> standbys = new HashSet<>();
        for (MemberStatus member : view.members().values()) {
            NodeAddress address = NodeAddress.of(member.connUrl());
            if (address != null
                    && !member.name().equals(leader)
                    && member.isRunning()
                    && !member.tags().noLoadBalance()) {
                standbys.add(address);
            }
        }
        return standbys;
    }
}
