package io.tamada.ha.policy.rules.lease;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Durations;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.election.LeaderProbeRules;
import io.tamada.ha.policy.state.Heartbeat;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Handles a leader key that disappears before lease expiry, because it was deleted, its lease was
/// revoked or its session was terminated. The holder may not notice and may keep accepting writes.
///
/// The holder therefore publishes each renewal in its member key. Candidates wait until the last
/// renewal must have expired, unless the holder reports that it has stopped. After a normal expiry
/// that time has already passed.
public final class VanishedLease {

    private static final Duration SOON = Duration.ofMillis(100);

    private VanishedLease() {}

    /// Makes a candidate wait before it stops its WAL receiver, because the holder's commits may be
    /// waiting for that receiver.
    ///
    /// @return null if the election may start
    public static @Nullable Decision await(
            DecisionContext d, ClusterView view, @Nullable FailoverRequest request) {
        Heartbeat last = d.memory.cluster.heartbeat();
        if (last == null) {
            return null;
        }
        MemberStatus holder = view.member(last.holder());
        boolean handsOver = request != null && holder != null && !holder.isRunning();
        Duration left = Duration.ofNanos(endNanos(d, last) - d.seen.now());
        boolean waits = !handsOver && left.isPositive();
        // The election would query a holder without a member key anyway, so the probe is sent even
        // if it takes longer than this wait.
        boolean mayProbe =
                holder == null
                        || left.compareTo(LeaseMargins.peerTimeout(d.seen.settings().timings()))
                                > 0;
        boolean hasProbed = !d.hasNotFired(Rule.PROBE_LEADER);
        Decision probe = (waits && mayProbe) || hasProbed ? LeaderProbeRules.decide(d, view) : null;
        if (!waits) {
            return null;
        }
        // Election timeouts are measured from the start of the election.
        d.memory.election = d.memory.election.withRaceStart(d.seen.now());
        Duration again = Durations.shorter(left, holder != null ? SOON : Duration.ofSeconds(1));
        return probe != null
                ? probe
                : d.holdFor(
                        LeaderProbeRules.shortenWait(d, again),
                        Rule.WAIT_FOR_LEASE_END,
                        last.holder());
    }

    /// Returns the latest time by which the holder's lease guard has stopped its server.
    private static long endNanos(DecisionContext d, Heartbeat last) {
        long vanished = Objects.requireNonNullElse(last.vanishedNanos(), d.seen.now());
        long margin = LeaseMargins.stop(last.ttl()).toNanos();
        long overdue = vanished - last.nextNanos();
        // A renewal may have been missed if it was just due, or if this member was not reading the
        // DCS.
        boolean justDue = overdue >= 0 && overdue < last.ttl().toNanos() / 4;
        boolean wasNotWatching = vanished - last.lastSeenNanos() > d.loopWait().toNanos() + margin;
        return (justDue || wasNotWatching ? vanished : last.firstSeenNanos())
                + last.ttl().minus(LeaseMargins.GUARD).toNanos();
    }

    /// Handles a primary that has just failed to reacquire its key.
    ///
    /// @return null if it must stop
    public static @Nullable Decision retryDuringGrace(DecisionContext d) {
        long until = d.memory.lease.graceUntilNanos();
        return until != 0 && until - d.seen.now() > LeaseMargins.stop(d.effectiveTtl()).toNanos()
                ? d.holdFor(Duration.ofMillis(500), Rule.RETAKE_LEASE_AGAIN)
                : null;
    }
}
