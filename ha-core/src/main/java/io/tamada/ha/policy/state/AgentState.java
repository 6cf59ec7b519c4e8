package io.tamada.ha.policy.state;

import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Observed;
import io.tamada.ha.policy.Outcome;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The state of the agent process, which is kept for as long as the agent runs.
///
/// @param firstTurnNanos when the first HA cycle ran; the agent knows nothing about earlier times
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

    public AgentState beginCycle(Observed seen) {
        Long first = seen.holdsSince(firstTurnNanos, true);
        Long dcs = seen.holdsSince(dcsSinceNanos, seen.view() != null);
        return new AgentState(first, seen.paused(), configured, startedWithoutStore, dcs);
    }

    /// Notes an outage of the DCS, which a write without a response shows as well as a failed read.
    /// A cycle that runs for so long that its view expires is treated as an outage too: the other
    /// members have waited for the same peers, and their member keys have expired meanwhile.
    public AgentState update(Observed seen) {
        return seen.view() == null
                        || seen.evidence().outcomes().values().stream()
                                .anyMatch(AgentState::isUnanswered)
                ? new AgentState(firstTurnNanos, wasPaused, configured, startedWithoutStore, null)
                : this;
    }

    private static boolean isUnanswered(Outcome outcome) {
        return outcome instanceof Outcome.OfLease(LeaseResult.Unknown _)
                || outcome instanceof Outcome.OfWrite(WriteResult.Unknown _);
    }

    public AgentState withConfigured(@Nullable ClusterSettings settings) {
        return new AgentState(
                firstTurnNanos, wasPaused, settings, startedWithoutStore, dcsSinceNanos);
    }

    public AgentState withStartedWithoutDcs() {
        return new AgentState(firstTurnNanos, wasPaused, configured, true, dcsSinceNanos);
    }

    /// Whether every lease and consent from before this agent's start has expired.
    public boolean hasRunForTtl(Observed seen) {
        return seen.hasLasted(firstTurnNanos, seen.ttl());
    }

    /// Whether a member key may be missing only because of a recent outage of the DCS. After an
    /// outage, each member gets one ttl to write its key again, plus the timeout of its requests to
    /// the peers that failed during the outage.
    public boolean mayMemberKeysReturn(Observed seen) {
        Duration peers = LeaseMargins.peerTimeout(seen.settings().timings());
        return !seen.hasLasted(dcsSinceNanos, seen.ttl().plus(peers));
    }
}
