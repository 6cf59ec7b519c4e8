package io.tamada.ha.policy.election;

import io.tamada.ha.model.MemberName;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The last renewal of another member's lease, as observed in its member key. A reacquisition of
/// the leader key counts as a renewal.
///
/// @param session the lease or session of the leader key; null in a journal that does not record it
/// @param renewal a token that changes with every renewal
/// @param ttl the duration that the DCS granted
/// @param firstSeenNanos when the renewal was first seen; it was sent before this time
/// @param lastSeenNanos when the leader key was last seen
/// @param vanishedNanos when the leader key was first found missing; null while it exists
public record Heartbeat(
        MemberName holder,
        @Nullable String session,
        String renewal,
        Duration ttl,
        long firstSeenNanos,
        long lastSeenNanos,
        @Nullable Long vanishedNanos) {

    /// Returns the earliest time at which the next renewal is expected.
    public long nextNanos() {
        return firstSeenNanos + ttl.toNanos() / 4;
    }

    /// The leader key exists. If it is not the one seen before, the holder has a new lease, which
    /// its member key may not show yet.
    public Heartbeat held(String bySession, long now) {
        boolean reacquired =
                vanishedNanos != null || (session != null && !session.equals(bySession));
        return new Heartbeat(
                holder, bySession, renewal, ttl, reacquired ? now : firstSeenNanos, now, null);
    }

    /// The leader key does not exist.
    public Heartbeat vanished(long now) {
        return vanishedNanos != null
                ? this
                : new Heartbeat(holder, session, renewal, ttl, firstSeenNanos, lastSeenNanos, now);
    }
}
