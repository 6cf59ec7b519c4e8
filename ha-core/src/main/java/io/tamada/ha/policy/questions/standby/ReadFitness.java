package io.tamada.ha.policy.questions.standby;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.model.internal.WalHistory;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.questions.election.TimelineOrigins;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.policy.state.StandbyState;
import io.tamada.ha.policy.state.Supply;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether a standby may receive read traffic. A server can answer queries without
/// following the leader. It may then show rows that the cluster has lost, and its WAL position may
/// belong to another timeline history.
///
/// An unfit standby stays unfit while there is no leader or the DCS is unreachable. Their absence
/// makes only a former primary unfit, because a failover may have happened without it.
public final class ReadFitness {

    private ReadFitness() {}

    /// Whether this is a standby that cannot follow the leader, or has yet to show that it can.
    public static boolean isUnfit(Observation seen, Memory memory) {
        if (!(seen.postgres() instanceof LocalPostgres.Standby standby)) {
            return false;
        }
        ClusterView view = seen.view() != null ? seen.view() : memory.cluster().lastHealthy();
        Supply supply = memory.standby().supply();
        return memory.rewind().divergence() != null
                || TimelineOrigins.isUnauthorized(seen)
                || supply == Supply.CUT_OFF
                || (supply == Supply.OWN && mayHaveBeenReplaced(seen, memory, view, standby))
                || (supply == Supply.UNPROVEN && lacksWalOfLeader(seen, standby))
                || (view != null && isForeign(view, standby))
                || (view != null && mayHaveDiverged(seen, memory.rewind(), view, standby));
    }

    /// Whether another member may have replaced this former primary. If the DCS is down for all
    /// members, they stream from the former primary again, which shows that no failover has
    /// happened.
    ///
    /// @param last null if this agent has never read the DCS
    private static boolean mayHaveBeenReplaced(
            Observation seen,
            Memory memory,
            @Nullable ClusterView last,
            LocalPostgres.Standby standby) {
        Stream<WalSender> followers =
                standby.server().senders().stream().filter(WalSender::isStreaming);
        if (last == null) {
            Set<MemberName> recorded = memory.cluster().record().members().keySet();
            return !recorded.equals(Set.of(seen.name())) && followers.findAny().isEmpty();
        }
        List<String> others =
                last.members().keySet().stream()
                        .filter(name -> !name.equals(seen.me().name()))
                        .map(MemberName::value)
                        .toList();
        return !others.isEmpty()
                && followers.map(WalSender::applicationName).noneMatch(others::contains);
    }

    private static boolean isForeign(ClusterView view, LocalPostgres.Standby standby) {
        SystemId cluster = view.systemId();
        return cluster != null && !cluster.equals(standby.systemId());
    }

    /// Whether the history in the DCS suggests that the standby has diverged. This is used until a
    /// comparison with the leader has a result, which can take long because the leader must
    /// respond.
    private static boolean mayHaveDiverged(
            Observation seen, RewindState rewind, ClusterView view, LocalPostgres.Standby standby) {
        boolean compared =
                rewind instanceof RewindState.NotNeeded || rewind instanceof RewindState.Rewound;
        if (compared
                || (standby.isStreaming() && !rewind.isPending())
                || seen.settings().isStandbyCluster()) {
            return false;
        }
        WalHistory cluster = history(view);
        WalHistory own =
                WalHistory.of(seen.data().lineage(), standby.timeline(), standby.replayed());
        WalHistory.Relation relation = own.relationTo(cluster);
        // The WAL that is still to be replayed may reach past the end of the timeline.
        return cluster.isLaterThan(own)
                ? relation != WalHistory.Relation.CONTAINED || standby.isReplayingLocalWal()
                : relation == WalHistory.Relation.SAME_NUMBER_OTHER_PROMOTION;
    }

    /// Returns the cluster's timeline history: the leader's lineage, or `/history` for a Patroni
    /// leader, which publishes no lineage.
    private static WalHistory history(ClusterView view) {
        MemberStatus leader = view.leaderMember();
        Lineage lineage = leader != null ? leader.lineage() : view.status().lineage();
        return lineage.isKnown()
                ? WalHistory.of(lineage, null)
                : WalHistory.of(view.history(), view.timeline());
    }

    /// Whether another member runs as the leader, and has WAL that this standby should have too.
    private static boolean lacksWalOfLeader(Observation seen, LocalPostgres.Standby standby) {
        ClusterView view = seen.viewOrEmpty();
        MemberStatus leader = view.leaderMember();
        return leader != null
                && leader.isRunning()
                && !leader.name().equals(seen.me().name())
                && view.status().optime().isAfter(standby.position())
                && !seen.me().tags().noStream()
                && !seen.health().replayDelayed();
    }

    /// Returns the state for the cycle that begins with this observation.
    public static Supply next(Observation seen, StandbyState before) {
        if (seen.postgres() instanceof LocalPostgres.Primary || seen.hasPrimaryData()) {
            return Supply.OWN;
        }
        boolean own = before.supply() == Supply.OWN;
        if (!(seen.postgres() instanceof LocalPostgres.Standby standby)) {
            return own || seen.postgres() instanceof LocalPostgres.Unresponsive
                    ? before.supply()
                    : Supply.UNPROVEN;
        }
        if (own && !standby.isStreaming()) {
            return seen.view() == null ? Supply.OWN : Supply.UNPROVEN;
        }
        boolean moved = before.wal() != null && standby.position().isAfter(before.wal().position());
        boolean starved =
                !moved
                        && StandbyWithoutWal.problem(seen, seen.memory()) != null
                        && lacksWalOfLeader(seen, standby);
        if (starved || seen.missingWal() != null) {
            return Supply.CUT_OFF;
        }
        // After a start, the position also moves while the server replays the WAL that it had.
        boolean received =
                moved && (seen.data().readsArchive() || before.supply() == Supply.CUT_OFF);
        return standby.isStreaming() || received ? Supply.PROVEN : before.supply();
    }
}
