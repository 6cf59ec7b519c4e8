package io.tamada.ha.policy.agent;

import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Outcome;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// What lasts as long as the agent runs.
///
/// @param firstTurnNanos when the first cycle ran, before which nothing is known
/// @param wasPaused whether the last cycle ran in maintenance mode
/// @param configured the settings last applied to PostgreSQL; null if they must be applied
/// @param startedWithoutStore whether this agent started a standby because the DCS was unreachable
///   or empty
/// @param dcsSinceNanos since when every cycle has reached the DCS; null if the last one has not
public record AgentState(
        @Nullable Long firstTurnNanos,
        boolean wasPaused,
        @Nullable ClusterSettings configured,
        boolean startedWithoutStore,
        @Nullable Long dcsSinceNanos) {

    public static final AgentState NONE = new AgentState(null, false, null, false, null);

    public static void beginCycle(DecisionContext d) {
        AgentState s = d.memory.agent;
        Long first = d.since(s.firstTurnNanos, true);
        Long dcs = d.since(s.dcsSinceNanos, d.seen.view() != null);
        d.memory.agent =
                new AgentState(first, d.paused(), s.configured, s.startedWithoutStore, dcs);
    }

    /// A write without a response shows an outage as well as a failed read does. So does a cycle
    /// that outlasts its view: the other members have waited for the same peers, and lost their
    /// keys.
    public static void update(DecisionContext d) {
        AgentState s = d.memory.agent;
        if (d.seen.view() == null
                || d.seen.evidence().outcomes().values().stream()
                        .anyMatch(AgentState::isUnanswered)) {
            d.memory.agent =
                    new AgentState(
                            s.firstTurnNanos,
                            s.wasPaused,
                            s.configured,
                            s.startedWithoutStore,
                            null);
        }
    }

    private static boolean isUnanswered(Outcome outcome) {
        return outcome instanceof Outcome.OfLease(LeaseResult.Unknown _)
                || outcome instanceof Outcome.OfWrite(WriteResult.Unknown _);
    }

    public static void configured(Memory.Draft memory, @Nullable ClusterSettings settings) {
        AgentState s = memory.agent;
        memory.agent =
                new AgentState(
                        s.firstTurnNanos,
                        s.wasPaused,
                        settings,
                        s.startedWithoutStore,
                        s.dcsSinceNanos);
    }

    public static void startsWithoutDcs(DecisionContext d) {
        AgentState s = d.memory.agent;
        d.memory.agent =
                new AgentState(s.firstTurnNanos, s.wasPaused, s.configured, true, s.dcsSinceNanos);
    }

    /// Whether every lease and consent from before this agent's start has expired.
    public static boolean hasRunForTtl(DecisionContext d) {
        return d.hasLasted(d.memory.agent.firstTurnNanos, d.ttl());
    }

    /// Whether a member key may be missing only because of an outage of the DCS. Its member has one
    /// ttl to write it again, after it has waited for the peers that were lost in that outage.
    public static boolean keysMayReturn(DecisionContext d) {
        Duration peers = LeaseMargins.peerTimeout(d.seen.settings().timings());
        return !d.hasLasted(d.memory.agent.dcsSinceNanos, d.ttl().plus(peers));
    }
}
