package io.tamada.ha.policy.rules.leader;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.lease.Demotion;
import io.tamada.ha.policy.state.SteppingDown;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Lets the next candidate take over if the winner's promotion makes no progress.
public final class StalledPromotion {

    /// Together with the stop and the next election, this takes less than a minute.
    private static final Duration LIMIT = Duration.ofSeconds(40);

    /// If this member wins the lease again within this time, the other candidates have failed too,
    /// so its promotion is not interrupted again.
    private static final Duration MIN_INTERRUPT_INTERVAL = Duration.ofMinutes(10);

    private StalledPromotion() {}

    /// @return null to continue the promotion
    public static @Nullable Decision decide(DecisionContext d, ClusterView view, Duration stalled) {
        Long gaveWay = d.memory.election.gaveWayNanos();
        if (!d.permits(Rule.PROMOTION_STALLED)
                || stalled.compareTo(LIMIT) < 0
                || d.seen.isTaskCancelled()
                || (gaveWay != null && !d.hasElapsed(gaveWay, MIN_INTERRUPT_INTERVAL))) {
            return null;
        }
        return switch (SuccessionRules.findWithinLagLimit(d, withCandidates(d, view))) {
            case SuccessionRules.SuccessorSearch.Ask(Decision question) -> question;
            case SuccessionRules.SuccessorSearch.No(String reason) ->
                    d.skipBecause(
                            "the promotion makes no progress, but no member can take over: "
                                    + reason);
            case SuccessionRules.SuccessorSearch.Yes _ -> {
                d.memory.election = d.memory.election.afterStalledPromotion(d.seen);
                Demotion.begin(d, SteppingDown.Why.STALLED_PROMOTION);
                // The server is stopped, because a promotion request cannot be cancelled.
                yield d.withMessage(new Decision.Fence(Rule.PROMOTION_STALLED));
            }
        };
    }

    /// Applies the same rule to a winner whose server must first be started as a standby.
    public static @Nullable Decision duringStart(DecisionContext d, ClusterView view) {
        return d.standbyCluster() ? null : decide(d, view, d.timeWithoutProgress(Duration.ZERO));
    }

    /// Applies the same rule to a stopped server that has crashed during repeated promotions. Each
    /// start and each attempt shows activity, so no stall is measured, but none completes.
    public static @Nullable Decision afterCrashes(DecisionContext d, ClusterView view) {
        return d.seen.lease() != null
                        && d.memory.leader.failedPromotions() > 1
                        && d.seen.postgres() instanceof LocalPostgres.Stopped stopped
                        && !hasEndedRecovery(stopped)
                ? decide(d, view, LIMIT)
                : null;
    }

    /// Returns the view with the other candidates of the election restored in `/sync`.
    private static ClusterView withCandidates(DecisionContext d, ClusterView view) {
        SyncState before = d.memory.leader.syncBeforeClaim();
        if (before == null) {
            return view;
        }
        SyncState all =
                SyncState.of(d.me(), Candidates.othersInSyncKey(d.me(), before), before.quorum());
        return view.toBuilder().sync(all).build();
    }

    /// Whether the stopped server ended recovery just before it stopped. If so, it may have
    /// acknowledged commits, and this member remains the leader.
    public static boolean hasEndedRecovery(LocalPostgres.Stopped stopped) {
        ControlData control = stopped.control();
        return control == null || control.state().wasPrimary();
    }

    /// Restores the `/sync` key from the election, so that its other members can take over. Allowed
    /// only if the server has never accepted writes and has no pending promotion request.
    ///
    /// @return null if there is nothing to restore
    public static @Nullable Decision restoreSyncKey(DecisionContext d, ClusterView view) {
        SyncState before = d.memory.leader.syncBeforeClaim();
        if (before == null
                || d.seen.lease() == null
                || !view.sync().value().isLeader(d.me())
                || !d.hasNotFired(Rule.SYNC_KEY_RESTORED)) {
            return null;
        }
        return d.writeSync(Rule.SYNC_KEY_RESTORED, view, before);
    }
}
