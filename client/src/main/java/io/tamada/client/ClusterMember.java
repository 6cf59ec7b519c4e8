package io.tamada.client;

import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.UrlAddress;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A member as it has published itself in the DCS.
///
/// @param name its name
/// @param role its role
/// @param state as `tamadactl list` shows it, such as `running` or `streaming`
/// @param address its PostgreSQL as `host:port`; null when it has published none
/// @param lagBytes how far it is behind the leader's last published position; null when unknown
/// @param details everything that it has published: timeline, tags, pending restart, alarm
public record ClusterMember(
        String name,
        Role role,
        String state,
        @Nullable String address,
        @Nullable Long lagBytes,
        MemberStatus details) {

    /// The roles of `GET /cluster`.
    public enum Role {
        /// It holds the leader lock, and is or becomes the primary.
        LEADER,
        /// It leads a standby cluster.
        STANDBY_LEADER,
        /// Commits wait for it.
        SYNC_STANDBY,
        /// Commits wait for a quorum that it belongs to.
        QUORUM_STANDBY,
        /// An asynchronous standby.
        REPLICA
    }

    static ClusterMember of(GroupView view, MemberStatus member) {
        UrlAddress address = UrlAddress.of(member.connUrl());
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
