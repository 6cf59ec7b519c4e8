package io.tamada.simulator.invariant;

import io.tamada.ha.HaNode;
import io.tamada.simulator.world.AgentProcess;
import io.tamada.simulator.world.Machine;
import io.tamada.simulator.world.PostgresServer;
import java.util.Set;

/// Invariant 21: when a server begins to accept writes, no other running agent leaves its
/// listeners, its callbacks or its health checks in the belief that it leads.
public final class LostRoleIsAnnounced extends Watching {
    public LostRoleIsAnnounced(Judgement judgement) {
        super(judgement);
    }

    @Override
    public void becameWritable(PostgresServer server) {
        if (judgement().isPaused() || judgement().wasStoreJustRestored()) {
            return;
        }
        for (Machine other : world().machines()) {
            AgentProcess agent = other.agent();
            HaNode node = agent == null ? null : agent.node();
            if (other == server.machine()
                    || agent == null
                    || node == null
                    || agent.process().isFrozen()) {
                continue;
            }
            Set<String> believing = agent.followers().believing();
            if (node.status().isLeaderAt(other.clock().nanos())) {
                believing.add("the health checks");
            }
            if (!believing.isEmpty()) {
                violated(
                        "%s became writable before %s had told %s"
                                .formatted(server.machine().name(), other.name(), believing));
            }
        }
    }
}
