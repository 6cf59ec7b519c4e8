package io.tamada.ha.policy.lease;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// What a [WriteAuthority] depends on, besides the lease itself.
///
/// @param trustedNanos when this member last won or held a lease that needs no verification; null
///   if another member has led since
/// @param doubtedNanos since when it has held a key that it did not win, until that is verified
/// @param consentUntilNanos when failsafe consent for this member expires; 0 for none
/// @param askedNanos when consent or votes were last requested; their validity starts then
/// @param graceUntilNanos until when all other members wait if the key disappears; 0 for never
public record LeaseState(
        @Nullable Long trustedNanos,
        @Nullable Long doubtedNanos,
        long consentUntilNanos,
        long askedNanos,
        long graceUntilNanos) {

    public static final LeaseState NONE = new LeaseState(null, null, 0, 0, 0);

    public boolean isDoubted() {
        return doubtedNanos != null;
    }

    /// Ends consent when the DCS contradicts it or grants a longer lease. Consent outlives the
    /// lease under which it was requested. It also survives a DCS that is back but has granted no
    /// new lease, because the DCS may fail again first.
    public static void beginCycle(DecisionContext d) {
        LeaseState s = d.memory.lease;
        HeldLease lease = d.seen.lease();
        boolean ended =
                d.seen.store() instanceof StoreAnswer.Seen(ClusterView view)
                        && (d.anotherLeads(view)
                                || (lease != null && lease.edgeNanos() - s.consentUntilNanos >= 0));
        if (!isWritable(d)) {
            primaryIsGone(d);
        } else if (ended || d.seen.leaseRefused()) {
            lasts(d, 0, s.graceUntilNanos);
        }
    }

    /// Whether the server accepts writes, or a task is about to make it do so.
    public static boolean isWritable(DecisionContext d) {
        return d.seen.postgres().mayAcceptWrites()
                || d.seen.runs(PostgresTask.StartPrimary.class)
                || d.seen.runs(PostgresTask.Promote.class);
    }

    public static void update(DecisionContext d, ClusterView view) {
        LeaseState s = d.memory.lease;
        boolean stillLeads =
                d.seen.postgres() instanceof LocalPostgres.Primary && s.trustedNanos != null;
        if (d.anotherLeads(view)) {
            verified(d, null, null);
        } else if (!s.isDoubted() && (d.seen.lease() != null || stillLeads)) {
            trust(d);
        }
        lasts(d, s.consentUntilNanos, VanishedLease.grace(d, view));
    }

    /// This member is about to acquire the key without an election. Only a server that has accepted
    /// writes throughout keeps its trust. For any other, the key may come from a request that timed
    /// out, and that the DCS applied after another member had led.
    public static void takes(DecisionContext d) {
        Long trusted = d.memory.lease.trustedNanos;
        if (!d.seen.postgres().mayAcceptWrites()
                || trusted == null
                || d.hasElapsed(trusted, d.ttl())) {
            verified(d, null, d.seen.now());
        }
    }

    /// The lease has been verified against the other members.
    public static void trust(DecisionContext d) {
        verified(d, d.seen.now(), null);
    }

    static void asks(DecisionContext d) {
        LeaseState s = d.memory.lease;
        long now = d.seen.now();
        d.memory.lease =
                new LeaseState(
                        s.trustedNanos,
                        s.doubtedNanos,
                        s.consentUntilNanos,
                        now,
                        s.graceUntilNanos);
    }

    static void consented(DecisionContext d, Duration duration) {
        lasts(
                d,
                d.memory.lease.askedNanos + duration.minus(d.seen.watchdogMargin()).toNanos(),
                d.memory.lease.graceUntilNanos);
    }

    public static void releases(DecisionContext d) {
        lasts(d, d.memory.lease.consentUntilNanos, 0);
    }

    /// Consent and grace applied to a primary, which is no longer running. Their end must not keep
    /// shortening the timeouts of its requests.
    static void primaryIsGone(DecisionContext d) {
        lasts(d, 0, 0);
    }

    private static void verified(
            DecisionContext d, @Nullable Long trusted, @Nullable Long doubted) {
        LeaseState s = d.memory.lease;
        d.memory.lease =
                new LeaseState(
                        trusted, doubted, s.consentUntilNanos, s.askedNanos, s.graceUntilNanos);
    }

    private static void lasts(DecisionContext d, long consent, long grace) {
        LeaseState s = d.memory.lease;
        d.memory.lease =
                new LeaseState(s.trustedNanos, s.doubtedNanos, consent, s.askedNanos, grace);
    }
}
