package io.tamada.ha.policy.state;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.Observed;
import io.tamada.ha.policy.StoreAnswer;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state that determines a `WriteAuthority` together with the lease itself.
///
/// @param trustedNanos when this member last won or held a lease that needs no verification; null
///   if another member has led since
/// @param doubtedNanos since when this member has held a leader key that it did not win in an
///   election; null once that lease is verified
/// @param consentUntilNanos when failsafe consent for this member expires; 0 for none
/// @param askedNanos when consent or votes were last requested; their validity starts then
/// @param graceUntilNanos until when all other members wait if the leader key disappears early; 0
///   if they would not wait
public record LeaseState(
        @Nullable Long trustedNanos,
        @Nullable Long doubtedNanos,
        long consentUntilNanos,
        long askedNanos,
        long graceUntilNanos) {

    public static final LeaseState NONE = new LeaseState(null, null, 0, 0, 0);

    public boolean needsVerification() {
        return doubtedNanos != null;
    }

    /// Ends failsafe consent when the DCS shows another leader, refuses the lease or grants a lease
    /// that lasts longer than the consent. Consent remains valid after the lease under which it was
    /// requested. It also remains valid if the DCS is reachable again but has granted no new lease,
    /// because the DCS may fail again first.
    public LeaseState beginCycle(Observed seen) {
        if (!seen.isWritable()) {
            return afterPrimaryStopped();
        }
        HeldLease lease = seen.lease();
        boolean ended =
                seen.store() instanceof StoreAnswer.Seen(ClusterView view)
                        && (seen.anotherMemberLeads(view)
                                || (lease != null && lease.expiryNanos() - consentUntilNanos >= 0));
        return ended || seen.leaseRefused() ? withExpiryTimes(0, graceUntilNanos) : this;
    }

    /// @param stays false if this member is stepping down
    public LeaseState update(Observed seen, ClusterView view, boolean stays) {
        LeaseState next = withExpiryTimes(consentUntilNanos, grace(seen, view, stays));
        if (seen.anotherMemberLeads(view)) {
            return next.withVerification(null, null);
        }
        boolean stillLeads =
                seen.postgres() instanceof LocalPostgres.Primary && trustedNanos != null;
        return !needsVerification() && (seen.lease() != null || stillLeads)
                ? next.markVerified(seen)
                : next;
    }

    /// Returns until when this primary may keep running if its key disappears; 0 for never.
    private long grace(Observed seen, ClusterView view, boolean stays) {
        long until = graceUntilNanos;
        HeldLease lease = seen.lease();

        if (lease != null && view.leader().isHeldBy(seen.name())) {
            until =
                    Heartbeat.isPublished(seen) && allOthersWaitForExpiry(seen, view) && stays
                            ? lease.expiryNanos()
                            : 0;
        } else if (lease == null && (seen.anotherMemberLeads(view) || !stays)) {
            until = 0;
        }
        return seen.postgres().mayAcceptWrites() && until - seen.now() > 0 ? until : 0;
    }

    /// Patroni and earlier releases acquire a free key immediately.
    private static boolean allOthersWaitForExpiry(Observed seen, ClusterView view) {
        return Stream.concat(
                        view.members().keySet().stream(),
                        view.failsafe().value().members().keySet().stream())
                .filter(name -> !name.equals(seen.name()))
                .map(view::member)
                .allMatch(member -> member != null && member.waitsForLease());
    }

    /// Records that this member is about to acquire the leader key without an election. The lease
    /// must be verified unless the server has accepted writes without interruption. Otherwise the
    /// key may come from a request that timed out, and that the DCS applied after another member
    /// had been the leader.
    public LeaseState beforeAcquireWithoutElection(Observed seen) {
        return !seen.postgres().mayAcceptWrites()
                        || trustedNanos == null
                        || seen.hasElapsed(trustedNanos, seen.ttl())
                ? withVerification(null, seen.now())
                : this;
    }

    /// Records that the lease has been won in an election or verified against the other members.
    public LeaseState markVerified(Observed seen) {
        return withVerification(seen.now(), null);
    }

    public LeaseState withConsentRequested(Observed seen) {
        long now = seen.now();
        return new LeaseState(trustedNanos, doubtedNanos, consentUntilNanos, now, graceUntilNanos);
    }

    public LeaseState withConsentGranted(Observed seen, Duration duration) {
        return withExpiryTimes(
                askedNanos + duration.minus(seen.watchdogMargin()).toNanos(), graceUntilNanos);
    }

    public LeaseState afterRelease() {
        return withExpiryTimes(consentUntilNanos, 0);
    }

    /// Clears failsafe consent and the grace period, because the primary to which they applied is
    /// no longer running. Their expiry times would otherwise keep shortening the timeouts of this
    /// member's requests.
    public LeaseState afterPrimaryStopped() {
        return withExpiryTimes(0, 0);
    }

    private LeaseState withVerification(@Nullable Long trusted, @Nullable Long doubted) {
        return new LeaseState(trusted, doubted, consentUntilNanos, askedNanos, graceUntilNanos);
    }

    private LeaseState withExpiryTimes(long consent, long grace) {
        return new LeaseState(trustedNanos, doubtedNanos, consent, askedNanos, grace);
    }
}
