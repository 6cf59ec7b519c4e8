package io.tamada.ha.policy.state;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.ScheduledRestart;
import io.tamada.ha.policy.Observed;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import org.jspecify.annotations.Nullable;

/// The state of the operator requests that are not complete yet.
///
/// @param syncDutyReleasedAtNanos when this standby asked to be removed from the synchronous
///   standbys before a stop; null if it has not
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

    /// A switchover or failover request, and how far the leader has prepared it.
    ///
    /// @param sinceNanos when this member first saw the request
    /// @param mark the position that the standbys must replay, while the leader waits for them;
    ///   otherwise null
    /// @param joining the candidate, once the leader has begun to make it a synchronous standby;
    ///   otherwise null
    public record Pending(
            Revision request, long sinceNanos, @Nullable Mark mark, @Nullable Joining joining) {

        public Pending with(Mark next) {
            return new Pending(request, sinceNanos, next, joining);
        }

        public Pending with(Joining next) {
            return new Pending(request, sinceNanos, mark, next);
        }
    }

    /// The candidate of a switchover that is to become a synchronous standby.
    ///
    /// @param position the primary's WAL position when the candidate was chosen. Commits do not
    ///   wait for the candidate until it has reached this position.
    public record Joining(MemberName name, Lsn position) {}

    /// The end of the leader's WAL, and the time at which it was read.
    public record Mark(Lsn position, long atNanos) {}

    public RequestState update(Observed seen, ClusterView view) {
        RequestState next = withRestartTurn(restartTurn == null ? null : restartTurn.next(seen));
        Revision request = view.failover() == null ? null : view.failover().revision();
        return pending != null && pending.request.equals(request)
                ? next
                : next.withPending(
                        request == null ? null : new Pending(request, seen.now(), null, null));
    }

    public RequestState withPending(@Nullable Pending pending) {
        return new RequestState(
                scheduledRestart, syncDutyReleasedAtNanos, abandonedStop, pending, restartTurn);
    }

    /// Restores a scheduled restart that the previous agent run published.
    public RequestState restore(Observed seen, ClusterView view) {
        MemberStatus published = view.member(seen.name());
        return published != null && scheduledRestart == null
                ? schedule(published.scheduledRestart())
                : this;
    }

    public RequestState schedule(@Nullable ScheduledRestart restart) {
        return new RequestState(
                restart, syncDutyReleasedAtNanos, abandonedStop, pending, restartTurn);
    }

    public RequestState withSyncRemovalRequested(Observed seen, boolean releases) {
        Long since = seen.holdsSince(syncDutyReleasedAtNanos, releases);
        return new RequestState(scheduledRestart, since, abandonedStop, pending, restartTurn);
    }

    public RequestState withRestartTurn(@Nullable RestartTurn turn) {
        return new RequestState(
                scheduledRestart, syncDutyReleasedAtNanos, abandonedStop, pending, turn);
    }

    public RequestState withAbandonedStop(@Nullable String why) {
        return new RequestState(
                scheduledRestart, syncDutyReleasedAtNanos, why, pending, restartTurn);
    }

    public RequestState taskEnded(Observed seen, PostgresTask task, TaskResult result) {
        if (StartState.isStart(task)) {
            return withSyncRemovalRequested(seen, false);
        }
        return task instanceof PostgresTask.Stop
                ? withAbandonedStop(
                        result instanceof TaskResult.Failed f && !f.retry() ? f.problem() : null)
                : this;
    }

    /// Whether the leader waits for its standbys before it begins a switchover.
    public boolean postponesSwitchover() {
        return pending != null && (pending.mark != null || pending.joining != null);
    }

    /// Whether this member has claimed a restart that has not begun.
    public boolean awaitsRestartTurn() {
        return restartTurn != null && !restartTurn.used();
    }
}
