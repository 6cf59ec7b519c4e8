package io.tamada.ha.policy;

import io.tamada.ha.model.MemberName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A leader on its way to not being one.
///
/// @param why what began it
/// @param candidate who is to follow; null for whoever is best
/// @param sinceNanos when it began
/// @param releasedAtNanos when the lease was given back; null while it isn't
/// @param maxGap how long the successor may take to have all WAL, counted from the start; null for
///   `retry_timeout`, counted from the stop
/// @param stoppedAtNanos when the server was first seen stopped; null before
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
        /// The lease goes only to a member that has all WAL.
        SWITCHOVER,
        /// An operator has accepted a loss.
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
