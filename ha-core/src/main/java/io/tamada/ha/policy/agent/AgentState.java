package io.tamada.ha.policy.agent;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Memory;
import org.jspecify.annotations.Nullable;

/// What lasts as long as the agent runs.
///
/// @param firstTurnNanos when the first cycle ran, before which nothing is known
/// @param wasPaused whether the last cycle ran in maintenance mode
/// @param configured the settings last applied to PostgreSQL; null if they must be applied
/// @param startedWithoutStore whether this agent started a standby because the DCS was unreachable
public record AgentState(
        @Nullable Long firstTurnNanos,
        boolean wasPaused,
        @Nullable ClusterSettings configured,
        boolean startedWithoutStore) {

    public static final AgentState NONE = new AgentState(null, false, null, false);

    public static void beginCycle(DecisionContext d) {
        AgentState s = d.memory.agent;
        Long first = d.since(s.firstTurnNanos, true);
        d.memory.agent = new AgentState(first, d.paused(), s.configured, s.startedWithoutStore);
    }

    public static void configured(Memory.Draft memory, @Nullable ClusterSettings settings) {
        AgentState s = memory.agent;
        memory.agent =
                new AgentState(s.firstTurnNanos, s.wasPaused, settings, s.startedWithoutStore);
    }

    public static void startsWithoutDcs(DecisionContext d) {
        AgentState s = d.memory.agent;
        d.memory.agent = new AgentState(s.firstTurnNanos, s.wasPaused, s.configured, true);
    }

    /// Whether every lease and consent from before this agent's start has expired.
    public static boolean hasRunForTtl(DecisionContext d) {
        return d.hasLasted(d.memory.agent.firstTurnNanos, d.ttl());
    }
}
