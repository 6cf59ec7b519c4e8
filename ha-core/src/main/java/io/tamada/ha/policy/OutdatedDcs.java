package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Versioned;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Recognises a DCS whose keys describe an earlier state of the cluster, as after a restore from a
/// backup. Its `/sync`, `/history`, `/status` and `/failsafe` then say nothing about who has the
/// latest commits, and the members have to be compared directly.
final class OutdatedDcs {

    private OutdatedDcs() {}

    /// Notes what this view and this look show. Is called before `lastHealthy` moves on.
    static void remember(Deliberation d, ClusterView view) {
        DcsMemory known = d.memory.dcs;
        ClusterView before = d.memory.lastHealthy;
        Lsn optime = view.status().optime();
        boolean leaderPublishes =
                before != null && !view.isLeaderless() && optime.isAfter(before.status().optime());
        if (leaderPublishes
                || !optime.isBefore(known.optime())
                || view.timeline() > known.timeline()) {
            known = known.seeing(view);
        }
        d.memory.dcs =
                switch (d.seen.postgres()) {
                    case LocalPostgres.Primary p -> known.leading(p.server().timeline());
                    case LocalPostgres.Stopped s when isPrimaryData(s) ->
                            known.leading(Objects.requireNonNull(s.control()).latestTimeline());
                    case LocalPostgres.Stopped s when s.backupLabel() -> known.leading(null);
                    default -> known;
                };
    }

    /// Whether the last server on this data was a primary, and none has recovered on it since.
    static boolean isPrimaryData(LocalPostgres.Stopped stopped) {
        ControlData control = stopped.control();
        return control != null
                && control.state().wasPrimary()
                && !stopped.standbySignal()
                && !stopped.backupLabel();
    }

    static boolean isOutdated(Deliberation d, ClusterView view) {
        return !d.standbyCluster() && (lacksMyTimeline(d, view) || hasGoneBack(d, view));
    }

    /// The local history continues that of the DCS. Numbers alone do not show that: a promotion may
    /// skip some.
    private static boolean lacksMyTimeline(Deliberation d, ClusterView view) {
        TimelineHistory mine = d.seen.data().history();
        TimelineHistory stored = view.history();
        if (mine == null || mine.isEmpty()) {
            return false;
        }
        return stored == null
                || stored.isEmpty()
                || mine.switches().subList(0, mine.switches().size() - 1).stream()
                        .anyMatch(s -> isSame(s, stored.last()));
    }

    static boolean isSame(TimelineHistory.Switch one, TimelineHistory.Switch other) {
        return one.parent().equals(other.parent()) && one.at().equals(other.at());
    }

    /// The published position has gone back, and `/sync` with it.
    private static boolean hasGoneBack(Deliberation d, ClusterView view) {
        DcsMemory known = d.memory.dcs;
        return view.status().optime().isBefore(known.optime())
                && !view.sync().value().equals(known.sync());
    }

    /// The view without the keys that can't be trusted.
    static ClusterView trusted(Deliberation d, ClusterView view) {
        return !isOutdated(d, view)
                ? view
                : view.toBuilder()
                        .sync(new Versioned<>(SyncState.EMPTY, view.sync().revision()))
                        .failsafe(new Versioned<>(FailsafeList.EMPTY, view.failsafe().revision()))
                        .history(null)
                        .status(ClusterStatus.UNKNOWN)
                        .build();
    }

    /// Whom a candidate has to hear in place of those keys. The member that wrote the latest
    /// timeline needs nobody, and neither does one in asynchronous mode.
    ///
    /// @return those who have not shown all their WAL
    static Set<MemberName> unheard(Deliberation d, ClusterView view, @Nullable Timeline mine) {
        DcsMemory known = d.memory.dcs;
        boolean promised =
                d.seen.settings().replication().isSynchronous()
                        && (view.sync().value().isActive() || known.sync().isActive());
        Set<MemberName> unheard = new TreeSet<>();
        if (!isOutdated(d, view)
                || (mine != null && mine.equals(known.ledTimeline()))
                || !(promised || Candidates.isOutOfFailsafe(d, view, d.me()))) {
            return unheard;
        }
        unheard.addAll(Candidates.everybody(d, view).keySet());
        for (SyncState sync : List.of(view.sync().value(), known.sync())) {
            unheard.addAll(sync.standbys());
            Stream.ofNullable(sync.leader()).forEach(unheard::add);
        }
        unheard.removeIf(name -> name.equals(d.me()) || LivePeers.hasShownAllWal(d, name));
        return unheard;
    }

    /// The members whose keys show a timeline that this standby or the DCS does not know.
    static Set<MemberName> rivals(Deliberation d, ClusterView view, int mine) {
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
}
