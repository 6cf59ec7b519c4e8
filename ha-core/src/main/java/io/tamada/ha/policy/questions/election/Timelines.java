package io.tamada.ha.policy.questions.election;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.internal.WalHistory;
import io.tamada.ha.model.internal.WalHistory.Relation;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.StoreAnswer;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Gives every promotion its own timeline number, and determines from the DCS which timelines
/// belong to the cluster.
///
/// The lease holder reserves the number in `/status` before it is promoted. A higher number
/// therefore means a later election, even if a leader was lost before it published anything else.
public final class Timelines {

    private Timelines() {}

    /// Returns the numbers between the standby's timeline and the reserved one.
    public static List<Timeline> skipped(ClusterView view, LocalPostgres.Standby standby) {
        Timeline own = standby.server().timeline();
        return own == null
                ? List.of()
                : IntStream.range(own.value() + 1, reserved(view)).mapToObj(Timeline::of).toList();
    }

    public static int reserved(ClusterView view) {
        ClusterStatus.Reservation last = view.status().reservation();
        return last == null ? 0 : last.timeline().value();
    }

    /// Whether the DCS was written at or after the election that led to this timeline. It then does
    /// not come from a backup that predates the promotion.
    public static boolean isKnownToDcs(ClusterView view, int timeline) {
        return timeline > 0 && timeline <= Math.max(published(view), reserved(view));
    }

    /// Returns the highest number that the DCS shows as used.
    public static int published(ClusterView view) {
        return Math.max(view.timeline(), view.status().lineage().timeline());
    }

    /// Returns how a member's WAL relates to the history in the leader's member key.
    ///
    /// @param end the end of its WAL; null if unknown
    public static Relation relationToLeader(ClusterView view, Lineage lineage, @Nullable Lsn end) {
        return WalHistory.of(lineage, end).relationTo(WalHistory.of(ofLeader(view), null));
    }

    /// Whether the leader's lineage proves that the leader has all WAL of this standby. That saves
    /// two connections to the leader, during which commits may be waiting. If both are on the same
    /// timeline, it is sufficient that the timeline comes from the same promotion.
    public static boolean isOnLeadersBranch(
            ClusterView view, Lineage mine, LocalPostgres.Standby standby) {
        if (!mine.isKnown()
                || standby.isReplayingLocalWal()
                || mine.timeline() != number(standby.timeline())) {
            return false;
        }
        Lineage.Promotion last = mine.promotions().getLast();
        return (last.id() != 0 || last.timeline().equals(Timeline.FIRST))
                && ofLeader(view).promotions().contains(last)
                && !relationToLeader(view, mine, standby.position()).isDiverged();
    }

    /// Whether the local data and the leader's use one timeline number for different promotions.
    /// One of them was elected while the DCS did not know of the other, so either may have
    /// acknowledged commits.
    public static boolean conflictsWithLeader(Observation seen) {
        return seen.store() instanceof StoreAnswer.Seen(ClusterView view)
                && !view.leader().isHeldBy(seen.me().name())
                && relationToLeader(view, seen.data().lineage(), null)
                        == Relation.SAME_NUMBER_OTHER_PROMOTION;
    }

    /// Whether two lines of a history end the same timeline at the same position.
    public static boolean isSame(TimelineHistory.Switch one, TimelineHistory.Switch other) {
        return one.parent().equals(other.parent()) && one.at().equals(other.at());
    }

    /// Whether both timelines are known, and the first is the later one.
    public static boolean isLater(@Nullable Timeline one, @Nullable Timeline other) {
        return WalHistory.of(Lineage.UNKNOWN, one, null)
                .isLaterThan(WalHistory.of(Lineage.UNKNOWN, other, null));
    }

    private static Lineage ofLeader(ClusterView view) {
        MemberStatus leader = view.leaderMember();
        return leader == null ? Lineage.UNKNOWN : leader.lineage();
    }

    /// Returns the timelines that a standby may follow; empty if the DCS does not show them.
    public static Set<Timeline> ofCluster(ClusterView view, ClusterSettings settings) {
        if (settings.isStandbyCluster() || view.status().optime().isZero()) {
            return Set.of();
        }
        Set<Timeline> all = new HashSet<>();
        all.add(Timeline.of(Math.max(1, view.timeline())));
        if (view.history() != null) {
            view.history().switches().forEach(end -> all.add(end.parent()));
        }
        view.status().lineage().promotions().forEach(start -> all.add(start.timeline()));
        if (reserved(view) > 0) {
            all.add(Timeline.of(reserved(view)));
        }
        MemberStatus leader = view.leaderMember();
        if (leader != null && leader.timeline() != null) {
            all.add(leader.timeline());
        }
        return Collections.unmodifiableSet(all);
    }

    /// Returns 0 for an unknown timeline.
    public static int number(@Nullable Timeline timeline) {
        return timeline == null ? 0 : timeline.value();
    }
}
