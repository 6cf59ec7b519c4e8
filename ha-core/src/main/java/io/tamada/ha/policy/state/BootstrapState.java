package io.tamada.ha.policy.state;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Revision;
import io.tamada.ha.policy.Observed;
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

    /// The revision of an initialize key whose bootstrap appears abandoned.
    ///
    /// @param sinceNanos since when no member has appeared to be bootstrapping
    public record IdleClaim(Revision claim, long sinceNanos) {}

    /// What the other members have published about their bootstrap while the cluster does not exist
    /// yet.
    ///
    /// @param restoring the members whose last member key said that they will restore the cluster
    ///   from a backup. A member whose restore has failed exits, and has no key until it is
    ///   restarted
    /// @param complete whether the keys of all partners in an embedded DCS have been seen
    public record Founders(Set<MemberName> restoring, boolean complete) {
        public static final Founders UNKNOWN = new Founders(Set.of(), false);

        public Founders {
            restoring = Set.copyOf(restoring);
        }
    }

    public BootstrapState update(Observed seen, ClusterView view) {
        if (clusterExists(view)) {
            return withFounders(Founders.UNKNOWN);
        }
        Set<MemberName> restoring = new HashSet<>(founders.restoring);
        restoring.removeAll(view.members().keySet());
        view.members().values().stream()
                .filter(member -> member.extra().restores() && !member.name().equals(seen.name()))
                .forEach(member -> restoring.add(member.name()));
        return withFounders(new Founders(restoring, founders.complete));
    }

    public BootstrapState withAllPartnersSeen() {
        return withFounders(new Founders(founders.restoring, true));
    }

    private BootstrapState withFounders(Founders known) {
        return new BootstrapState(phase, idleClaim, known);
    }

    public boolean isRunning() {
        return phase != Phase.NONE;
    }

    public BootstrapState enter(Phase next) {
        return new BootstrapState(next, idleClaim, founders);
    }

    public BootstrapState taskEnded(PostgresTask task, TaskResult result) {
        boolean ok = result.succeeded();
        if (task instanceof PostgresTask.Initialize) {
            // Recovery from a backup may take longer than the task waits.
            boolean starts = ok || result instanceof TaskResult.StillStarting;
            return enter(starts ? Phase.STARTED : Phase.FAILED);
        }
        if (task instanceof PostgresTask.FinishBootstrap) {
            return enter(ok ? Phase.FINISHED : Phase.FAILED);
        }
        return StartState.isCopy(task) && phase == Phase.CREATING
                ? enter(ok ? Phase.STARTED : Phase.FAILED)
                : this;
    }

    /// Whether this member must publish in its member key that it will restore the cluster from a
    /// backup.
    public static boolean publishesRestore(Observed seen) {
        return seen.facts().restores() && !clusterExists(seen.viewOrEmpty());
    }

    public static boolean clusterExists(ClusterView view) {
        return !view.isLeaderless() || view.systemId() != null;
    }

    /// Records the revision of an initialize key whose bootstrap appears abandoned; null if there
    /// is none.
    public BootstrapState idle(Observed seen, @Nullable Revision claim) {
        return idleClaim != null && idleClaim.claim.equals(claim)
                ? this
                : new BootstrapState(
                        phase, claim == null ? null : new IdleClaim(claim, seen.now()), founders);
    }
}
