package io.tamada.ha.policy.standby;

import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.election.Candidates;
import io.tamada.ha.policy.sync.AbsentStandbys;
import io.tamada.ha.port.PostgresOrder;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Ends the queries on a standby that keep the whole cluster from committing.
///
/// PostgreSQL opens a stream only when it has replayed the WAL that it has, and replay waits for
/// conflicting queries for up to `max_standby_streaming_delay`.
public final class RecoveryConflicts {
    /// The time for short queries to end, and for other standbys to connect.
    private static final Duration GRACE = Duration.ofSeconds(2);

    private RecoveryConflicts() {}

    /// Whether this standby does not stream from the primary, which has too few others.
    public static boolean isAwaited(DecisionContext d) {
        ClusterView view = d.seen.viewOrEmpty();
        MemberStatus leader = view.leaderMember();
        MemberStatus me = view.member(d.me());
        ReplicationMode mode = d.seen.settings().replication();
        if (!mode.isSynchronous()
                || leader == null
                || me == null
                || !leader.isPrimary()
                || leader.timeline() == null
                || !(d.seen.postgres() instanceof LocalPostgres.Standby standby)
                // The receiver of a lost host's stream stays until replay has caught up.
                || (standby.isStreaming() && leader.timeline().equals(standby.timeline()))) {
            return false;
        }
        long others =
                view.members().values().stream()
                        .filter(m ->
                                !m.name().equals(d.me())
                                        && Eligibility.receivesWal(m)
                                        && Objects.equals(leader.timeline(), m.timeline())
                                        && AbsentStandbys.mayBeSynchronous(d, view, m))
                        .count();
        return others < needed(mode, view.sync().value())
                && AbsentStandbys.mayBeSynchronous(d, view, me);
    }

    /// Returns for how many standbys commits wait. A primary that has gone on with fewer than the
    /// configured number shows that in `/sync`.
    private static int needed(ReplicationMode mode, SyncState key) {
        return Math.max(
                mode.isStrict() ? 1 : 0,
                Math.min(mode.wanted(), key.standbys().size() - key.quorum()));
    }

    static @Nullable Decision endForCommits(DecisionContext d) {
        return d.hasLasted(d.memory.waits.awaited(), GRACE)
                ? end(d, "commits wait for this standby")
                : null;
    }

    /// A standby that has been restarted has no vote until it has replayed its own WAL.
    public static @Nullable Decision endForElection(DecisionContext d, ClusterView view) {
        return !d.paused()
                        && Candidates.syncActive(d, view)
                        && view.sync().value().includes(d.me())
                        && d.seen.postgres() instanceof LocalPostgres.Standby standby
                        && standby.isReplayingOwn()
                ? end(d, "the election needs the position of this standby")
                : null;
    }

    private static @Nullable Decision end(DecisionContext d, String reason) {
        return d.seen.recoveryConflict() && d.notYet(Rule.END_CONFLICTS)
                ? d.operate(Rule.END_CONFLICTS, new PostgresOrder.ResumeReplay(), reason)
                : null;
    }
}
