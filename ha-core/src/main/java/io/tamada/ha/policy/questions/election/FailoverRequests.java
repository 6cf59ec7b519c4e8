package io.tamada.ha.policy.questions.election;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.questions.DecisionInput;
import io.tamada.ha.policy.state.RequestState;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// What the switchover or failover request in the DCS means for an election.
public final class FailoverRequests {

    /// The minimum allowance for clock skew between members, however short `loop_wait` is.
    private static final Duration MIN_CLOCK_SKEW = Duration.ofSeconds(10);

    private FailoverRequests() {}

    /// Returns the request if it is due. A request scheduled for later does not affect an unplanned
    /// race.
    public static @Nullable FailoverRequest dueRequest(DecisionInput k, ClusterView view) {
        if (view.failover() == null) {
            return null;
        }
        FailoverRequest request = view.failover().value();
        if (request instanceof FailoverRequest.Switchover(_, _, FailoverRequest.Schedule at, _)
                && at != null
                && (k.paused() || at.instant() == null || isInFuture(k, at.instant()))) {
            return null;
        }
        return request;
    }

    /// Whether the scheduled time is in the future, allowing for clock skew. Patroni and earlier
    /// releases keep the time in a request while they carry it out, and their clock may be ahead of
    /// the local one.
    private static boolean isInFuture(DecisionInput k, Instant due) {
        boolean longLoopWait = k.loopWait().compareTo(MIN_CLOCK_SKEW) > 0;
        return due.isAfter(k.seen().wall().plus(longLoopWait ? k.loopWait() : MIN_CLOCK_SKEW));
    }

    /// Whether the request has existed for one ttl while there was no leader. The time is measured
    /// for the request too, because an operator may make it long after the race began.
    public static boolean hasRequestTimedOut(DecisionInput k) {
        RequestState.Pending pending = k.memory().requests().pending();
        return k.raceHasLasted(k.ttl())
                && (pending == null || k.hasElapsed(pending.sinceNanos(), k.ttl()));
    }

    /// Whether this member is the former leader and the requested successor has not taken over. In
    /// maintenance mode it is the only other eligible member, because it would still be the leader
    /// without that request.
    public static boolean hasHandedOver(
            DecisionInput k, ClusterView view, @Nullable FailoverRequest request) {
        return request != null && k.me().equals(formerLeader(k, view));
    }

    public static @Nullable MemberName formerLeader(DecisionInput k, ClusterView view) {
        if (Candidates.isSyncActive(k, view)) {
            return view.sync().value().leader();
        }
        ClusterView before = k.memory().cluster().lastHealthy();
        return before == null ? null : before.leaderName();
    }
}
