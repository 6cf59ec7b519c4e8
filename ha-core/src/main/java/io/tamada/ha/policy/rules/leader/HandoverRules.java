package io.tamada.ha.policy.rules.leader;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Rules for the old leader's part of a `Handover`: release the lease, or resume as the primary.
public final class HandoverRules {

    private static final Duration ASK_AGAIN = Duration.ofMillis(100);

    private HandoverRules() {}

    /// Verifies the successor while the server is stopped and the lease is still held, so no other
    /// member can have been promoted.
    ///
    /// @return null if the lease may be released
    public static @Nullable Decision verify(
            DecisionContext d, ClusterView view, SteppingDown begun) {
        if (d.seen.lease() == null
                || begun.why() != SteppingDown.Why.SWITCHOVER
                || d.standbyCluster()) {
            return null;
        }
        SteppingDown down = begun.stopped(d.seen);
        d.memory.steppingDown = down;
        ControlData.Shutdown shutdown = d.shutdown();
        if (shutdown == null) {
            return rollBack(d, view, down, "PostgreSQL did not write its shutdown checkpoint");
        }
        return switch (SuccessionRules.findWithShutdownCheckpoint(d, view, down, shutdown)) {
            case SuccessionRules.SuccessorSearch.Ask(Decision question) -> question;
            case SuccessionRules.SuccessorSearch.Yes _ -> null;
            // A cascading standby receives the last WAL slightly later.
            case SuccessionRules.SuccessorSearch.No(String why) ->
                    isOverdue(d, down)
                            ? rollBack(d, view, down, why)
                            : d.holdFor(ASK_AGAIN, Rule.WAIT_FOR_CANDIDATE, why);
        };
    }

    private static boolean isOverdue(DecisionContext d, SteppingDown down) {
        return down.maxGap() != null
                ? d.hasElapsed(down.sinceNanos(), down.maxGap())
                : d.hasElapsed(Objects.requireNonNull(down.stoppedAtNanos()), d.retryTimeout());
    }

    private static Decision rollBack(
            DecisionContext d, ClusterView view, SteppingDown down, String reason) {
        Versioned<FailoverRequest> key = view.failover();
        if (key != null
                && key.value() instanceof FailoverRequest.Switchover
                && d.hasNotFired(Rule.CLEAR_REQUEST)) {
            Duration gap = down.maxGap();
            String when =
                    gap == null
                            ? "to avoid losing commits"
                            : "after a gap of " + gap.toSeconds() + " s";
            return SwitchoverRules.clear(d, key, "aborted " + when + ": " + reason);
        }
        Decision fencing = LeaderRules.activateFencing(d);
        if (fencing != null) {
            return fencing;
        }
        d.memory.steppingDown = null;
        d.memory.rewind = d.memory.rewind.clearSuspicion();
        return d.begin(Rule.GO_ON_LEADING, new PostgresTask.StartPrimary(d.startTimeout()), reason);
    }
}
