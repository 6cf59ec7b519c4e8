package io.tamada.ha.policy.bootstrap;

import io.tamada.ha.model.Revision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.recovery.StartState;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import org.jspecify.annotations.Nullable;

/// The bootstrap of a new cluster, by this member or another.
///
/// @param idleClaim another member's initialize key, if that bootstrap appears abandoned
public record BootstrapState(Phase phase, @Nullable IdleClaim idleClaim) {

    public static final BootstrapState NONE = new BootstrapState(Phase.NONE, null);

    public enum Phase {
        NONE,
        /// This member holds the initialize key and is creating the data directory.
        CREATING,
        /// The server is running or starting. Roles and scripts come next.
        STARTED,
        /// The cluster is complete and must be published in the DCS.
        FINISHED,
        /// The bootstrap failed, and its data must be moved aside.
        FAILED
    }

    /// @param sinceNanos since when no member has appeared to be bootstrapping
    public record IdleClaim(Revision claim, long sinceNanos) {}

    public boolean isRunning() {
        return phase != Phase.NONE;
    }

    static void enter(DecisionContext d, Phase phase) {
        d.memory.bootstrap = new BootstrapState(phase, d.memory.bootstrap.idleClaim);
    }

    /// Returns since when this key has been idle; null if `claim` is null.
    static @Nullable Long idle(DecisionContext d, @Nullable Revision claim) {
        IdleClaim known = d.memory.bootstrap.idleClaim;
        if (known == null || !known.claim.equals(claim)) {
            known = claim == null ? null : new IdleClaim(claim, d.seen.now());
        }
        d.memory.bootstrap = new BootstrapState(d.memory.bootstrap.phase, known);
        return known == null ? null : known.sinceNanos;
    }

    public static void taskEnded(DecisionContext d, PostgresTask task, TaskResult result) {
        boolean ok = result.succeeded();
        if (task instanceof PostgresTask.Initialize) {
            // Recovery from a backup may take longer than the task waits.
            boolean starts = ok || result instanceof TaskResult.StillStarting;
            enter(d, starts ? Phase.STARTED : Phase.FAILED);
        } else if (task instanceof PostgresTask.FinishBootstrap) {
            enter(d, ok ? Phase.FINISHED : Phase.FAILED);
        } else if (StartState.isCopy(task) && d.memory.bootstrap.phase == Phase.CREATING) {
            enter(d, ok ? Phase.STARTED : Phase.FAILED);
        }
    }
}
