package io.tamada.simulator.invariant;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Rule;
import io.tamada.simulator.world.AgentProcess;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.RoleFollowers;
import java.util.HashMap;
import java.util.Map;

/// Invariant 21: the callbacks of a primary that leads do not stay in the belief that it does not.
public final class GainedRoleIsAnnounced extends Watching {
    private static final int CYCLES_MAX = 3;
    private final Map<Machine, Integer> cycles = new HashMap<>();

    public GainedRoleIsAnnounced(Judgement judgement) {
        super(judgement);
    }

    @Override
    public void decided(Machine machine, Observation seen, Decision decision) {
        AgentProcess agent = machine.agent();
        if (agent == null
                || !(seen.postgres() instanceof LocalPostgres.Primary)
                || agent.followers().believing().contains(RoleFollowers.CALLBACKS)) {
            cycles.remove(machine);
        } else if (decision.rule() == Rule.LEADS
                && cycles.merge(machine, 1, Integer::sum) == CYCLES_MAX) {
            violated(machine.name() + " leads, but has not told its callbacks");
        }
    }
}
