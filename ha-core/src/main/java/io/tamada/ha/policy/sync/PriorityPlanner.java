package io.tamada.ha.policy.sync;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SyncState;
import java.util.Set;
import java.util.TreeSet;

/// Plans the steps of priority-based synchronous replication.
///
/// Invariant: every name in `/sync` is in `synchronous_standby_names` and has confirmed. A standby
/// is therefore added to the setting before the key, and removed from the key before the setting.
/// After a crash between two steps, every promotable member is still synchronous.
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
        if (picked.equals(voters) && !voters.equals(confirmed)) {
            return new SyncStep.WriteKey(SyncState.of(me, confirmed, 0));
        }
        if (strict && picked.isEmpty()) {
            String names = SyncNames.format(false, Math.max(1, voters.size()), voters);
            return isAlready(running, names)
                    ? new SyncStep.Lacking()
                    : new SyncStep.SetNames(names);
        }
        Set<MemberName> common = new TreeSet<>(voters);
        common.retainAll(confirmed);
        if (!common.equals(voters)) {
            return new SyncStep.WriteKey(SyncState.of(me, common, 0));
        }
        String names = SyncNames.format(false, picked.size(), picked);
        if (!isAlready(running, names)) {
            return new SyncStep.SetNames(names);
        }
        // A quorum left over from quorum mode would make a candidate wait for votes.
        if (!confirmed.isEmpty() && (!confirmed.equals(common) || key.quorum() > 0)) {
            return new SyncStep.WriteKey(SyncState.of(me, confirmed, 0));
        }
        return confirmed.equals(picked)
                ? new SyncStep.Settled()
                : new SyncStep.Await("standbys " + picked + " to confirm, so far " + confirmed);
    }

    private static boolean isAlready(SyncNames running, String names) {
        return running.equals(SyncNames.parse(names));
    }
}
