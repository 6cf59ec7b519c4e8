package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.ctl.CtlError;
import io.tamada.ha.model.MemberStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Selects the member for `dsn` and `query`.
final class OneMember {

    private OneMember() {}

    /// @param role null for the leader, unless a name is given
    /// @return null when there is none
    static @Nullable MemberStatus find(
            ClusterClient cluster, @Nullable RoleFilter role, @Nullable String name) {
        check(role, name);
        return find(cluster.snapshots(), role, name);
    }

    static @Nullable MemberStatus find(
            List<ClusterSnapshot> groups, @Nullable RoleFilter role, @Nullable String name) {
        for (ClusterSnapshot view : groups) {
            for (MemberStatus m : view.members()) {
                boolean wanted =
                        name != null
                                ? m.name().value().equals(name)
                                : (role == null ? RoleFilter.LEADER : role).includes(view, m)
                                        && (view.isLeader(m) || !m.isExcludedFromReads());
                if (wanted) {
                    return m;
                }
            }
        }
        return null;
    }

    static void check(@Nullable RoleFilter role, @Nullable String name) {
        if (role != null && name != null) {
            throw new CtlError("--role and --member are mutually exclusive options");
        }
    }
}
