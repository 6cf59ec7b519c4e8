package io.tamada.ha.policy.questions.election;

import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import org.jspecify.annotations.Nullable;

/// The circumstances of an election.
///
/// @param overdue whether the election has lasted one ttl, after which the requested candidate,
///   site and priority are ignored
/// @param abandonsWal whether the longer wait for a member with much more WAL has ended too
/// @param lastLeader the last holder of the leader key; null if unknown
/// @param request the switchover or failover that is due; null for none
public record ElectionConditions(
        boolean overdue,
        boolean abandonsWal,
        @Nullable MemberName lastLeader,
        @Nullable FailoverRequest request) {

    /// Creates a race in which `over` is the value of both `overdue` and `abandonsWal`.
    public ElectionConditions(
            boolean over, @Nullable MemberName lastLeader, @Nullable FailoverRequest request) {
        this(over, over, lastLeader, request);
    }
}
