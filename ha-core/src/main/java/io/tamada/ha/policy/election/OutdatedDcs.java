package io.tamada.ha.policy.election;

import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.DecisionContext;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Detects a DCS whose keys describe an earlier state of the cluster, as after a restore from a
/// backup. Its `/sync`, `/history`, `/status` and `/failsafe` keys then do not show which member
/// has the latest commits, and the members must be compared directly.
public final class OutdatedDcs {

    private OutdatedDcs() {}

    /// Returns what is known after this view and probe.
    static DcsMemory remembered(DecisionContext d, ClusterView view) {
        DcsMemory known = d.memory.cluster.dcs();
        ClusterView before = d.memory.cluster.lastHealthy();
        Lsn optime = view.status().optime();
        boolean leaderPublishes =
                before != null && !view.isLeaderless() && optime.isAfter(before.status().optime());
        if (leaderPublishes
                || !optime.isBefore(known.optime())
                || view.timeline() > known.timeline()) {
            known = known.seeing(view);
        }
        return switch (d.seen.postgres()) {
            case LocalPostgres.Primary p -> known.leading(p.server().timeline());
            case LocalPostgres.Stopped s when isPrimaryData(s) ->
                    known.leading(Objects.requireNonNull(s.control()).latestTimeline());
            case LocalPostgres.Stopped s when s.backupLabel() -> known.leading(null);
            default -> known;
        };
    }

    /// Whether no server runs, the last one was a primary, and none has recovered since.
    public static boolean isPrimaryData(LocalPostgres postgres) {
        return postgres instanceof LocalPostgres.Stopped stopped
                && stopped.control() != null
                && stopped.control().state().wasPrimary()
                && !stopped.standbySignal()
                && !stopped.backupLabel();
    }

    static boolean isOutdated(DecisionContext d, ClusterView view) {
        return !d.standbyCluster() && (lacksMyTimeline(d, view) || hasGoneBack(d, view));
    }

    /// Whether the local history extends the one in the DCS. Timeline numbers alone do not show
    /// this, because a promotion may skip some. A reserved timeline is only not published yet.
    private static boolean lacksMyTimeline(DecisionContext d, ClusterView view) {
        TimelineHistory mine = d.seen.data().history();
        TimelineHistory stored = view.history();
        if (mine == null
                || mine.isEmpty()
                || Origins.isUnauthorized(d.seen)
                || Timelines.isAnnounced(view, d.seen.data().lineage().timeline())) {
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
    private static boolean hasGoneBack(DecisionContext d, ClusterView view) {
        DcsMemory known = d.memory.cluster.dcs();
        return view.status().optime().isBefore(known.optime())
                && !view.sync().value().equals(known.sync());
    }

    /// Returns the view without the keys that cannot be trusted.
    static ClusterView trusted(DecisionContext d, ClusterView view) {
        return !isOutdated(d, view)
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
    static Set<MemberName> unheard(DecisionContext d, ClusterView view, @Nullable Timeline mine) {
        DcsMemory known = d.memory.cluster.dcs();
        boolean promised =
                d.seen.settings().replication().isSynchronous()
                        && (view.sync().value().isActive() || known.sync().isActive());
        Set<MemberName> unheard = new TreeSet<>();
        if (!isOutdated(d, view)
                || (mine != null
                        && mine.equals(known.ledTimeline())
                        && !known.hasSeenLaterThan(mine)
                        && Origins.isAuthorized(d.seen))
                || !(promised || Candidates.eligibility(d, view).isOutOfFailsafe(d.me()))) {
            return unheard;
        }
        unheard.addAll(Candidates.allKnownPeers(d, view).keySet());
        for (SyncState sync : List.of(view.sync().value(), known.sync())) {
            unheard.addAll(sync.standbys());
            Stream.ofNullable(sync.leader()).forEach(unheard::add);
        }
        unheard.removeIf(name ->
                name.equals(d.me()) || LivePeers.hasShownAllWal(d, name) || hasNoData(d, name));
        return unheard;
    }

    /// Finds another branch that may have acknowledged commits, if the DCS lacks the local
    /// timeline. A peer's WAL past the fork point is harmless only if an election has abandoned it.
    ///
    /// @return who has that branch; null if there is none
    static @Nullable String otherBranch(DecisionContext d) {
        ClusterView view = d.storedView();
        if (d.standbyCluster() || !lacksMyTimeline(d, view)) {
            return null;
        }
        Lineage mine = d.seen.data().lineage();
        if (Origins.leaderWroteElsewhere(view, mine)) {
            return "the last leader";
        }
        if (Origins.isAuthorized(d.seen)) {
            return null;
        }
        for (MemberName peer : Candidates.allKnownPeers(d, view).keySet()) {
            if (d.answerOf(peer) instanceof PeerAnswer.Answered a
                    && !a.hasDiverged()
                    && Eligibility.hasDiverged(
                            d.seen.data().history(),
                            Timelines.number(a.timeline()),
                            a.position())) {
                return peer.value();
            }
        }
        return null;
    }

    /// Returns the members whose keys show a timeline that this standby or the DCS does not know.
    static Set<MemberName> rivals(DecisionContext d, ClusterView view, int mine) {
        int least = isOutdated(d, view) ? mine : mine + 1;
        Set<MemberName> rivals = new TreeSet<>();
        for (MemberStatus member : view.members().values()) {
            Timeline theirs = member.timeline() != null ? member.timeline() : member.dataTimeline();
            if (mine > 0
                    && !d.standbyCluster()
                    && theirs != null
                    && theirs.value() >= least
                    && !member.name().equals(d.me())) {
                rivals.add(member.name());
            }
        }
        return rivals;
    }

    /// A member without data has no commits, and cannot get any until there is a leader. It is
    /// asked, because its key may come from the backup, and is given two ttls to get its volume
    /// back.
    private static boolean hasNoData(DecisionContext d, MemberName name) {
        return d.answerOf(name) instanceof PeerAnswer.Silent silent
                && silent.withoutData()
                && d.raceLasts(d.ttl().multipliedBy(2));
    }
}
