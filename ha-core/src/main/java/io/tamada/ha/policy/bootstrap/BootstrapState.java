package io.tamada.ha.policy.bootstrap;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Revision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.recovery.StartState;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The bootstrap of a new cluster, by this member or another.
///
/// @param idleClaim another member's initialize key, if that bootstrap appears abandoned
public record BootstrapState(Phase phase, @Nullable IdleClaim idleClaim, Founders founders) {

    public static final BootstrapState NONE =
            new BootstrapState(Phase.NONE, null, Founders.UNKNOWN);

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

    /// What the other members have published while there is no cluster.
    ///
    /// @param restoring the members whose last key said that they restore it. One whose restore has
    ///   failed exits, and has no key until it is restarted
    /// @param complete whether the keys of all partners in an embedded DCS have been seen
    public record Founders(Set<MemberName> restoring, boolean complete) {
        public static final Founders UNKNOWN = new Founders(Set.of(), false);

        public Founders {
            restoring = Set.copyOf(restoring);
        }
    }

    public static void update(DecisionContext d, ClusterView view) {
        if (RestoreFirst.exists(view)) {
            know(d, Founders.UNKNOWN);
            return;
        }
        Founders known = d.memory.bootstrap.founders;
        Set<MemberName> restoring = new HashSet<>(known.restoring);
        restoring.removeAll(view.members().keySet());
        view.members().values().stream()
                .filter(member -> RestoreFirst.restores(member) && !member.name().equals(d.me()))
                .forEach(member -> restoring.add(member.name()));
        know(d, new Founders(restoring, known.complete));
    }

    static void allFoundersSeen(DecisionContext d) {
        know(d, new Founders(d.memory.bootstrap.founders.restoring, true));
    }

    private static void know(DecisionContext d, Founders founders) {
        BootstrapState state = d.memory.bootstrap;
        d.memory.bootstrap = new BootstrapState(state.phase, state.idleClaim, founders);
    }

    public boolean isRunning() {
        return phase != Phase.NONE;
    }

    static void enter(DecisionContext d, Phase phase) {
        d.memory.bootstrap =
                new BootstrapState(
                        phase, d.memory.bootstrap.idleClaim, d.memory.bootstrap.founders);
    }

    /// Returns since when this key has been idle; null if `claim` is null.
    static @Nullable Long idle(DecisionContext d, @Nullable Revision claim) {
        IdleClaim known = d.memory.bootstrap.idleClaim;
        if (known == null || !known.claim.equals(claim)) {
            known = claim == null ? null : new IdleClaim(claim, d.seen.now());
        }
        d.memory.bootstrap =
                new BootstrapState(d.memory.bootstrap.phase, known, d.memory.bootstrap.founders);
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
