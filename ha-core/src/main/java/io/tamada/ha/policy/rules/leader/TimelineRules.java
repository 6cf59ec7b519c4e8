package io.tamada.ha.policy.rules.leader;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.FailoverRequests;
import io.tamada.ha.policy.questions.election.LosslessEnds;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.LeaderState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Rules that reserve a timeline number before a promotion, and withdraw a reservation that was not
/// used. See [Timelines].
public final class TimelineRules {

    private static final Duration SOON = Duration.ofMillis(200);

    private TimelineRules() {}

    /// @return null once this member holds a reservation
    public static @Nullable Decision reserve(
            DecisionContext d, ClusterView view, LocalPostgres.Standby standby) {
        Timeline own = standby.server().timeline();
        if (own == null) {
            return null;
        }
        int used =
                Math.max(
                        Math.max(own.value(), d.seen.data().newestTimeline()),
                        Math.max(
                                Timelines.published(view),
                                d.memory.cluster.known().progress().timeline()));
        ClusterStatus.Reservation last = view.status().reservation();
        if (last != null && last.member().equals(d.me()) && last.timeline().value() > used) {
            return null;
        }
        if (!d.hasNotFired(Rule.RESERVE_TIMELINE)) {
            return d.holdFor(SOON, Rule.TIMELINE_NOT_RESERVED);
        }
        Timeline next = Timeline.of(Math.max(used, Timelines.reserved(view)) + 1);
        ClusterStatus.Reservation reservation = new ClusterStatus.Reservation(next, d.me());
        d.memory.leader =
                d.memory.leader.withUnusedNumber(new LeaderState.UnusedNumber(reservation, last));
        ClusterStatus status =
                view.status()
                        .withReservation(reservation)
                        .withLosslessEnds(
                                LosslessEnds.withPromotion(d, view, own, standby.position()));
        Lsn acknowledged = status.acknowledged();
        if (acknowledged != null
                && acknowledged.isAfter(standby.position())
                && acceptsLoss(d, view)) {
            // The acknowledged position is lowered, so that the accepted loss does not exclude this
            // member from the next election.
            status = status.withAcknowledged(standby.position());
        }
        return d.overwrite(Rule.RESERVE_TIMELINE, new DcsEntry.Status(status), next);
    }

    /// Whether an operator has chosen this member, or elections ignore the acknowledged position.
    private static boolean acceptsLoss(DecisionContext d, ClusterView view) {
        return new FailoverRequest.Failover(d.me()).equals(FailoverRequests.dueRequest(d, view))
                || !Eligibility.of(view, d.seen.settings()).isSynchronous();
    }

    /// Withdraws the reservation of a number that no server was asked to use, before the lease is
    /// released. The next leader would otherwise skip the number, and recovery from a streamed WAL
    /// archive ends at such a gap.
    ///
    /// @return null if the reservation stays
    public static @Nullable Decision withdraw(DecisionContext d, ClusterView view) {
        LeaderState.UnusedNumber unused = d.memory.leader.unusedNumber();
        HeldLease lease = d.seen.lease();
        ClusterStatus now = view.status();
        // Enough of the lease must remain, because a write that is applied after its expiry could
        // erase the successor's reservation.
        if (unused == null
                || !unused.own().equals(now.reservation())
                || d.seen.data().newestTimeline() >= unused.own().timeline().value()
                || lease == null
                || lease.remainingAt(d.seen.now())
                                .compareTo(LeaseMargins.promotion(d.effectiveTtl()))
                        < 0
                || !d.hasNotFired(Rule.WITHDRAW_TIMELINE)) {
            return null;
        }
        ClusterStatus before =
                new ClusterStatus(
                        now.optime(),
                        now.slots(),
                        now.retainSlots(),
                        now.lineage(),
                        unused.replaced());
        return d.overwrite(
                Rule.WITHDRAW_TIMELINE, new DcsEntry.Status(before), unused.own().timeline());
    }
}
