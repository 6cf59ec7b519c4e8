package io.tamada.operations.plan.internal;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberStatus;
import org.jspecify.annotations.Nullable;

/// Finds the outcome of a switchover or failover in successive reads of the DCS.
public final class LeaderChangeWatch {

    private final FailoverRequest request;
    private final @Nullable MemberName before;
    private boolean moved;
    private @Nullable MemberName successor;

    /// @param before the leader at the time of the request
    public LeaderChangeWatch(FailoverRequest request, @Nullable MemberName before) {
        this.request = request;
        this.before = before;
    }

    /// Whether a new leader serves, or the request is gone without one. The leader key alone proves
    /// nothing: its new holder may fail to promote and give it back.
    public boolean hasEnded(ClusterView view) {
        MemberName leader = view.leaderName();
        if (leader != null && !leader.equals(before)) {
            moved = true;
            successor = serves(view.leaderMember()) ? leader : null;
            return successor != null;
        }
        return view.failover() == null && (leader != null || !moved);
    }

    /// Whether the former leader still serves, as it does while it waits for its standbys.
    public boolean isPostponed(ClusterView view) {
        return request instanceof FailoverRequest.Switchover
                && !moved
                && serves(view.leaderMember());
    }

    /// Returns the new leader; null if the request was abandoned.
    public @Nullable MemberName successor() {
        return successor;
    }

    /// Returns the outcome in Patroni's words.
    public String message() {
        boolean switchover = request instanceof FailoverRequest.Switchover;
        MemberName candidate = request.target();
        if (successor == null) {
            return switchover ? "Switchover failed" : "Failover failed";
        }
        return candidate == null || candidate.equals(successor)
                ? "Successfully %s over to \"%s\""
                        .formatted(switchover ? "switched" : "failed", successor)
                : "%s over to \"%s\" instead of \"%s\""
                        .formatted(switchover ? "Switched" : "Failed", successor, candidate);
    }

    /// Returns the member whose journal says why the request was abandoned: the leader, or without
    /// one the candidate. Null if it has no key.
    public static @Nullable MemberStatus decider(ClusterView view, FailoverRequest request) {
        MemberName name = view.leaderName() != null ? view.leaderName() : request.target();
        return name == null ? null : view.member(name);
    }

    private static boolean serves(@Nullable MemberStatus member) {
        return member != null
                && member.isRunning()
                && member.knownRole()
                        .filter(role ->
                                role == MemberRole.PRIMARY || role == MemberRole.STANDBY_LEADER)
                        .isPresent();
    }
}
