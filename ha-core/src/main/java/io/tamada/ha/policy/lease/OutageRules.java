package io.tamada.ha.policy.lease;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.DecisionContext;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Situation;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.agent.AgentState;
import io.tamada.ha.policy.leader.SteppingDown;
import io.tamada.ha.policy.recovery.RewindState;
import io.tamada.ha.port.PeerClient.Consent;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Rules for an unreachable DCS: keep running while the lease or failsafe consent lasts, and
/// otherwise stop accepting writes before lease expiry.
public final class OutageRules {

    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofSeconds(2);

    public Decision decide(DecisionContext d, Situation.StoreSilent s) {
        boolean writable =
                d.seen.postgres().mayAcceptWrites()
                        || d.seen.task()
                                instanceof TaskView.Running(PostgresTask.StartPrimary _, _, _)
                        || d.seen.task() instanceof TaskView.Running(PostgresTask.Promote _, _, _);
        if (!writable) {
            LeaseState.primaryIsGone(d);
        }
        if (!d.permits(Rule.STOP_BEFORE_EDGE) || !writable) {
            Decision readOnly = d.permits(Rule.START_READ_ONLY) ? serveReads(d) : null;
            return readOnly != null ? readOnly : quiet(d, s);
        }
        if (d.memory.bootstrap.isRunning()) {
            return d.holdFor(SOON, Rule.STORE_SILENT_DURING_BOOTSTRAP, s.problem());
        }
        Duration left = d.entitledFor();
        Decision consent = consent(d, s);
        if (consent != null) {
            return consent;
        }
        return left.compareTo(LeaseMargins.stop(d.ttl())) > 0
                ? d.holdFor(SOON, Rule.STORE_SILENT_LEASE_LASTS, left.toSeconds(), s.problem())
                : stop(d, left, s);
    }

    private static Decision quiet(DecisionContext d, Situation.StoreSilent s) {
        return d.holdFor(SOON, Rule.STORE_SILENT, s.problem());
    }

    /// Starts a stopped server as a standby without an upstream, so that it serves reads and is
    /// ready when the DCS returns. This applies if the DCS was unreachable at startup, or a primary
    /// had to stop because of the outage. It does not apply to a lease holder. It also waits one
    /// ttl after agent startup, because the DCS may only be late, and a leader that waits for it
    /// remains primary.
    private static @Nullable Decision serveReads(DecisionContext d) {
        if (d.seen.postgres() instanceof LocalPostgres.Standby && stopsForOutage(d)) {
            SteppingDown.end(d);
        }
        boolean due =
                d.memory.steppingDown != null ? stopsForOutage(d) : AgentState.hasRunForTtl(d);
        return d.seen.postgres() instanceof LocalPostgres.Stopped stopped
                        && !stopped.backupLabel()
                        && d.seen.data().interrupted() == DataFacts.Interrupted.NOTHING
                        && !d.memory.rewind.isForGood()
                        && d.seen.lease() == null
                        && due
                        && !d.memory.bootstrap.isRunning()
                        && !(d.seen.task() instanceof TaskView.Running)
                ? startAgain(d, stopped)
                : null;
    }

    private static Decision startAgain(DecisionContext d, LocalPostgres.Stopped stopped) {
        if (d.seen.task() instanceof TaskView.Ended(PostgresTask.StartStandby _, var result)
                && !result.succeeded()) {
            return d.holdFor(RETRY, Rule.START_FAILED, stopped.startFailure());
        }
        AgentState.startsWithoutDcs(d);
        return d.begin(
                Rule.START_READ_ONLY,
                new PostgresTask.StartStandby(Upstream.none(), false, d.startTimeout()));
    }

    // ---- consent

    /// Consent can only extend a lease or consent that is still valid, because another member may
    /// have started to take over during a gap. It never replaces a lease that the DCS refused, and
    /// does not cover a promotion, because the peers consider this member a standby. A stop in
    /// progress is not cancelled.
    private static boolean mayAsk(DecisionContext d, ClusterView last) {
        return last.leader().isHeldBy(d.me())
                && !d.seen.leaseRefused()
                && (d.seen.lease() != null || d.memory.lease.consentUntilNanos() != 0)
                && !(d.seen.postgres() instanceof LocalPostgres.Standby)
                && !stopsForOutage(d)
                && d.entitledFor().isPositive();
    }

    private static boolean stopsForOutage(DecisionContext d) {
        return SteppingDown.is(d, SteppingDown.Why.STORE_SILENT);
    }

    /// Requests consent from the first failed DCS call on, which leaves time to stop if the peers
    /// refuse.
    private static @Nullable Decision consent(DecisionContext d, Situation.StoreSilent s) {
        ClusterView last = d.memory.cluster.lastHealthy();
        if (d.seen.settings().failsafe() == FailsafeMode.OFF || last == null || !mayAsk(d, last)) {
            return null;
        }
        FailsafeList known = last.failsafe().value();
        if (!known.includes(d.me()) || !d.memory.failsafeList.listIsOurs()) {
            d.because(
                    "failsafe mode: this member is not in the failsafe list, or the list is not confirmed");
            return null;
        }
        // While another list may have replaced the known one, all members of both must consent.
        FailsafeList doubted = d.memory.failsafeList.listInDoubt();
        FailsafeList list = doubted == null ? known : known.or(doubted);
        boolean majority = doubted == null && known.needsVotes();
        Duration lasts =
                list.promise() == null ? d.ttl() : DecisionContext.shorter(d.ttl(), list.promise());
        Set<Peer> others = others(d, list);
        if (!others.isEmpty() && d.seen.evidence().consents() == null) {
            LeaseState.asks(d);
            return d.said(
                    new Decision.AskConsent(Rule.ASK_CONSENT, others, lasts, majority),
                    Decision.namesOf(others));
        }
        if (others.isEmpty()) {
            LeaseState.asks(d);
        }
        if (!isConsentedTo(d, list, lasts, majority)) {
            return null;
        }
        LeaseState.consented(d, lasts);
        return d.holdFor(
                DecisionContext.shorter(d.loopWait(), d.ttl().dividedBy(4)),
                Rule.LEADS_BY_CONSENT,
                s.problem());
    }

    private static Set<Peer> others(DecisionContext d, FailsafeList list) {
        return list.members().entrySet().stream()
                .filter(e -> !e.getKey().equals(d.me()))
                .map(e -> new Peer(e.getKey(), e.getValue()))
                .collect(Collectors.toSet());
    }

    /// Late responses are ignored, because a conflicting vote may have expired in the meantime.
    private static boolean isConsentedTo(
            DecisionContext d, FailsafeList list, Duration lasts, boolean majority) {
        if (d.hasElapsed(d.memory.lease.askedNanos(), lasts.dividedBy(2))) {
            d.because("failsafe mode: the responses arrived too late");
            return false;
        }
        Map<MemberName, Consent> answers = d.seen.evidence().consents();
        int consents = 0;
        for (MemberName member : list.members().keySet()) {
            Consent answer = answers == null ? null : answers.get(member);
            if (answer instanceof Consent.Accepted || (member.equals(d.me()) && !majority)) {
                consents++;
            } else {
                String why = answer instanceof Consent.Denied(String reason) ? reason : "not asked";
                d.because("failsafe mode: " + member + " did not consent: " + why);
            }
        }
        return consents >= (majority ? list.majority() : list.members().size());
    }

    // ---- stopping

    private static Decision stop(DecisionContext d, Duration left, Situation.StoreSilent s) {
        RewindState.suspect(d);
        if (d.memory.steppingDown == null) {
            SteppingDown.begin(d, SteppingDown.Why.STORE_SILENT);
        }
        boolean stopping =
                d.seen.task() instanceof TaskView.Running(PostgresTask.Stop _, _, _)
                        || d.seen.postgres() instanceof LocalPostgres.Stopping;
        if (left.compareTo(LeaseMargins.GUARD) <= 0
                || (d.seen.task() instanceof TaskView.Running && !stopping)) {
            return d.fence(Rule.FENCE_AT_EDGE, s.problem());
        }
        if (stopping) {
            Duration untilGuard = left.minus(LeaseMargins.GUARD);
            return d.holdFor(
                    DecisionContext.shorter(untilGuard, Duration.ofMillis(200)),
                    Rule.STOPS_BEFORE_EDGE);
        }
        return d.begin(
                Rule.STOP_BEFORE_EDGE,
                new PostgresTask.Stop(
                        PostgresTask.Stop.Mode.FAST,
                        false,
                        LeaseMargins.fastStop(d.ttl()),
                        PostgresTask.Stop.Reason.STORE_SILENT),
                s.problem());
    }
}
