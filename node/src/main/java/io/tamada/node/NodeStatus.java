package io.tamada.node;

import io.tamada.ha.HaNode;
import io.tamada.ha.HaStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.PostgresState;
import org.jspecify.annotations.Nullable;

/// The state of a node at one moment.
///
/// @param name the member's name
/// @param role its role in the cluster
/// @param state the state of its PostgreSQL
/// @param primary it holds the leader lease and PostgreSQL accepts writes
/// @param fenced a lease guard or a watchdog stops PostgreSQL if this JVM is killed or frozen
/// @param alarm a problem that needs an operator; null when there is none
/// @param details everything that the HA loop knows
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
