package io.tamada.ha.policy.questions.election;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.model.internal.WalHistory.Relation;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The order of the candidates of a [Ballot]. Each candidate has one sort key, so the order has no
/// cycle in which candidates could wait for each other.
final class Ranking {

    /// Orders promotions to the same timeline number by their time. Clocks may differ, so this is
    /// only a tie-breaker and never a proof.
    private static final Comparator<Lineage.Promotion> BY_TIME =
            Comparator.comparingLong(Lineage.Promotion::id).thenComparing(Lineage.Promotion::at);

    private Ranking() {}

    /// Returns the order with the best candidate first. It compares the timeline, then the time of
    /// the promotion to that timeline, and then the WAL position. During the first ttl of the
    /// election, ties are broken by the requested candidate, the site and the failover priority.
    static Comparator<Contender> of(
            List<Contender> all, ClusterView view, ElectionConditions race) {
        Comparator<Contender> order =
                Comparator.comparingInt((Contender c) -> timeline(c, all))
                        .thenComparingLong(c -> -laterPromotions(c, all))
                        .thenComparing(Contender::position);
        if (!race.overdue()) {
            FailoverRequest request = race.request();
            order =
                    order.thenComparing(c -> request != null && c.name().equals(request.target()))
                            .thenComparingInt(c -> site(c, view, request))
                            .thenComparingInt(Contender::priority);
        }
        return order.reversed();
    }

    static int site(Contender c, ClusterView view, @Nullable FailoverRequest request) {
        return Sites.rank(view, c.name(), request == null ? null : request.site());
    }

    /// Returns the timeline by which a member is ranked. A member that reports none is ranked by
    /// its position alone.
    private static int timeline(Contender c, List<Contender> all) {
        return c.wal().timeline() > 0
                ? c.wal().timeline()
                : all.stream()
                        .filter(other -> !other.position().isAfter(c.position()))
                        .mapToInt(other -> other.wal().timeline())
                        .max()
                        .orElse(0);
    }

    /// Counts the other members that have the same timeline number from a later promotion.
    private static long laterPromotions(Contender c, List<Contender> all) {
        return all.stream().filter(other -> beganLater(other, c)).count();
    }

    static boolean beganLater(Contender one, Contender other) {
        return one.wal().timeline() == other.wal().timeline()
                && one.wal().relationTo(other.wal()) == Relation.SAME_NUMBER_OTHER_PROMOTION
                && BY_TIME.compare(latest(one), latest(other)) > 0;
    }

    private static Lineage.Promotion latest(Contender c) {
        return c.answer().lineage().promotions().getLast();
    }
}
