package io.tamada.citus;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberStatus;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The servers of a group as they should be registered in Citus.
///
/// @param primary the server that accepts writes; null during a primary change, when nothing may be
///   updated
/// @param standbys the servers available for reads
record Group(int number, @Nullable NodeAddress primary, Set<NodeAddress> standbys) {

    /// The number of the coordinator group.
    static final int COORDINATOR = 0;

    Group {
        standbys = Set.copyOf(standbys);
    }

    /// Builds the group from the status that its members publish.
    static Group of(int number, ClusterView view) {
        MemberStatus leader = view.leaderMember();
        if (leader == null || !leader.isPrimary() || !leader.isRunning()) {
            return new Group(number, null, Set.of());
        }
        return led(number, view, leader);
    }

    /// Builds the group for a leader that has announced that it accepts writes. Its published
    /// status may be older.
    static Group led(int number, ClusterView view, MemberStatus leader) {
        Set<NodeAddress> standbys = new HashSet<>();
        for (MemberStatus member : view.members().values()) {
            NodeAddress address = NodeAddress.of(member.connUrl());
            if (address != null
                    && !member.name().equals(leader.name())
                    && member.isRunning()
                    && !member.tags().noLoadBalance()) {
                standbys.add(address);
            }
        }
        return new Group(number, NodeAddress.of(leader.connUrl()), standbys);
    }
}
