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

/// What is remembered of every observation before any rule looks at it.
final class Recollection {

    private Recollection() {}

    static void update(Deliberation d) {
        if (d.seen.evidence().equals(Evidence.NONE)) {
            newTurn(d);
        }
        // In every round: what this member has just written belongs to it.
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
            d.memory.senders = Namesakes.remembered(d.seen, view, d.memory.senders);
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

    /// What this leader knows of the list of failsafe members in the store.
    private static void failsafeList(Deliberation d, ClusterView view) {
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
            FailsafeList sent = FailsafeDuty.wanted(d, view);
            m.listInDoubt = m.listInDoubt == null ? sent : m.listInDoubt.or(sent);
        }
    }

    /// What an earlier run of the agent had published as planned still is.
    private static void restarted(Deliberation d, ClusterView view) {
        MemberStatus published = view.member(d.seen.me().name());
        if (published != null && d.memory.scheduledRestart == null) {
            d.memory.scheduledRestart = published.scheduledRestart();
        }
    }

    private static void newTurn(Deliberation d) {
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
            // The limit was for that one start. While a restart runs, the server is still to stop.
            m.startTimeout = null;
        }
        if (d.seen.lease() == null || d.seen.postgres() instanceof LocalPostgres.Primary) {
            m.failedPromotions = 0;
        }
        if (d.seen.lease() == null) {
            // Others lead now. Whom they saw counts as seen when this member leads again.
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
        if (d.seen.leaseRefused() || isOverByTheStoresWord(d)) {
            m.consentUntilNanos = 0;
        }
    }

    /// Consent outlasts the lease that it was asked for beside, and a store that is back but has
    /// given no other yet: it may be silent again before it does.
    private static boolean isOverByTheStoresWord(Deliberation d) {
        if (!(d.seen.store() instanceof StoreAnswer.Seen(ClusterView view))) {
            return false;
        }
        HeldLease lease = d.seen.lease();
        return d.anotherLeads(view)
                || (lease != null && lease.edgeNanos() - d.memory.consentUntilNanos >= 0);
    }

    private static void ended(Deliberation d, PostgresTask task, TaskResult result) {
        Memory.Draft m = d.memory;
        boolean ok = result.succeeded();
        switch (task) {
            case PostgresTask.Initialize _ -> {
                // Data out of a backup may recover for longer than the task waits for it.
                boolean started = ok || result instanceof TaskResult.StillStarting;
                m.bootstrap = started ? Memory.Bootstrap.STARTED : Memory.Bootstrap.FAILED;
            }
            case PostgresTask.FinishBootstrap _ ->
                    m.bootstrap = ok ? Memory.Bootstrap.FINISHED : Memory.Bootstrap.FAILED;
            case PostgresTask.Clone _, PostgresTask.Reinitialize _ -> {
                // One that the source refused leaves the old data, and all that is known of it.
                if (ok && d.paused()) {
                    // What people have stopped stays down; this was not stopped by them.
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
                // What they change shows in the look at PostgreSQL.
            }
        }
    }

    /// Why a new copy of existing data has just failed; null when none has.
    static @Nullable String copyFailedNow(Deliberation d) {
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
