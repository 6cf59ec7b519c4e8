package io.tamada.ha.policy.questions;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.policy.state.LeaseState;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Whether this member may accept writes, and until when. The policy, the lease renewer, the
/// watchdog and the published status all use this one computation.
///
/// @param untilNanos when it must have stopped accepting writes, possibly in the past
public record WriteAuthority(Basis basis, long untilNanos) {

    public static final WriteAuthority NONE = new WriteAuthority(Basis.NONE, 0);

    public enum Basis {
        NONE,
        /// A lease that was not won in an election. A running primary continues, but a stopped one
        /// is not started until the other members have been queried.
        UNVERIFIED_LEASE,
        LEASE,
        /// Failsafe consent that outlasts the lease.
        CONSENT,
        /// The leader key disappeared early, and all other members wait for the lease to expire.
        GRACE
    }

    /// @param refused whether the DCS has said that the lease is lost, which also ends consent
    public static WriteAuthority of(@Nullable HeldLease lease, boolean refused, LeaseState state) {
        WriteAuthority own = NONE;
        if (lease != null) {
            Basis basis = state.needsVerification() ? Basis.UNVERIFIED_LEASE : Basis.LEASE;
            own = new WriteAuthority(basis, lease.expiryNanos());
        } else if (state.graceUntilNanos() != 0) {
            own = new WriteAuthority(Basis.GRACE, state.graceUntilNanos());
        }
        long consent = refused ? 0 : state.consentUntilNanos();
        return consent != 0 && (own.isNone() || consent - own.untilNanos > 0)
                ? new WriteAuthority(Basis.CONSENT, consent)
                : own;
    }

    public boolean isNone() {
        return basis == Basis.NONE;
    }

    /// Returns the remaining time. It is negative if the authority has expired or there is none.
    public Duration remainingAt(long nowNanos) {
        return isNone() ? Duration.ofDays(-1) : Duration.ofNanos(untilNanos - nowNanos);
    }
}
