package io.tamada.ha.policy.state;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.Observed;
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

    /// Notes that the server has stopped.
    public SteppingDown stopped(Observed seen) {
        return new SteppingDown(
                why,
                candidate,
                sinceNanos,
                releasedAtNanos,
                maxGap,
                seen.holdsSince(stoppedAtNanos, true));
    }

    public static SteppingDown begins(
            Observed seen, Why why, @Nullable MemberName candidate, @Nullable Duration maxGap) {
        return new SteppingDown(why, candidate, seen.now(), null, maxGap, null);
    }

    public SteppingDown released(Observed seen) {
        return new SteppingDown(why, candidate, sinceNanos, seen.now(), maxGap, stoppedAtNanos);
    }
}
