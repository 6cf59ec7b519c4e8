package io.tamada.ha.policy.questions.standby;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.DecisionInput;
import io.tamada.ha.policy.questions.election.Timelines;

/// Decides whether a standby may connect to the leader.
///
/// PostgreSQL does not reject a diverged standby. The primary sends the rest of the old timeline,
/// and takes the position in the standby's reply as a confirmation of its own commits up to that
/// position. A standby therefore connects only when the leader is known to have all of its WAL.
///
/// A standby cluster is exempt: it has no commits, and its source may never respond to a
/// comparison.
public final class SharedHistory {
    private SharedHistory() {}

    /// Whether the leader's member key shows that the leader has all local WAL. Otherwise only a
    /// comparison with this leader can show that.
    public static boolean leaderKeyShowsAllWal(DecisionInput k, ClusterView view) {
        MemberStatus leader = view.leaderMember();
        Timeline mine = k.seen().postgres().timeline();
        if (k.standbyCluster()) {
            return true;
        }
        if (leader == null
                || mine == null
                || !mine.equals(leader.timeline())
                || Timelines.conflictsWithLeader(k.seen())) {
            return false;
        }
        // The timeline of a leader that is still a standby will end at its position.
        Lsn end = leader.position();
        return leader.isPrimary()
                || (end != null
                        && k.seen().postgres() instanceof LocalPostgres.Standby standby
                        && !standby.isReplayingLocalWal()
                        && !standby.position().isAfter(end));
    }

    /// Whether the local data has diverged, or will when the standby has replayed what it has.
    public static boolean isKnownDiverged(DecisionInput k, ClusterView view) {
        return !k.standbyCluster()
                && (k.memory().rewind().divergence() != null
                        || (k.memory().rewind().isPending()
                                && k.seen().recoveryConflict()
                                && k.seen().postgres() instanceof LocalPostgres.Standby standby
                                && Timelines.relationToLeader(
                                                view, k.seen().data().lineage(), standby.position())
                                        .isDiverged()));
    }

    /// Whether a comparison or a repair must precede a stream from this upstream.
    public static boolean needsComparisonFirst(DecisionInput k, Upstream wanted) {
        return wanted instanceof Upstream.Member
                && !k.standbyCluster()
                && k.memory().rewind().isUnresolved()
                && k.hasNotFired(Rule.FOLLOW);
    }
}
