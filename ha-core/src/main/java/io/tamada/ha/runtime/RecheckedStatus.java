package io.tamada.ha.runtime;

import io.tamada.ha.HaStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.time.Deadline;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Brings a standby's WAL position up to date without the HA loop.
///
/// The position is a vote in the leader race. PostgreSQL keeps acknowledging commits while the loop
/// waits for the DCS or the agent is frozen, so an earlier position could elect a member that lacks
/// them.
final class RecheckedStatus {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final LocalPostgres NO_POSITION =
            new LocalPostgres.Unresponsive(
                    null, false, Duration.ZERO, "the current WAL position is unknown");

    private RecheckedStatus() {}

    static HaStatus of(HaStatus last, EngineContext context) throws InterruptedException {
        // No other state counts as a vote.
        if (!(last.postgres() instanceof LocalPostgres.Standby seen) || seen.isReplayingOwn()) {
            return last;
        }
        LocalPostgres.Standby now =
                context.postgres().recheck(seen, Deadline.after(context.time(), TIMEOUT));
        if (now == null) {
            return with(last, NO_POSITION, null);
        }
        return with(last, now, now.position().equals(seen.position()) ? last.generation() : null);
    }

    private static HaStatus with(HaStatus s, LocalPostgres postgres, @Nullable String generation) {
        return new HaStatus(
                s.scope(),
                s.member(),
                s.tags(),
                s.settings(),
                s.view(),
                s.viewAtNanos(),
                s.storeSeenAt(),
                s.storeReachable(),
                postgres,
                s.state(),
                s.role(),
                s.systemId(),
                s.pendingRestart(),
                s.scheduledRestart(),
                s.leaseEdgeNanos(),
                s.failsafeActive(),
                s.watchdogFailed(),
                s.alarm(),
                generation,
                s.task(),
                s.taskDetail(),
                s.rule(),
                s.decision(),
                s.turnAtNanos(),
                s.nextTurnNanos(),
                s.decisionsByRule(),
                s.turnTimes(),
                s.lineage(),
                s.obstacles(),
                s.alarms());
    }
}
