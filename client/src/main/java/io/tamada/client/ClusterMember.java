package io.tamada.client;

import io.tamada.client.internal.GroupView;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A member as published in the DCS.
///
/// @param name the member name
/// @param role the role in the cluster
/// @param state the state as shown by `tamadactl list`, such as `running` or `streaming`
/// @param address the PostgreSQL address as `host:port`; null if not published
/// @param lagBytes the lag behind the leader's last published position; null if unknown
/// @param details all published data, including the timeline, tags, pending restart and alarm
public record ClusterMember(
        String name,
        Role role,
        String state,
        @Nullable String address,
        @Nullable Long lagBytes,
        MemberStatus details) {

    /// The roles of `GET /cluster`.
    public enum Role {
        /// Holds the leader key, and is the primary or is being promoted.
        LEADER,
        /// The leader of a standby cluster.
        STANDBY_LEADER,
        /// A synchronous standby.
        SYNC_STANDBY,
        /// A standby that takes part in quorum commit.
        QUORUM_STANDBY,
        /// An asynchronous standby.
        REPLICA
    }

    static ClusterMember of(GroupView view, MemberStatus member) {
        ServerAddress address = ServerAddress.of(member.connUrl());
        Lsn position = member.position();
        Long lag =
                position == null || position.isZero()
                        ? null
                        : Long.valueOf(Math.max(0, view.view().status().optime().minus(position)));
        return new ClusterMember(
                member.name().value(),
                Role.valueOf(view.role(member).toUpperCase(Locale.ROOT)),
                view.state(member),
                address == null ? null : address.toString(),
                lag,
                member);
    }
}
