package io.tamada.ha.policy.state;

import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.policy.Observed;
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

    /// Records that the leader key exists. If it is not the key that was seen before, the holder
    /// has a new lease, which its member key may not show yet.
    public Heartbeat held(String bySession, long now) {
        boolean reacquired =
                vanishedNanos != null || (session != null && !session.equals(bySession));
        return new Heartbeat(
                holder, bySession, renewal, ttl, reacquired ? now : firstSeenNanos, now, null);
    }

    /// Records that the leader key does not exist.
    public Heartbeat vanished(long now) {
        return vanishedNanos != null
                ? this
                : new Heartbeat(holder, session, renewal, ttl, firstSeenNanos, lastSeenNanos, now);
    }

    /// Whether the leader publishes its lease renewals. This is needed only if the DCS expires the
    /// lease. If each member measures the ttl itself, no lease can end early.
    public static boolean isPublished(Observed seen) {
        return seen.capabilities().expiry() == DcsCapabilities.Expiry.STORE;
    }

    static @Nullable Heartbeat next(@Nullable Heartbeat last, Observed seen, ClusterView view) {
        long now = seen.now();
        MemberName holder = view.isLeaderless() && last != null ? last.holder() : view.leaderName();
        if (holder == null || holder.equals(seen.name())) {
            return null;
        }
        MemberStatus member = view.member(holder);
        Heartbeat known = last != null && last.holder().equals(holder) ? last : null;
        if (member != null) {
            String renewal = member.leaseRenewal();
            if (renewal == null) {
                return null;
            }
            if (known == null || !known.renewal().equals(renewal)) {
                known = new Heartbeat(holder, null, renewal, member.leaseTtl(), now, now, null);
            }
        }
        if (known == null) {
            return null;
        }
        return view.leader() instanceof LeaderKey.HeldBy key
                ? known.held(key.session(), now)
                : known.vanished(now);
    }
}
