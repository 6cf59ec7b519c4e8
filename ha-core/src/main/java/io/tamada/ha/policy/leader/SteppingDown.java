package io.tamada.ha.policy.leader;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.lease.FailsafeListRules;
import io.tamada.ha.policy.recovery.RewindState;
import java.time.Duration;
import java.util.Objects;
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

    public static void begin(DecisionContext d, Why why) {
        begin(d, why, null, null);
    }

    public static void begin(
            DecisionContext d, Why why, @Nullable MemberName candidate, @Nullable Duration maxGap) {
        d.memory.steppingDown = new SteppingDown(why, candidate, d.seen.now(), null, maxGap, null);
        RewindState.suspect(d);
    }

    public static boolean is(DecisionContext d, Why why) {
        return d.memory.steppingDown != null && d.memory.steppingDown.why == why;
    }

    /// Releases the lease.
    public static Decision release(
            DecisionContext d, Rule rule, @Nullable Lsn position, Object... details) {
        Decision note = FailsafeListRules.noteStop(d);
        if (note != null) {
            return note;
        }
        SteppingDown s = Objects.requireNonNull(d.memory.steppingDown);
        d.memory.steppingDown =
                new SteppingDown(
                        s.why, s.candidate, s.sinceNanos, d.seen.now(), s.maxGap, s.stoppedAtNanos);
        return d.release(rule, position, details);
    }

    /// Notes that the server has stopped.
    SteppingDown stopped(DecisionContext d) {
        Long since = d.since(stoppedAtNanos, true);
        d.memory.steppingDown =
                new SteppingDown(why, candidate, sinceNanos, releasedAtNanos, maxGap, since);
        return d.memory.steppingDown;
    }

    public static void end(DecisionContext d) {
        d.memory.steppingDown = null;
    }
}
