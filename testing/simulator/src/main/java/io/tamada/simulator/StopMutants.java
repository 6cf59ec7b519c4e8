package io.tamada.simulator;

import io.tamada.pg.task.BlockerPlan;
import io.tamada.pg.task.StopPlan;
import java.util.List;

/// Engines with a fault in the plan for a shutdown, or for the sessions in the way of replay.
final class StopMutants {

    private StopMutants() {}

    static List<Variant> all() {
        return List.of(
                ServerMutant.planted(
                        "shutdown-never-escalates",
                        "a fast shutdown may stall for ever",
                        port ->
                                port.shutdowns()
                                        .plant((plan, facts) ->
                                                without(
                                                        StopPlan.Step.Escalate.class,
                                                        plan.next(facts)))),
                ServerMutant.planted(
                        "senders-block-shutdown",
                        "a shutdown waits for a standby that does not read",
                        port ->
                                port.shutdowns()
                                        .plant((plan, facts) ->
                                                without(
                                                        StopPlan.Step.EndSenders.class,
                                                        plan.next(facts)))),
                ServerMutant.planted(
                        "ends-oldest-sessions-first",
                        "the oldest transactions end although the one in the way is known",
                        port ->
                                port.blockers()
                                        .plant((plan, _) ->
                                                new BlockerPlan.Step.EndOldest(
                                                        plan.nextBatchSize()))),
                ServerMutant.planted(
                        "pinned-buffer-holds-replay",
                        "only sessions that are known to be in the way end",
                        port ->
                                port.blockers()
                                        .plant((plan, facts) ->
                                                facts.identified()
                                                        ? plan.next(facts)
                                                        : new BlockerPlan.Step.Wait())));
    }

    private static List<StopPlan.Step> without(Class<?> kind, List<StopPlan.Step> steps) {
        return steps.stream().filter(step -> !kind.isInstance(step)).toList();
    }
}
