package io.tamada.ha.policy;

import io.tamada.ha.model.MemberName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The state of a leader that is stepping down.
///
/// @param why the cause
/// @param candidate the requested successor; null for the best candidate
/// @param sinceNanos when it started
/// @param releasedAtNanos when the lease was released; null until then
/// @param maxGap how long the successor may take to receive all WAL, measured from the start; null
///   for `retry_timeout`, measured from the stop
/// @param stoppedAtNanos when the server was first seen stopped; null until then
public record SteppingDown(
        Why why,
        @Nullable MemberName candidate,
        long sinceNanos,
        @Nullable Long releasedAtNanos,
        @Nullable Duration maxGap,
        @Nullable Long stoppedAtNanos) {

    SteppingDown(
            Why why,
            @Nullable MemberName candidate,
            long sinceNanos,
            @Nullable Long releasedAtNanos,
            @Nullable Duration maxGap) {
        this(why, candidate, sinceNanos, releasedAtNanos, maxGap, null);
    }

    SteppingDown(
            Why why,
            @Nullable MemberName candidate,
            long sinceNanos,
            @Nullable Long releasedAtNanos) {
        this(why, candidate, sinceNanos, releasedAtNanos, null);
    }

    public enum Why {
        /// The lease passes only to a member that has all WAL.
        SWITCHOVER,
        /// An operator has accepted data loss.
        FAILOVER,
        FAILED_POSTGRES,
        /// The server was stopped before it ended recovery.
        STALLED_PROMOTION,
        STORE_SILENT,
        LEASE_LOST,
        DEMOTE_CLUSTER,
        SHUTDOWN
    }

    SteppingDown released(long now) {
        return new SteppingDown(why, candidate, sinceNanos, now, maxGap, stoppedAtNanos);
    }

    SteppingDown stopped(long now) {
        return stoppedAtNanos != null
                ? this
                : new SteppingDown(why, candidate, sinceNanos, releasedAtNanos, maxGap, now);
    }
}
