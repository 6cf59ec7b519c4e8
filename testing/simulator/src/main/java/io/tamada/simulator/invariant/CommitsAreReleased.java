package io.tamada.simulator.invariant;

import io.tamada.simulator.world.AgentProcess;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import java.util.HashMap;
import java.util.Map;

/// With an empty `synchronous_standby_names`, commits do not wait for the end of a checkpoint while
/// the agent can reach the server.
public final class CommitsAreReleased extends Watching {

    private static final long EVERY = 5_000_000_000L;

    /// More than the longest HA cycle.
    private static final int LOOKS_MAX = 9;

    private final Map<AgentProcess, Integer> looks = new HashMap<>();

    public CommitsAreReleased(Judgement judgement) {
        super(judgement);
        world().scheduler().in(EVERY, this::look);
    }

    private void look() {
        Map<AgentProcess, Integer> before = Map.copyOf(looks);
        looks.clear();
        for (Machine machine : world().machines()) {
            AgentProcess agent = machine.agent();
            PostgresServer server = machine.postgres();
            if (agent != null
                    && !agent.process().isFrozen()
                    && server.isWritable()
                    && !server.locksAgentOut()
                    && server.commitsWait()
                    && server.configuredStandbys().isEmpty()) {
                int count = before.getOrDefault(agent, 0) + 1;
                looks.put(agent, count);
                if (count == LOOKS_MAX) {
                    violated("commits on " + machine.name() + " wait although no standby is named");
                }
            }
        }
        world().scheduler().in(EVERY, this::look);
    }
}
