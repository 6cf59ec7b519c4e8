package io.tamada.ha.policy.agent;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.ScheduledRestart;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.recovery.StartState;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import org.jspecify.annotations.Nullable;

/// What is left to do for operators' requests.
///
/// @param syncDutyReleasedAtNanos when this standby asked to leave the synchronous standbys, in
///   order to stop
/// @param abandonedStop why the stop for a switchover was aborted, until that request is cleared
/// @param pending the switchover or failover request in the DCS
/// @param restartTurn this member's claim to a restart that no operator has requested
public record RequestState(
        @Nullable ScheduledRestart scheduledRestart,
        @Nullable Long syncDutyReleasedAtNanos,
        @Nullable String abandonedStop,
        @Nullable Pending pending,
        @Nullable RestartTurn restartTurn) {

    public static final RequestState NONE = new RequestState(null, null, null, null, null);

    /// @param sinceNanos when this member first saw it
    /// @param mark set while the leader waits for the standbys' replay
    public record Pending(Revision request, long sinceNanos, @Nullable Mark mark) {}

    /// The end of the leader's WAL at one time.
    public record Mark(Lsn position, long atNanos) {}

    public static void update(DecisionContext d, ClusterView view) {
        RestartTurn.update(d);
        RequestState s = d.memory.requests;
        Revision request = view.failover() == null ? null : view.failover().revision();
        if (s.pending == null || !s.pending.request.equals(request)) {
            pends(d, request == null ? null : new Pending(request, d.seen.now(), null));
        }
    }

    public static void pends(DecisionContext d, @Nullable Pending pending) {
        RequestState s = d.memory.requests;
        d.memory.requests =
                new RequestState(
                        s.scheduledRestart,
                        s.syncDutyReleasedAtNanos,
                        s.abandonedStop,
                        pending,
                        s.restartTurn);
    }

    /// Restores a scheduled restart that the previous agent run published.
    public static void restore(DecisionContext d, ClusterView view) {
        MemberStatus published = view.member(d.me());
        if (published != null && d.memory.requests.scheduledRestart == null) {
            schedule(d, published.scheduledRestart());
        }
    }

    static void schedule(DecisionContext d, @Nullable ScheduledRestart restart) {
        RequestState s = d.memory.requests;
        d.memory.requests =
                new RequestState(
                        restart,
                        s.syncDutyReleasedAtNanos,
                        s.abandonedStop,
                        s.pending,
                        s.restartTurn);
    }

    public static void releasesSyncDuty(DecisionContext d, boolean releases) {
        RequestState s = d.memory.requests;
        Long since = d.since(s.syncDutyReleasedAtNanos, releases);
        d.memory.requests =
                new RequestState(
                        s.scheduledRestart, since, s.abandonedStop, s.pending, s.restartTurn);
    }

    static void claims(DecisionContext d, @Nullable RestartTurn turn) {
        RequestState s = d.memory.requests;
        d.memory.requests =
                new RequestState(
                        s.scheduledRestart,
                        s.syncDutyReleasedAtNanos,
                        s.abandonedStop,
                        s.pending,
                        turn);
    }

    public static void stopAbandoned(DecisionContext d, @Nullable String why) {
        RequestState s = d.memory.requests;
        d.memory.requests =
                new RequestState(
                        s.scheduledRestart,
                        s.syncDutyReleasedAtNanos,
                        why,
                        s.pending,
                        s.restartTurn);
    }

    public static void taskEnded(DecisionContext d, PostgresTask task, TaskResult result) {
        if (StartState.isStart(task)) {
            releasesSyncDuty(d, false);
        } else if (task instanceof PostgresTask.Stop) {
            stopAbandoned(
                    d, result instanceof TaskResult.Failed f && !f.retry() ? f.problem() : null);
        }
    }
}
