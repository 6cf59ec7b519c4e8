package io.tamada.ha.policy.questions.sync;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SyncState;
import java.util.Set;
import java.util.TreeSet;

/// Plans the steps of priority-based synchronous replication.
///
/// Invariant: every name in `/sync` is in `synchronous_standby_names` and has confirmed. A standby
/// is therefore added to the setting before the key, and removed from the key before the setting.
/// After a crash between two steps, every promotable member is still synchronous.
///
/// A standby that is replaced stays in both until its successor has confirmed, so that the key
/// always names a member that can take over.
public final class PriorityPlanner {

    private PriorityPlanner() {}

    /// @param me the primary
    /// @param key the `/sync` key
    /// @param running the current `synchronous_standby_names`
    /// @param picked the standbys that should be synchronous
    /// @param confirmed those that have confirmed under the current setting
    /// @param strict whether commits wait even without a standby
    public static SyncStep next(
            MemberName me,
            SyncState key,
            SyncNames running,
            Set<MemberName> picked,
            Set<MemberName> confirmed,
            boolean strict) {
        if (!key.isLeader(me)) {
            return new SyncStep.WriteKey(SyncState.of(me, Set.of(), 0));
        }
        Set<MemberName> voters = key.standbys();
        if (picked.isEmpty() && strict) {
            String names = SyncNames.format(false, Math.max(1, voters.size()), voters);
            return isAlready(running, names)
                    ? new SyncStep.TooFewStandbys()
                    : new SyncStep.SetNames(names);
        }
        // A quorum left over from quorum mode would make a candidate wait for votes.
        boolean outdated = !confirmed.equals(voters) || key.quorum() > 0;
        if (outdated
                && (confirmed.equals(picked)
                        || (!confirmed.isEmpty() && confirmed.containsAll(voters)))) {
            return new SyncStep.WriteKey(SyncState.of(me, confirmed, 0));
        }
        Set<MemberName> awaited = new TreeSet<>(voters);
        awaited.addAll(picked);
        String names = SyncNames.format(false, awaited.size(), awaited);
        if (!isAlready(running, names)) {
            return new SyncStep.SetNames(names);
        }
        return confirmed.equals(picked)
                ? new SyncStep.Settled()
                : new SyncStep.Await(
                        "standbys "
                                + picked
                                + " to become synchronous; confirmed so far: "
                                + confirmed);
    }

    private static boolean isAlready(SyncNames running, String names) {
        return running.equals(SyncNames.parse(names));
    }
}
