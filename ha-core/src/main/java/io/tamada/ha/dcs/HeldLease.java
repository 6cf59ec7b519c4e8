package io.tamada.ha.dcs;

import io.tamada.ha.dcs.internal.LeaseKeeper;
import java.time.Duration;

/// Proof of leadership: the DCS granted the leader key, and the lease has not expired by the local
/// clock.
///
/// Only the engine creates instances. Operations that require leadership take one as an argument.
public final class HeldLease {

    private final LeaseKeeper keeper;
    private final LeaseGrant grant;
    private final long expiryNanos;
    private final long tenure;

    /// Creates a lease. Only the engine may call this.
    ///
    /// @hidden
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know this standard tag.
    public HeldLease(LeaseKeeper keeper, LeaseGrant grant, long expiryNanos, long tenure) {
        this.keeper = keeper;
        this.grant = grant;
        this.expiryNanos = expiryNanos;
        this.tenure = tenure;
    }

    public LeaseGrant grant() {
        return grant;
    }

    /// Returns the lease expiry on the monotonic clock, as of the creation of this object. From
    /// then on the DCS may grant the lease to another member, so PostgreSQL must not accept writes.
    public long expiryNanos() {
        return expiryNanos;
    }

    /// Returns the time from the given clock reading to lease expiry; negative after expiry.
    public Duration remainingAt(long nowNanos) {
        return Duration.ofNanos(expiryNanos - nowNanos);
    }

    /// Whether the lease has been held without a break, including later renewals. Long operations
    /// call this just before an irreversible step.
    public boolean isHeldNow() {
        return keeper.holds(tenure);
    }

    @Override
    public String toString() {
        return "HeldLease[" + grant.holder() + " until " + expiryNanos + "]";
    }
}
