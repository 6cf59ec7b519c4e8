package io.tamada.ha.policy.rules.sync;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.sync.ApplicationNameConflicts;
import io.tamada.ha.policy.questions.sync.QuorumPlanner;
import io.tamada.ha.policy.questions.sync.SyncNames;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.SyncMemory;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks the guarantee in `/sync` against the standbys that the primary actually waits for.
public final class SyncGuarantee {

    private SyncGuarantee() {}

    /// Empties the key if commits may have been acknowledged without its standbys. They are added
    /// again after they confirm under a correct setting.
    ///
    /// @return null while the guarantee holds
    public static @Nullable Decision withdraw(
            DecisionContext d, ClusterView view, LocalPostgres.Primary p) {
        SyncState key = view.sync().value();
        if (!d.seen.settings().replication().isSynchronous()
                || !key.isLeader(d.me())
                || key.standbys().isEmpty()
                || !d.hasNotFired(Rule.SYNC_KEY_VOID)) {
            return null;
        }
        String breach = violation(d, view, p);
        if (breach == null) {
            return null;
        }
        d.memory.replication = d.memory.replication.withSyncMemory(SyncMemory.UNKNOWN);
        return d.writeSync(Rule.SYNC_KEY_VOID, view, SyncState.of(d.me(), Set.of(), 0), breach);
    }

    private static @Nullable String violation(
            DecisionContext d, ClusterView view, LocalPostgres.Primary p) {
        SyncNames running = SyncNames.parse(p.synchronousStandbyNames());
        TreeSet<MemberName> named = running.members();
        int number = Math.min(running.number(), named.size());
        if (running.hasWildcard()
                || !QuorumPlanner.isSafe(d.me(), view.sync().value(), number, named)) {
            return "commits wait for '%s', not for %s"
                    .formatted(p.synchronousStandbyNames(), view.sync().value().standbys());
        }
        named.retainAll(ApplicationNameConflicts.of(d.seen, view, d.memory.replication.senders()));
        return named.isEmpty() ? null : "another client replicates under the name of " + named;
    }
}
