package io.tamada.ha.policy.state;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.Observed;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import org.jspecify.annotations.Nullable;

/// What is known about whether the local data can follow the leader.
public sealed interface RewindState {

    /// There is no sign of divergence.
    record Unsuspected() implements RewindState {}

    /// The data must be compared with the leader.
    record Check() implements RewindState {}

    /// The data has diverged.
    record Needed(String reason, boolean rewindable) implements RewindState {}

    /// The data was compared and can follow the leader.
    record NotNeeded() implements RewindState {}

    /// `pg_rewind` succeeded.
    record Rewound() implements RewindState {}

    /// `pg_rewind` failed permanently.
    record Failed(String problem) implements RewindState {}

    /// Whether a comparison or a rewind is required before streaming.
    default boolean isPending() {
        return this instanceof Check || this instanceof Needed;
    }

    /// Whether the data still needs a comparison or a repair, which includes the case of a failed
    /// rewind.
    default boolean isUnresolved() {
        return isPending() || this instanceof Failed;
    }

    /// Whether the data has diverged and cannot be rewound, for example because it has the
    /// cluster's timeline number from another promotion. A comparison of timeline numbers and
    /// positions cannot detect that case.
    default boolean isUnrewindable() {
        return this instanceof Needed(_, boolean rewindable) && !rewindable;
    }

    /// Returns why the data cannot follow the leader; null if it is not known to have diverged.
    default @Nullable String divergence() {
        return this instanceof Needed needed
                ? needed.reason()
                : this instanceof Failed failed ? failed.problem() : null;
    }

    default boolean wasExecuted() {
        return this instanceof Rewound || this instanceof Failed;
    }

    /// Returns the state that requires a comparison, for data that may have WAL that the next
    /// leader lacks.
    default RewindState requireComparison() {
        return new Check();
    }

    /// Returns the state that requires no comparison, for data that is new or belongs to the next
    /// leader.
    default RewindState clearSuspicion() {
        return new Unsuspected();
    }

    /// Resets the state when a rewound standby streams, and at the end of maintenance mode, during
    /// which the operator may have replaced the data.
    default RewindState beginCycle(Observed seen, boolean wasPaused) {
        boolean streams = seen.postgres() instanceof LocalPostgres.Standby s && s.isStreaming();
        return (streams && wasExecuted()) || (wasPaused && !seen.paused())
                ? clearSuspicion()
                : this;
    }

    /// Requires a new comparison of diverged data when the cluster's timeline changes, because the
    /// new primary may continue the history that the previous one had abandoned.
    default RewindState update(ClusterView view, @Nullable ClusterView before) {
        return divergence() != null
                        && !isUnrewindable()
                        && before != null
                        && view.timeline() > before.timeline()
                        && !view.isLeaderless()
                ? requireComparison()
                : this;
    }

    default RewindState taskEnded(Observed seen, PostgresTask task, TaskResult result) {
        // The data is compared again after a start, because a running standby reports the end of
        // its WAL more exactly than its files do.
        boolean started =
                task instanceof PostgresTask.StartStandby
                        && result.succeeded()
                        && this instanceof Needed(_, boolean rewindable)
                        && rewindable;
        if (started || task instanceof PostgresTask.CrashRecovery) {
            return requireComparison();
        }
        if (StartState.isCopy(task) && !keptData(seen, result)) {
            return clearSuspicion();
        }
        if (!(task instanceof PostgresTask.Rewind)) {
            return this;
        }
        if (result.succeeded()) {
            return new Rewound();
        }
        return result instanceof TaskResult.Failed(String problem, boolean retry) && !retry
                ? new Failed(problem)
                : this;
    }

    /// Whether a reinitialization failed before it removed the old data, so that what is known
    /// about that data still applies.
    static boolean keptData(Observed seen, TaskResult copy) {
        return !copy.succeeded() && !(seen.postgres() instanceof LocalPostgres.NoData);
    }
}
