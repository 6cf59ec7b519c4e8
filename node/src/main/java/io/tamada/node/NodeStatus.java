package io.tamada.node;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import org.jspecify.annotations.Nullable;

/// A snapshot of the state of a node.
///
/// @param name the member name
/// @param role the member's role in the cluster
/// @param state the state of PostgreSQL
/// @param primary whether the member holds the leader lease and PostgreSQL accepts writes
/// @param fenced whether a lease guard or a watchdog stops PostgreSQL if this JVM is killed or
///   frozen
/// @param alarm a problem that requires an operator, or null
/// @param details the full status of the HA loop
public record NodeStatus(
        String name,
        MemberRole role,
        PostgresState state,
        boolean primary,
        boolean fenced,
        @Nullable String alarm,
        HaStatus details) {

    static NodeStatus of(HaNode node) {
        HaStatus now = node.status();
        boolean primary =
                now.postgres() instanceof LocalPostgres.Primary
                        && now.role() == MemberRole.PRIMARY
                        && now.isLeaderAt(node.time().nanos());
        return new NodeStatus(
                now.member().name().value(),
                now.role(),
                now.state(),
                primary,
                node.isFenced(),
                now.alarm(),
                now);
    }

    @Override
    public String toString() {
        return name
                + ": "
                + role
                + ", "
                + state
                + (fenced ? "" : ", unfenced")
                + (alarm == null ? "" : ", " + alarm);
    }
}
