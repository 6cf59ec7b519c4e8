package io.tamada.ha.policy.questions.sync;

import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.ReplicationMode;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.policy.questions.DecisionInput;
import java.util.Objects;

/// Determines whether commits wait for the local standby to open a stream.
public final class AwaitedStandby {

    private AwaitedStandby() {}

    /// Whether this standby is not streaming from the primary, and the primary has too few other
    /// standbys to commit.
    public static boolean isAwaited(DecisionInput k) {
        ClusterView view = k.seen().viewOrEmpty();
        MemberStatus leader = view.leaderMember();
        MemberStatus me = view.member(k.me());
        ReplicationMode mode = k.seen().settings().replication();
        if (!mode.isSynchronous()
                || leader == null
                || me == null
                || !leader.isPrimary()
                || leader.timeline() == null
                || !(k.seen().postgres() instanceof LocalPostgres.Standby standby)
                // The timeline is compared because the WAL receiver of a stream from a failed host
                // stays until replay has caught up.
                || (standby.isStreaming() && leader.timeline().equals(standby.timeline()))) {
            return false;
        }
        long others =
                view.members().values().stream()
                        .filter(m ->
                                !m.name().equals(k.me())
                                        && Eligibility.receivesWal(m)
                                        && Objects.equals(leader.timeline(), m.timeline())
                                        && AbsentStandbys.mayBeSynchronous(k, view, m))
                        .count();
        return others < needed(mode, view.sync().value())
                && AbsentStandbys.mayBeSynchronous(k, view, me);
    }

    /// Returns the number of standbys that commits wait for. If the primary continues with fewer
    /// than the configured number, `/sync` shows that.
    private static int needed(ReplicationMode mode, SyncState key) {
        return Math.max(
                mode.isStrict() ? 1 : 0,
                Math.min(mode.wanted(), key.standbys().size() - key.quorum()));
    }
}
