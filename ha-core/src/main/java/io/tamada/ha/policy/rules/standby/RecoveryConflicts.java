package io.tamada.ha.policy.rules.standby;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.port.PostgresOrder;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Cancels the queries on a standby whose recovery conflicts keep the whole cluster from
/// committing.
///
/// PostgreSQL opens a stream only when it has replayed the WAL that it has, and replay waits for
/// conflicting queries for up to `max_standby_streaming_delay`.
public final class RecoveryConflicts {
    /// The time for short queries to end, and for other standbys to connect.
    private static final Duration GRACE = Duration.ofSeconds(2);

    private RecoveryConflicts() {}

    static @Nullable Decision endForCommits(DecisionContext d) {
        return d.hasLasted(d.memory.waits.awaited(), GRACE)
                ? end(d, "commits wait for this standby")
                : null;
    }

    /// Cancels conflicting queries during an election, because a restarted standby has no vote
    /// until it has replayed its local WAL.
    public static @Nullable Decision endForElection(DecisionContext d, ClusterView view) {
        return !d.paused()
                        && Candidates.isSyncActive(d, view)
                        && view.sync().value().includes(d.me())
                        && d.seen.postgres() instanceof LocalPostgres.Standby standby
                        && standby.isReplayingLocalWal()
                ? end(d, "the election needs the position of this standby")
                : null;
    }

    private static @Nullable Decision end(DecisionContext d, String reason) {
        return d.seen.recoveryConflict() && d.hasNotFired(Rule.END_CONFLICTS)
                ? d.operate(Rule.END_CONFLICTS, new PostgresOrder.ResumeReplay(), reason)
                : null;
    }
}
