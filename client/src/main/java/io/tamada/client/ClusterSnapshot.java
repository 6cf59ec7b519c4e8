package io.tamada.client;

import io.tamada.client.internal.GroupView;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Everything that was known about a cluster, or about one Citus group, at one moment.
public final class ClusterSnapshot {
    final GroupView group;
    private final ClientException.@Nullable Unavailable outage;

    ClusterSnapshot(GroupView group) {
        this(group, null);
    }

    ClusterSnapshot(GroupView group, ClientException.@Nullable Unavailable outage) {
        this.group = group;
        this.outage = outage;
    }

    /// Returns the Citus group; null without Citus.
    public @Nullable Integer group() {
        return group.group();
    }

    /// Returns why the DCS could not be read, if the agents have reported this state instead. The
    /// list of members may then be outdated, and no change can be based on it.
    public Optional<ClientException.Unavailable> outage() {
        return Optional.ofNullable(outage);
    }

    /// Returns whether the DCS has any trace of the cluster or group.
    public boolean exists() {
        return group.exists();
    }

    /// Returns the keys of the DCS.
    public ClusterView view() {
        return group.view();
    }

    /// Returns the dynamic configuration, with the defaults.
    public ClusterSettings settings() {
        return group.settings();
    }

    /// Returns the members, sorted by name.
    public List<MemberStatus> members() {
        return group.members();
    }

    /// Returns the holder of the leader key; null if there is none.
    public @Nullable MemberName leaderName() {
        return group.leaderName();
    }

    /// Returns the leader; null if there is none, or if it has not published its state.
    public @Nullable MemberStatus leader() {
        return group.leader();
    }

    /// Returns whether this member holds the leader key.
    public boolean isLeader(MemberStatus member) {
        return group.isLeader(member);
    }

    /// Returns a member's role as `GET /cluster` names it. During an [#outage()] it may also be
    /// `last_leader` or `unknown`.
    public String role(MemberStatus member) {
        String role = group.role(member);
        return role.equals("leader") && member.isPromoting() ? MemberRole.PROMOTED.text() : role;
    }

    /// Returns a member's state as `GET /cluster` names it.
    public String state(MemberStatus member) {
        return group.state(member);
    }

    /// Returns the members that a switchover or failover may name, sorted by name.
    ///
    /// @param site null for all sites
    public List<String> candidates(@Nullable String site) {
        return group.candidates(site);
    }

    /// Returns the state on which a change can be based.
    ///
    /// @throws ClientException.Unavailable if this snapshot comes from the agents and not from the
    ///   DCS
    GroupView fromDcs() {
        if (outage != null) {
            throw outage;
        }
        return group;
    }

    /// Lists the members with their roles and states. The configuration is left out.
    @Override
    public String toString() {
        return "ClusterSnapshot[%smembers=%s, paused=%s, fromDcs=%s]"
                .formatted(
                        group() == null ? "" : "group=" + group() + ", ",
                        members().stream()
                                .map(m -> "%s (%s, %s)".formatted(m.name(), role(m), state(m)))
                                .toList(),
                        settings().paused(),
                        outage == null);
    }
}
