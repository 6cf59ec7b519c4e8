package io.tamada.client.internal;

import io.tamada.ha.limits.UnreadConfig;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.internal.Sites;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of one cluster, or of one Citus group, as read from the DCS.
///
/// @param group null without Citus
/// @param fromDcs false if the agents have reported it, because the DCS is down
public record GroupView(
        @Nullable Integer group, ClusterView view, ClusterSettings settings, boolean fromDcs) {

    /// The role of the member that last held the leader key. It is used only while the DCS is
    /// unavailable and there is no leader.
    static final String LAST_LEADER = "last_leader";

    static GroupView of(@Nullable Integer group, ClusterView view) {
        // If the DCS has no configuration, the members use the pause setting of their local copies.
        boolean paused = view.members().values().stream().anyMatch(MemberStatus::paused);
        ConfigDocument config =
                view.config() != null
                        ? view.config().value()
                        : ConfigDocument.EMPTY.with("pause", paused ? true : null);
        if (view.unreadConfig() != null) {
            config = UnreadConfig.applyTo(config, view.unreadConfig());
        }
        return new GroupView(group, view, ClusterSettings.of(config), true);
    }

    /// Whether the cluster or group has a member, a leader, a configuration or an initialize key.
    public boolean exists() {
        return !view.members().isEmpty()
                || view.leaderName() != null
                || view.config() != null
                || view.unreadConfig() != null
                || !(view.initialization() instanceof Initialization.Absent);
    }

    /// Like [#exists], but also true if only the keys of an incomplete removal remain.
    public boolean hasKeys() {
        return exists()
                || !view.status().equals(ClusterStatus.UNKNOWN)
                || !view.sync().revision().equals(ClusterView.ABSENT)
                || !view.failsafe().revision().equals(ClusterView.ABSENT)
                || view.failover() != null
                || view.history() != null
                || view.upgrade() != null
                || !view.problems().isEmpty();
    }

    public List<MemberStatus> members() {
        return List.copyOf(view.members().values());
    }

    public @Nullable MemberName leaderName() {
        return view.leaderName();
    }

    public @Nullable MemberStatus leader() {
        return view.leaderMember();
    }

    public boolean isLeader(MemberStatus member) {
        return view.leader().isHeldBy(member.name());
    }

    /// The role as `GET /cluster` names it. Without the DCS, it may also be [#LAST_LEADER] or
    /// `unknown`.
    public String role(MemberStatus member) {
        if (isLeader(member)) {
            return settings.isStandbyCluster() ? "standby_leader" : "leader";
        }
        if (!fromDcs && member.role().equals(LAST_LEADER)) {
            return LAST_LEADER;
        }
        if (!fromDcs && member.role().isEmpty()) {
            return "unknown";
        }
        if (!view.sync().value().lists(member.name())) {
            return "replica";
        }
        return switch (settings.replication()) {
            case ReplicationMode.Asynchronous _ -> "replica";
            case ReplicationMode.Priority _ -> "sync_standby";
            case ReplicationMode.Quorum _ -> "quorum_standby";
        };
    }

    /// The state as `GET /cluster` names it.
    public String state(MemberStatus member) {
        String replication = member.replicationState();
        return role(member).equals("leader") || replication == null || replication.isEmpty()
                ? member.state()
                : replication;
    }

    /// The members that can be named as the candidate.
    ///
    /// @param site null for all sites
    public List<String> candidates(@Nullable String site) {
        return members().stream()
                .filter(m -> !isLeader(m) && !m.tags().noFailover())
                .filter(m -> site == null || site.equals(Sites.of(view, m.name())))
                .map(m -> m.name().value())
                .sorted()
                .toList();
    }

    /// The members, leader first: the order for a request that any member can serve.
    public List<MemberStatus> leaderFirst() {
        return members().stream()
                .sorted((a, b) -> Boolean.compare(isLeader(b), isLeader(a)))
                .toList();
    }
}
