package io.tamada.ha.policy.rules.lease;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Durations;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.agent.CommonRules;
import io.tamada.ha.policy.rules.election.LeaderProbeRules;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.PeerClient.Consent;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Rules for an unreachable DCS: keep running while the lease or failsafe consent lasts, and
/// otherwise stop accepting writes before lease expiry.
public record OutageRules(DecisionContext d, String problem) {

    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofSeconds(2);

    public Decision decide() {
        boolean writable = d.seen.isWritable();
        if (!writable) {
            d.memory.lease = d.memory.lease.afterPrimaryStopped();
        }
        if (!d.permits(Rule.STOP_BEFORE_EDGE) || !writable) {
            Decision readOnly = d.permits(Rule.START_READ_ONLY) ? serveReads() : null;
            return readOnly != null
                    ? readOnly
                    : d.holdFor(
                            LeaderProbeRules.shortenWaitWithoutDcs(d, SOON),
                            Rule.STORE_SILENT,
                            problem);
        }
        if (d.memory.bootstrap.isRunning()) {
            return d.holdFor(SOON, Rule.STORE_SILENT_DURING_BOOTSTRAP, problem);
        }
        Duration left = d.writeTimeLeft();
        Decision consent = consent();
        if (consent != null) {
            return consent;
        }
        return left.compareTo(LeaseMargins.stop(d.effectiveTtl())) > 0
                ? d.holdFor(SOON, Rule.STORE_SILENT_LEASE_LASTS, left.toSeconds(), problem)
                : stop(left);
    }

    /// Starts a stopped server as a standby without an upstream, so that it serves reads and is
    /// ready when the DCS returns. This applies if the DCS was unreachable at startup, or a primary
    /// had to stop because of the outage. It does not apply to a lease holder. It also waits one
    /// ttl after agent startup, because the DCS may only be late, and a leader that waits for it
    /// remains primary.
    private @Nullable Decision serveReads() {
        if (d.seen.postgres() instanceof LocalPostgres.Standby && stopsForOutage()) {
            d.memory.steppingDown = null;
        }
        boolean due =
                d.memory.steppingDown != null
                        ? stopsForOutage()
                        : d.memory.agent.hasRunForTtl(d.seen);
        return d.seen.postgres() instanceof LocalPostgres.Stopped stopped
                        && !stopped.backupLabel()
                        && d.seen.data().interrupted() == DataFacts.Interrupted.NOTHING
                        && !d.memory.rewind.isUnrewindable()
                        && d.seen.lease() == null
                        && due
                        && !d.memory.bootstrap.isRunning()
                        && !(d.seen.task() instanceof TaskView.Running)
                ? startAgain(stopped)
                : null;
    }

    private Decision startAgain(LocalPostgres.Stopped stopped) {
        if (d.seen.task() instanceof TaskView.Ended(PostgresTask.StartStandby _, var result)
                && !result.succeeded()) {
            return d.holdFor(RETRY, Rule.START_FAILED, stopped.startFailure());
        }
        Decision delay = CommonRules.delayStart(d);
        if (delay != null) {
            return delay;
        }
        d.memory.agent = d.memory.agent.withStartedWithoutDcs();
        return d.startStandby(Rule.START_READ_ONLY, Upstream.none(), false);
    }

    // ---- consent

    /// Whether this primary may request failsafe consent. Consent can only extend a lease or
    /// consent that is still valid, because another member may have started to take over during a
    /// gap. It never replaces a lease that the DCS refused, and does not cover a promotion, because
    /// the peers consider this member a standby. A stop in progress is not cancelled.
    private boolean mayRequestConsent(ClusterView last) {
        return last.leader().isHeldBy(d.me())
                && !d.seen.leaseRefused()
                && (d.seen.lease() != null || d.memory.lease.consentUntilNanos() != 0)
                && !(d.seen.postgres() instanceof LocalPostgres.Standby)
                && !stopsForOutage()
                && d.writeTimeLeft().isPositive();
    }

    private boolean stopsForOutage() {
        return d.memory.steppingDown != null
                && d.memory.steppingDown.why() == SteppingDown.Why.STORE_SILENT;
    }

    /// Requests consent from the first failed DCS call on, which leaves time to stop if the peers
    /// refuse.
    private @Nullable Decision consent() {
        ClusterView last = d.memory.cluster.lastHealthy();
        if (d.seen.settings().failsafe() == FailsafeMode.OFF
                || last == null
                || !mayRequestConsent(last)) {
            return null;
        }
        FailsafeList known = last.failsafe().value();
        if (!known.includes(d.me()) || !d.memory.failsafeList.listIsOurs()) {
            return d.skipBecause(
                    "failsafe mode: this member is not in the failsafe list, or the list is not confirmed");
        }
        // If a write of another list has an unknown result, all members of both lists must consent.
        FailsafeList unconfirmedList = d.memory.failsafeList.listInDoubt();
        FailsafeList list = unconfirmedList == null ? known : known.or(unconfirmedList);
        boolean majority = unconfirmedList == null && known.needsVotes();
        Duration validFor =
                list.promise() == null ? d.ttl() : Durations.shorter(d.ttl(), list.promise());
        Set<Peer> others = others(list);
        boolean asks = !others.isEmpty() && d.seen.evidence().consents() == null;
        if (asks || others.isEmpty()) {
            d.memory.lease = d.memory.lease.withConsentRequested(d.seen);
        }
        if (asks) {
            Decision request =
                    new Decision.AskConsent(Rule.ASK_CONSENT, others, validFor, majority);
            return d.withMessage(request, Decision.namesOf(others));
        }
        if (!hasEnoughConsent(list, validFor, majority)) {
            return null;
        }
        d.memory.lease = d.memory.lease.withConsentGranted(d.seen, validFor);
        Duration again = Durations.shorter(d.loopWait(), d.effectiveTtl().dividedBy(4));
        return d.holdFor(again, Rule.LEADS_BY_CONSENT, problem);
    }

    private Set<Peer> others(FailsafeList list) {
        return list.members().entrySet().stream()
                .filter(e -> !e.getKey().equals(d.me()))
                .map(e -> new Peer(e.getKey(), e.getValue()))
                .collect(Collectors.toSet());
    }

    /// Whether enough members have consented. Late responses are ignored, because a conflicting
    /// vote may have expired in the meantime.
    private boolean hasEnoughConsent(FailsafeList list, Duration validFor, boolean majority) {
        if (d.hasElapsed(d.memory.lease.askedNanos(), validFor.dividedBy(2))) {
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

    private Decision stop(Duration left) {
        d.memory.rewind = d.memory.rewind.requireComparison();
        if (d.memory.steppingDown == null) {
            Demotion.begin(d, SteppingDown.Why.STORE_SILENT);
        }
        boolean stopping =
                d.seen.isTaskRunning(Stop.class)
                        || d.seen.postgres() instanceof LocalPostgres.Stopping;
        // A shutdown that began for another reason does not escalate in time by itself.
        boolean escalates =
                d.seen.task() instanceof TaskView.Running(Stop stop, _, _)
                        && stop.reason() == Stop.Reason.STORE_SILENT;
        Duration last =
                stopping && !escalates
                        ? LeaseMargins.GUARD.plus(LeaseMargins.fastStop(d.effectiveTtl()))
                        : LeaseMargins.GUARD;
        if (left.compareTo(last) <= 0 || (d.seen.task() instanceof TaskView.Running && !stopping)) {
            return Demotion.fence(d, Rule.FENCE_AT_EDGE, problem);
        }
        if (stopping) {
            Duration again = Durations.shorter(left.minus(last), Duration.ofMillis(200));
            return d.holdFor(again, Rule.STOPS_BEFORE_EDGE);
        }
        Duration limit = LeaseMargins.fastStop(d.effectiveTtl());
        var stop = new Stop(Stop.Mode.FAST, false, limit, Stop.Reason.STORE_SILENT);
        return d.begin(Rule.STOP_BEFORE_EDGE, stop, problem);
    }
}
