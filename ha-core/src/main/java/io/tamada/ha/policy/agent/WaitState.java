package io.tamada.ha.policy.agent;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.bootstrap.DuplicateName;
import io.tamada.ha.policy.standby.RecoveryConflicts;
import io.tamada.ha.port.TaskResult;
import org.jspecify.annotations.Nullable;

/// Since when each condition that must end has lasted; null while it does not hold.
///
/// @param waiting the member is not in a steady state
/// @param stopping the server is shutting down without a task
/// @param unsettled this standby is not streaming on the leader's timeline, or this primary waits
///   for its standbys
/// @param nameTaken the member key belongs to another data directory
/// @param awaited commits wait for this standby to open a stream
public record WaitState(
        @Nullable Long waiting,
        @Nullable Long stopping,
        @Nullable Long unsettled,
        @Nullable Long nameTaken,
        @Nullable Long awaited) {

    public static final WaitState NONE = new WaitState(null, null, null, null, null);

    public static void update(DecisionContext d) {
        WaitState s = d.memory.waits;
        boolean progress =
                d.seen.task() instanceof TaskView.Ended(_, TaskResult result) && result.succeeded();
        boolean stops =
                d.seen.postgres() instanceof LocalPostgres.Stopping
                        && d.seen.task() instanceof TaskView.Idle;
        Long waiting = progress ? null : s.waiting;
        Long taken = d.since(s.nameTaken, DuplicateName.isTaken(d.seen));
        d.memory.waits =
                new WaitState(
                        waiting,
                        d.since(s.stopping, stops),
                        s.unsettled,
                        taken,
                        d.since(s.awaited, RecoveryConflicts.isAwaited(d)));
    }

    public static void waits(DecisionContext d, boolean holds) {
        WaitState s = d.memory.waits;
        d.memory.waits =
                new WaitState(
                        d.since(s.waiting, holds), s.stopping, s.unsettled, s.nameTaken, s.awaited);
    }

    public static void settles(DecisionContext d, boolean settled) {
        WaitState s = d.memory.waits;
        d.memory.waits =
                new WaitState(
                        s.waiting,
                        s.stopping,
                        d.since(s.unsettled, !settled),
                        s.nameTaken,
                        s.awaited);
    }
}
