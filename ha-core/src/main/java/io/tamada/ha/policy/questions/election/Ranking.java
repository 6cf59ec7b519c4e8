package io.tamada.ha.policy.questions.election;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.internal.Sites;
import io.tamada.ha.model.internal.WalHistory.Relation;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The order of the candidates of a [Ballot]. It compares one key for each, so it has no cycle in
/// which candidates could wait for each other.
final class Ranking {

    /// Orders promotions that took the same number. Clocks may differ, so this never counts as
    /// proof.
    private static final Comparator<Lineage.Promotion> BY_TIME =
            Comparator.comparingLong(Lineage.Promotion::id).thenComparing(Lineage.Promotion::at);

    private Ranking() {}

    /// Returns the order in which the best comes first: the latest timeline, the latest promotion
    /// to that number, the most WAL, and then the preferences, unless they have expired.
    static Comparator<Contender> of(List<Contender> all, ClusterView view, Race race) {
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

    /// A member that reports no timeline is placed by its position alone.
    private static int timeline(Contender c, List<Contender> all) {
        return c.wal().timeline() > 0
                ? c.wal().timeline()
                : all.stream()
                        .filter(other -> !other.position().isAfter(c.position()))
                        .mapToInt(other -> other.wal().timeline())
                        .max()
                        .orElse(0);
    }

    /// Counts the others whose timeline has the same number from a later promotion.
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
