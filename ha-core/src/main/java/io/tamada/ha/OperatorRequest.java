package io.tamada.ha;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.RestartFilter;
import java.time.Instant;

/// An operator's request to one member. Cluster-wide requests go through the DCS instead.
public sealed interface OperatorRequest {

    /// Restart PostgreSQL now.
    record Restart(RestartFilter filter) implements OperatorRequest {}

    /// Restart PostgreSQL at a given time.
    record ScheduleRestart(RestartFilter filter, Instant at) implements OperatorRequest {}

    record CancelScheduledRestart() implements OperatorRequest {}

    /// Discard the local data and clone it again.
    ///
    /// @param force whether to cancel a running task
    /// @param fromLeader whether to take a base backup from the leader, regardless of the
    ///   configured methods
    record Reinitialize(boolean force, boolean fromLeader) implements OperatorRequest {}

    /// Stop keeping slots for a member that has left the DCS. Only the leader accepts this.
    record RemoveMember(MemberName name) implements OperatorRequest {}

    /// The result of a request.
    sealed interface Outcome {

        /// The request was completed, or accepted for later execution.
        record Done() implements Outcome {}

        /// The request was refused or failed.
        ///
        /// @param reason the category
        /// @param text the message for the operator
        record Refused(Reason reason, String text) implements Outcome {}
    }

    enum Reason {
        CONDITIONS_NOT_MET,
        BUSY,
        STILL_STARTING,
        FAILED,
        PAUSED,
        ALREADY_SCHEDULED,
        NOTHING_SCHEDULED,
        NO_LEADER,
        IS_LEADER,
        STOPPING,
        /// The request cannot be attempted in the member's present state, and nothing was changed.
        NOT_READY
    }
}
