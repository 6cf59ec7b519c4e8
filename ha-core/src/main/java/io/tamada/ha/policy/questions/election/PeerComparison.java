package io.tamada.ha.policy.questions.election;

import io.tamada.ha.health.Objection;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.MemberName;

/// Describes a peer for the log and the journal. It decides nothing.
final class PeerComparison {

    private PeerComparison() {}

    static String of(Eligibility rules, ElectionConditions race, Contender peer, Contender me) {
        if (!peer.answer().inRecovery()) {
            return peer.name() + " still accepts writes";
        }
        String where = describePosition(peer, me);
        if (!peer.isCandidate()) {
            Objection first = peer.objections().getFirst();
            // The sentence about an obstacle already says that the member cannot be promoted.
            return first.reason() == Objection.Reason.OBSTACLE
                    ? where + " but " + first.sentence()
                    : where + " but may not be promoted: it " + first.sentence();
        }
        boolean sameBranch =
                !peer.wal().isLaterThan(me.wal())
                        && !me.wal().isLaterThan(peer.wal())
                        && !peer.wal().relationTo(me.wal()).isDiverged();
        if (sameBranch && peer.position().isAfter(me.position())) {
            return describeAhead(rules, peer, me);
        }
        if (!sameBranch || race.overdue() || !peer.position().equals(me.position())) {
            return where;
        }
        if (Ranking.site(peer, rules.view(), race.request())
                > Ranking.site(me, rules.view(), race.request())) {
            return peer.name() + " is at the same position, and its site is preferred";
        }
        return peer.priority() > me.priority()
                ? "%s has equally tolerable WAL position and priority %s, while this node has priority %s"
                        .formatted(peer.name(), peer.priority(), me.priority())
                : where;
    }

    private static String describeAhead(Eligibility rules, Contender peer, Contender me) {
        if (!rules.isSynchronous() || !rules.view().sync().value().isLeader(peer.name())) {
            return "Wal position of %s is ahead of my wal position: %s versus %s"
                    .formatted(peer.name(), peer.position(), me.position());
        }
        boolean far =
                peer.position().minus(me.position()) > rules.settings().maximumLagOnFailover();
        return "%s is the former leader and is ahead%s at %s"
                .formatted(
                        peer.name(),
                        far ? " by more than maximum_lag_on_failover," : "",
                        peer.position());
    }

    private static String describePosition(Contender peer, Contender me) {
        MemberName name = peer.name();
        if (peer.wal().relationTo(me.wal()).isDiverged()) {
            return "%s is on another branch, at %s of timeline %s%s"
                    .formatted(
                            name,
                            peer.position(),
                            peer.wal().timeline(),
                            Ranking.beganLater(peer, me) ? ", which began later" : "");
        }
        if (peer.wal().isLaterThan(me.wal()) || me.wal().isLaterThan(peer.wal())) {
            return "%s is on timeline %s, the local timeline is %s"
                    .formatted(name, peer.wal().timeline(), me.wal().timeline());
        }
        if (peer.position().isAfter(me.position())) {
            return name + " is ahead at " + peer.position();
        }
        if (peer.answer().replaying()) {
            return name + " is still replaying its local WAL and may be past " + peer.position();
        }
        return peer.position().equals(me.position())
                ? name + " is at the same position: " + me.position()
                : "%s is behind: %s, the local position is %s"
                        .formatted(name, peer.position(), me.position());
    }
}
