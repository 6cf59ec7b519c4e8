package io.tamada.ha.policy;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Updates the policy's memory from each observation before any rule is evaluated.
final class PolicyStateUpdater {

    private PolicyStateUpdater() {}

    static void update(DecisionContext d) {
        if (d.seen.evidence().equals(Evidence.NONE)) {
            beginCycle(d);
        }
        // In every round, so that this member's own writes are included.
        if (d.seen.store() instanceof StoreAnswer.Seen(ClusterView view)) {
            OutdatedDcs.remember(d, view);
            LeaseVerification.remember(d, view);
            VanishedLease.remember(d, view);
            if (!view.isLeaderless()) {
                if (d.memory.lastHealthy == null) {
                    restarted(d, view);
                }
                d.memory.lastHealthy = view;
            }
            failsafeList(d, view);
            d.memory.senders = ApplicationNameConflicts.remembered(d.seen, view, d.memory.senders);
        }
        Waits.remember(d);
        if (d.seen.lease() == null
                || d.seen.postgres() instanceof LocalPostgres.Primary
                || d.seen.task()
                        instanceof TaskView.Ended(PostgresTask.Promote _, TaskResult.Succeeded _)) {
            d.memory.syncBeforeClaim = null;
        }
        if (d.seen.task() instanceof TaskView.Ended(PostgresTask task, TaskResult result)) {
            ended(d, task, result);
        }
    }

    /// Updates what this leader knows about the failsafe list in the DCS.
    private static void failsafeList(DecisionContext d, ClusterView view) {
        Memory.Draft m = d.memory;
        if (d.seen.lease() == null) {
            m.listIsOurs = false;
            m.listInDoubt = null;
            m.listWhenAsked = null;
        } else if (d.applied(Rule.PUBLISH_FAILSAFE)) {
            m.listIsOurs = true;
            m.listInDoubt = null;
            m.listWhenAsked = null;
        } else if (d.outcome(Rule.PUBLISH_FAILSAFE)
                instanceof Outcome.OfWrite(WriteResult.Unknown _)) {
            FailsafeList sent = FailsafeListRules.wanted(d, view);
            m.listInDoubt = m.listInDoubt == null ? sent : m.listInDoubt.or(sent);
        }
    }

    /// Restores a scheduled restart that the previous agent run published.
    private static void restarted(DecisionContext d, ClusterView view) {
        MemberStatus published = view.member(d.seen.me().name());
        if (published != null && d.memory.scheduledRestart == null) {
            d.memory.scheduledRestart = published.scheduledRestart();
        }
    }

    private static void beginCycle(DecisionContext d) {
        Memory.Draft m = d.memory;
        if (m.firstTurnNanos == null) {
            m.firstTurnNanos = d.seen.now();
        }
        StarvedStandby.remember(d);
        m.previousPosition = m.lastPosition;
        switch (d.seen.postgres()) {
            case LocalPostgres.Standby s -> {
                if (s.isStreaming()
                        && m.lastPosition != null
                        && s.position().isAfter(m.lastPosition)) {
                    m.walMovedNanos = d.seen.now();
                }
                m.lastPosition = s.position();
                if (s.server().timeline() != null) {
                    m.lastTimeline = s.server().timeline();
                }
                m.recovering = false;
                m.crashRecoveryTried = false;
                if (m.rewind.wasExecuted() && s.isStreaming()) {
                    m.rewind = new RewindState.Unsuspected();
                }
            }
            case LocalPostgres.Primary p -> {
                m.isStandbyLeader = false;
                m.lastPosition = p.position();
                m.recovering = false;
                m.crashRecoveryTried = false;
                m.generation = null;
            }
            case LocalPostgres.NoData _,
                    LocalPostgres.Stopped _,
                    LocalPostgres.Starting _,
                    LocalPostgres.Stopping _,
                    LocalPostgres.Unresponsive _ ->
                    m.lastPosition = null;
        }
        boolean started = d.seen.postgres().running() != null;
        if (started && !(d.seen.task() instanceof TaskView.Running)) {
            // The timeout applied to one start. Keep it while a restart has yet to stop the server.
            m.startTimeout = null;
        }
        if (d.seen.lease() == null || d.seen.postgres() instanceof LocalPostgres.Primary) {
            m.failedPromotions = 0;
        }
        if (d.seen.lease() == null) {
            // Another member is the leader. The slots it retains count as seen when this member
            // leads again.
            m.slotsSeen = Map.of();
            m.isStandbyLeader = false;
        }
        if (m.wasPaused && !d.paused()) {
            m.rewind = new RewindState.Unsuspected();
        }
        m.wasPaused = d.paused();
        if (d.seen.store() instanceof StoreAnswer.Seen(ClusterView view) && !view.isLeaderless()) {
            m.backoffSinceNanos = null;
        }
        if (d.seen.leaseRefused() || isConsentEndedByDcs(d)) {
            m.consentUntilNanos = 0;
        }
    }

    /// Whether the DCS has ended failsafe consent. Consent outlives the lease under which it was
    /// requested. It also survives a DCS that is back but has granted no new lease, because the DCS
    /// may fail again first.
    private static boolean isConsentEndedByDcs(DecisionContext d) {
        if (!(d.seen.store() instanceof StoreAnswer.Seen(ClusterView view))) {
            return false;
        }
        HeldLease lease = d.seen.lease();
        return d.anotherLeads(view)
                || (lease != null && lease.edgeNanos() - d.memory.consentUntilNanos >= 0);
    }

    private static void ended(DecisionContext d, PostgresTask task, TaskResult result) {
        Memory.Draft m = d.memory;
        boolean ok = result.succeeded();
        switch (task) {
            case PostgresTask.Initialize _ -> {
                // Recovery from a backup may take longer than the task waits.
                boolean started = ok || result instanceof TaskResult.StillStarting;
                m.bootstrap = started ? Memory.Bootstrap.STARTED : Memory.Bootstrap.FAILED;
            }
            case PostgresTask.FinishBootstrap _ ->
                    m.bootstrap = ok ? Memory.Bootstrap.FINISHED : Memory.Bootstrap.FAILED;
            case PostgresTask.Clone _, PostgresTask.Reinitialize _ -> {
                // If the source refused the copy, the old data and its known state remain.
                if (ok && d.paused()) {
                    // In maintenance mode a manually stopped server stays down, but the agent
                    // stopped this one.
                    m.rewind = new RewindState.Rewound();
                } else if (ok || d.seen.postgres() instanceof LocalPostgres.NoData) {
                    m.rewind = new RewindState.Unsuspected();
                } else {
                    m.clonedForWalNanos = null;
                }
                if (m.bootstrap == Memory.Bootstrap.CREATING) {
                    m.bootstrap = ok ? Memory.Bootstrap.STARTED : Memory.Bootstrap.FAILED;
                }
            }
            case PostgresTask.Rewind _ -> m.rewind = rewound(m.rewind, result);
            case PostgresTask.CrashRecovery _ -> m.rewind = new RewindState.Check();
            case PostgresTask.Promote _ -> {
                if (result instanceof TaskResult.Failed(_, boolean retry)) {
                    m.failedPromotions++;
                    if (!retry) {
                        m.noRaceUntilNanos = d.seen.now() + d.ttl().toNanos();
                    }
                }
            }
            case PostgresTask.StartPrimary _,
                    PostgresTask.StartStandby _,
                    PostgresTask.Restart _ -> {
                m.recovering = !ok;
                m.syncDutyReleasedAtNanos = null;
            }
            case PostgresTask.Stop _ ->
                    m.abandonedStop =
                            result instanceof TaskResult.Failed(String problem, boolean retry)
                                            && !retry
                                    ? problem
                                    : null;
            case PostgresTask.DiscardBootstrap _, PostgresTask.CopyLogicalSlots _ -> {
                // The next PostgreSQL probe shows their effects.
            }
        }
    }

    /// Returns why a reinitialization has just failed; null if none has.
    static @Nullable String copyFailedNow(DecisionContext d) {
        return d.seen.task()
                        instanceof
                        TaskView.Ended(
                                PostgresTask.Reinitialize _,
                                TaskResult.Failed(String problem, _))
                ? problem
                : null;
    }

    private static RewindState rewound(RewindState before, TaskResult result) {
        return switch (result) {
            case TaskResult.Succeeded _ -> new RewindState.Rewound();
            case TaskResult.Failed(String problem, boolean retry) ->
                    retry ? before : new RewindState.Failed(problem);
            case TaskResult.StillStarting _, TaskResult.Cancelled _ -> before;
        };
    }
}
