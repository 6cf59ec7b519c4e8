package io.tamada.ha.policy.questions.election;

import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.questions.Knowledge;
import io.tamada.ha.policy.state.DcsMemory;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Detects a DCS whose keys describe an earlier state of the cluster, as after a restore from a
/// backup. Its `/sync`, `/history`, `/status` and `/failsafe` keys then do not show which member
/// has the latest commits, and the members must be compared directly.
public final class OutdatedDcs {

    private OutdatedDcs() {}

    public static boolean isOutdated(Knowledge k, ClusterView view) {
        return !k.standbyCluster() && (lacksMyTimeline(k, view) || hasGoneBack(k, view));
    }

    /// Whether the local history extends the one in the DCS. Timeline numbers alone do not show
    /// this, because a promotion may skip some. A reserved timeline is only not published yet.
    private static boolean lacksMyTimeline(Knowledge k, ClusterView view) {
        TimelineHistory mine = k.seen().data().history();
        TimelineHistory stored = view.history();
        if (mine == null
                || mine.isEmpty()
                || Origins.isUnauthorized(k.seen())
                || Timelines.isAnnounced(view, k.seen().data().lineage().timeline())) {
            return false;
        }
        return stored == null
                || stored.isEmpty()
                || mine.switches().subList(0, mine.switches().size() - 1).stream()
                        .anyMatch(s -> isSame(s, stored.last()));
    }

    public static boolean isSame(TimelineHistory.Switch one, TimelineHistory.Switch other) {
        return one.parent().equals(other.parent()) && one.at().equals(other.at());
    }

    /// Whether the published position has moved backwards and `/sync` has changed with it.
    private static boolean hasGoneBack(Knowledge k, ClusterView view) {
        DcsMemory known = k.memory().cluster().dcs();
        return view.status().optime().isBefore(known.optime())
                && !view.sync().value().equals(known.sync());
    }

    /// Returns the view without the keys that cannot be trusted.
    public static ClusterView trusted(Knowledge k, ClusterView view) {
        return !isOutdated(k, view)
                ? view
                : view.toBuilder()
                        .sync(new Versioned<>(SyncState.EMPTY, view.sync().revision()))
                        .failsafe(new Versioned<>(FailsafeList.EMPTY, view.failsafe().revision()))
                        .history(null)
                        .status(ClusterStatus.UNKNOWN)
                        .build();
    }

    /// Returns the members that a candidate must still hear from when the keys are outdated. This
    /// is empty for the member that wrote the latest timeline under the lease, and in asynchronous
    /// mode.
    ///
    /// @return the members that have not reported their final WAL position
    public static Set<MemberName> unheard(Knowledge k, ClusterView view, @Nullable Timeline mine) {
        DcsMemory known = k.memory().cluster().dcs();
        boolean promised =
                k.seen().settings().replication().isSynchronous()
                        && (view.sync().value().isActive() || known.sync().isActive());
        Set<MemberName> unheard = new TreeSet<>();
        if (!isOutdated(k, view)
                || (mine != null
                        && mine.equals(known.ledTimeline())
                        && !known.hasSeenLaterThan(mine)
                        && Origins.isAuthorized(k.seen()))
                || !(promised || Candidates.eligibility(k, view).isOutOfFailsafe(k.me()))) {
            return unheard;
        }
        unheard.addAll(Candidates.allKnownPeers(k, view).keySet());
        for (SyncState sync : List.of(view.sync().value(), known.sync())) {
            unheard.addAll(sync.standbys());
            Stream.ofNullable(sync.leader()).forEach(unheard::add);
        }
        unheard.removeIf(name ->
                name.equals(k.me()) || LivePeers.hasShownAllWal(k, name) || hasNoData(k, name));
        return unheard;
    }

    /// Finds another branch that may have acknowledged commits, if the DCS lacks the local
    /// timeline. A peer's WAL past the fork point is harmless only if an election has abandoned it.
    ///
    /// @return who has that branch; null if there is none
    public static @Nullable String otherBranch(Knowledge k) {
        ClusterView view = k.storedView();
        if (k.standbyCluster() || !lacksMyTimeline(k, view)) {
            return null;
        }
        Lineage mine = k.seen().data().lineage();
        if (Origins.leaderWroteElsewhere(view, mine)) {
            return "the last leader";
        }
        if (Origins.isAuthorized(k.seen())) {
            return null;
        }
        for (MemberName peer : Candidates.allKnownPeers(k, view).keySet()) {
            if (k.answerOf(peer) instanceof PeerAnswer.Answered a
                    && !a.hasDiverged()
                    && Eligibility.hasDiverged(
                            k.seen().data().history(),
                            Timelines.number(a.timeline()),
                            a.position())) {
                return peer.value();
            }
        }
        return null;
    }

    /// Returns the members whose keys show a timeline that this standby or the DCS does not know.
    public static Set<MemberName> rivals(Knowledge k, ClusterView view, int mine) {
        int least = isOutdated(k, view) ? mine : mine + 1;
        Set<MemberName> rivals = new TreeSet<>();
        for (MemberStatus member : view.members().values()) {
            Timeline theirs = member.timeline() != null ? member.timeline() : member.dataTimeline();
            if (mine > 0
                    && !k.standbyCluster()
                    && theirs != null
                    && theirs.value() >= least
                    && !member.name().equals(k.me())) {
                rivals.add(member.name());
            }
        }
        return rivals;
    }

    /// A member without data has no commits, and cannot get any until there is a leader. It is
    /// asked, because its key may come from the backup, and is given two ttls to get its volume
    /// back.
    private static boolean hasNoData(Knowledge k, MemberName name) {
        return k.answerOf(name) instanceof PeerAnswer.Silent silent
                && silent.withoutData()
                && k.raceLasts(k.ttl().multipliedBy(2));
    }
}
