package io.tamada.ha.policy.state;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.Observed;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.TaskResult;
import org.jspecify.annotations.Nullable;

/// The times at which conditions that should be temporary began. Each is null while its condition
/// does not hold.
///
/// @param waiting the member is not in a steady state
/// @param stopping the server is shutting down although the agent has not started a stop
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

    public WaitState update(Observed seen, boolean isNameTaken, boolean isAwaited) {
        boolean progress =
                seen.task() instanceof TaskView.Ended(_, TaskResult result) && result.succeeded();
        boolean stops =
                seen.postgres() instanceof LocalPostgres.Stopping
                        && seen.task() instanceof TaskView.Idle;
        return new WaitState(
                progress ? null : waiting,
                seen.holdsSince(stopping, stops),
                unsettled,
                seen.holdsSince(nameTaken, isNameTaken),
                seen.holdsSince(awaited, isAwaited));
    }

    public WaitState waits(Observed seen, boolean holds) {
        return new WaitState(
                seen.holdsSince(waiting, holds), stopping, unsettled, nameTaken, awaited);
    }

    public WaitState withSettled(Observed seen, boolean settled) {
        return new WaitState(
                waiting, stopping, seen.holdsSince(unsettled, !settled), nameTaken, awaited);
    }
}
