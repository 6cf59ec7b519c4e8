package io.tamada.ctl.output;

import io.tamada.client.ClusterSnapshot;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The replication tree, in top-down order.
public final class Topology {

    /// @param depth 0 for the leader
    public record Placed(MemberStatus member, int depth) {

        public String shownName() {
            return depth == 0
                    ? member.name().value()
                    : "  ".repeat(depth - 1) + "+ " + member.name().value();
        }
    }

    private final ClusterSnapshot view;
    private final Map<MemberName, Placed> placed = new LinkedHashMap<>();

    private Topology(ClusterSnapshot view) {
        this.view = view;
    }

    /// All members without indentation, by name.
    public static List<Placed> flat(ClusterSnapshot view) {
        return view.members().stream().map(m -> new Placed(m, 0)).toList();
    }

    public static List<Placed> of(ClusterSnapshot view) {
        Topology tree = new Topology(view);
        MemberStatus leader = view.leader();
        if (leader != null) {
            tree.place(leader, 0);
        } else {
            tree.placeBelow(null, 1);
        }
        // Members that replicate from each other in a cycle are placed under the root, so that all
        // are listed.
        view.members().forEach(member -> tree.place(member, 1));
        return List.copyOf(tree.placed.values());
    }

    private void place(MemberStatus member, int depth) {
        if (placed.putIfAbsent(member.name(), new Placed(member, depth)) == null) {
            placeBelow(member, depth + 1);
        }
    }

    private void placeBelow(@Nullable MemberStatus upstream, int depth) {
        for (MemberStatus member : view.members()) {
            MemberName from = upstreamOf(member);
            boolean below = upstream == null ? from == null : upstream.name().equals(from);
            if (below && !view.isLeader(member)) {
                place(member, depth);
            }
        }
    }

    private @Nullable MemberName upstreamOf(MemberStatus member) {
        MemberName from = member.tags().replicateFrom();
        boolean exists =
                from != null && !from.equals(member.name()) && view.view().member(from) != null;
        MemberStatus leader = view.leader();
        return exists ? from : leader == null ? null : leader.name();
    }
}
