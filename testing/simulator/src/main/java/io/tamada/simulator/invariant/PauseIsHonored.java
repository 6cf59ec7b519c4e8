package io.tamada.simulator.invariant;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.simulator.world.Machine;
import java.util.HashSet;
import java.util.Set;

/// A paused agent does only what the manual lists. This judges the actions, not the rules that
/// order them.
public final class PauseIsHonored extends Watching {

    /// The members whose server is down because of a request, a copy or a rewind.
    private final Set<Machine> toStart = new HashSet<>();

    /// The members that requested their lease while a switchover or failover was requested.
    private final Set<Machine> appointed = new HashSet<>();

    public PauseIsHonored(Judgement judgement) {
        super(judgement);
    }

    @Override
    public void decided(Machine machine, Observation seen, Decision decision) {
        if (seen.postgres().running() != null && !(seen.task() instanceof TaskView.Running)) {
            toStart.remove(machine);
        }
        if (isRequested(seen)) {
            appointed.add(machine);
        } else if (seen.lease() == null) {
            appointed.remove(machine);
        }
        if (seen.settings().paused() && !isListed(machine, seen, decision)) {
            violated(machine.name() + " did this during a pause: " + decision);
        }
        if (decision instanceof Decision.Begin(_, PostgresTask task, _) && leavesServerDown(task)) {
            toStart.add(machine);
        }
    }

    private boolean isListed(Machine machine, Observation seen, Decision decision) {
        return switch (decision) {
            case Decision.Fence _ -> false;
            case Decision.Operate(_, PostgresOrder.ResumeReplay _) ->
                    seen.recoveryConflict() && seen.settings().replication().isSynchronous();
            case Decision.Operate(_, PostgresOrder.SyncSlots(SlotPlan plan)) -> plan.keepUnknown();
            case Decision.Begin(_, PostgresTask task, Long request) ->
                    request != null
                            || switch (task) {
                                case PostgresTask.Stop _ ->
                                        leavesServerDown(task) && isRequested(seen);
                                case PostgresTask.Promote _ -> appointed.contains(machine);
                                case PostgresTask.Restart restart -> restart.upstream() != null;
                                case PostgresTask.FinishBootstrap _,
                                        PostgresTask.DiscardBootstrap _ ->
                                        true;
                                default -> toStart.contains(machine) && !seen.postgres().isUp();
                            };
            default -> true;
        };
    }

    private static boolean isRequested(Observation seen) {
        return seen.store() instanceof StoreAnswer.Seen(ClusterView view)
                && view.failover() != null;
    }

    private static boolean leavesServerDown(PostgresTask task) {
        return switch (task) {
            case PostgresTask.Stop stop ->
                    stop.reason() == PostgresTask.Stop.Reason.SWITCHOVER
                            || stop.reason() == PostgresTask.Stop.Reason.BOUNDED_SWITCHOVER;
            case PostgresTask.Clone _, PostgresTask.Reinitialize _, PostgresTask.Rewind _ -> true;
            default -> false;
        };
    }
}
