package io.tamada.simulator.world;

import io.tamada.ha.HaNode;
import io.tamada.simulator.baton.SimProcess;
import org.jspecify.annotations.Nullable;

/// A running agent: its process and, once it is built, its engine.
public final class AgentProcess {

    private final SimProcess process;
    private final RoleFollowers followers = new RoleFollowers();
    private @Nullable HaNode node;

    public AgentProcess(SimProcess process) {
        this.process = process;
    }

    public SimProcess process() {
        return process;
    }

    public @Nullable HaNode node() {
        return node;
    }

    public void node(HaNode built) {
        node = built;
    }

    public RoleFollowers followers() {
        return followers;
    }
}
