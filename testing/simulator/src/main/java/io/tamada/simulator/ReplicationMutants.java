package io.tamada.simulator;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.simulator.world.PostgresPort;
import java.util.List;

/// Mutants that expect more of PostgreSQL's replication than it does.
final class ReplicationMutants {
    private ReplicationMutants() {}

    static List<Variant> all() {
        return List.of(
                PolicyMutant.deciding(
                        "diverged-connects",
                        "a standby that cannot be rewound is pointed at the leader",
                        ReplicationMutants::connectDiverged),
                PolicyMutant.seeing(
                        "connects-before-promotion",
                        "a standby connects to the winner of an election, which may have less WAL",
                        ReplicationMutants::winnerHasAll),
                PolicyMutant.holding(
                        "queries-hold-replay",
                        "a standby for which commits wait lets its queries finish",
                        (_, d) -> d.rule() == Rule.END_CONFLICTS),
                ServerMutant.planted(
                        "resent-segment-is-left",
                        "a server is started or promoted with a segment that was sent again only in part",
                        PostgresPort::leaveResentSegments));
    }

    private static Decision connectDiverged(Observation o, Decision decision) {
        if (o.memory().rewind().divergence() == null
                || o.memory().rewind().isUnrewindable()
                || !(o.postgres() instanceof LocalPostgres.Standby)) {
            return decision;
        }
        if (decision.rule() == Rule.DIVERGED_FOR_GOOD && !o.evidence().has(Rule.FOLLOW)) {
            return new Decision.Operate(
                    Rule.FOLLOW,
                    new PostgresOrder.Follow(
                            Upstreams.ofMember(o.viewOrEmpty().leaderMember()), false));
        }
        return decision.rule() == Rule.FOLLOW ? PolicyMutant.rest(decision) : decision;
    }

    private static Observation winnerHasAll(Observation o) {
        MemberStatus winner = o.viewOrEmpty().leaderMember();
        return winner != null
                        && !winner.isPrimary()
                        && o.postgres() instanceof LocalPostgres.Standby own
                ? Lies.view(o, b -> b.member(winner.toBuilder().position(own.position()).build()))
                : o;
    }
}
