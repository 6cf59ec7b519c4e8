package io.tamada.ha.policy.questions.election;

import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import org.jspecify.annotations.Nullable;

/// The circumstances of an election.
///
/// @param overdue whether it has lasted one ttl, which ends every preference
/// @param abandonsWal whether the longer wait for a member that is far ahead has ended too
/// @param lastLeader the last holder of the leader key; null if unknown
/// @param request the switchover or failover that is due; null for none
public record Race(
        boolean overdue,
        boolean abandonsWal,
        @Nullable MemberName lastLeader,
        @Nullable FailoverRequest request) {

    /// Creates a race in which no wait has ended, or every wait has.
    public Race(boolean over, @Nullable MemberName lastLeader, @Nullable FailoverRequest request) {
        this(over, over, lastLeader, request);
    }
}
