package io.tamada.ha.policy;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PeerClient.Consent;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The store is silent: go on while the lease lasts or the others consent, else stop accepting
/// writes before the edge.
final class OutageRules {

    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofSeconds(2);

    Decision decide(Deliberation d, Situation.StoreSilent s) {
        boolean writable =
                d.seen.postgres().mayAcceptWrites()
                        || d.seen.task()
                                instanceof TaskView.Running(PostgresTask.StartPrimary _, _, _)
                        || d.seen.task() instanceof TaskView.Running(PostgresTask.Promote _, _, _);
        if (!writable) {
            // It was given to a primary, and there is none any more.
            d.memory.consentUntilNanos = 0;
            d.memory.graceUntilNanos = 0;
        }
        if (d.paused() || !writable) {
            Decision readOnly = d.paused() ? null : serveReads(d);
            return readOnly != null ? readOnly : quiet(d, s);
        }
        if (d.memory.bootstrap != Memory.Bootstrap.NONE) {
            return d.holdFor(SOON, Rule.STORE_SILENT_DURING_BOOTSTRAP, s.problem());
        }
        Duration left = left(d);
        Decision consent = consent(d, s);
        if (consent != null) {
            return consent;
        }
        return left.compareTo(LeaseMargins.stop(d.ttl())) > 0
                ? d.holdFor(SOON, Rule.STORE_SILENT_LEASE_LASTS, left.toSeconds(), s.problem())
                : stop(d, left, s);
    }

    /// What is left of the lease, or of the others' consent.
    private static Duration left(Deliberation d) {
        Duration left = d.entitledFor();
        return left == null ? Duration.ofDays(-1) : left;
    }

    private static Decision quiet(Deliberation d, Situation.StoreSilent s) {
        return d.holdFor(SOON, Rule.STORE_SILENT, s.problem());
    }

    /// A stopped server, be it that the store was silent when the machine started or that a primary
    /// had to stop for that, comes back as a standby of nobody: it can be read, and is ready when
    /// the store is back. With a lease there is more to be had; and after the agent's start the
    /// store may only be late: a leader that waits for it goes on as primary.
    private static @Nullable Decision serveReads(Deliberation d) {
        if (d.seen.postgres() instanceof LocalPostgres.Standby
                && d.memory.steppingDown != null
                && d.memory.steppingDown.why() == SteppingDown.Why.STORE_SILENT) {
            d.memory.steppingDown = null;
        }
        Long started = d.memory.firstTurnNanos;
        boolean due =
                d.memory.steppingDown != null
                        ? d.memory.steppingDown.why() == SteppingDown.Why.STORE_SILENT
                        : started != null && d.longAgo(started, d.ttl());
        return d.seen.postgres() instanceof LocalPostgres.Stopped stopped
                        && !stopped.backupLabel()
                        && d.seen.data().interrupted() == DataFacts.Interrupted.NOTHING
                        && !d.memory.rewind.isForGood()
                        && d.seen.lease() == null
                        && due
                        && d.memory.bootstrap == Memory.Bootstrap.NONE
                        && !(d.seen.task() instanceof TaskView.Running)
                ? startAgain(d, stopped)
                : null;
    }

    private static Decision startAgain(Deliberation d, LocalPostgres.Stopped stopped) {
        if (d.seen.task() instanceof TaskView.Ended(PostgresTask.StartStandby _, var result)
                && !result.succeeded()) {
            return d.holdFor(RETRY, Rule.START_FAILED, String.valueOf(stopped.lastFailure()));
        }
        d.memory.startedWithoutStore = true;
        return d.begin(
                Rule.START_READ_ONLY,
                new PostgresTask.StartStandby(Upstream.none(), false, d.startTimeout()));
    }

    // ---- consent

    /// Consent goes on from a lease, or from consent, that still runs: after a gap somebody may
    /// have begun to take over. One that the store refused is never replaced by consent, nor is
    /// there one for a promotion: who is asked takes us for a standby. A stop that has begun is not
    /// taken back.
    private static boolean mayAsk(Deliberation d, ClusterView last) {
        Duration left = d.entitledFor();
        return last.leader().isHeldBy(d.me())
                && !d.seen.leaseRefused()
                && (d.seen.lease() != null || d.memory.consentUntilNanos != 0)
                && !(d.seen.postgres() instanceof LocalPostgres.Standby)
                && !stopsForSilence(d)
                && left != null
                && left.isPositive();
    }

    private static boolean stopsForSilence(Deliberation d) {
        return d.memory.steppingDown != null
                && d.memory.steppingDown.why() == SteppingDown.Why.STORE_SILENT;
    }

    /// The others are asked from the first silence on, so that there is time to stop if they
    /// refuse.
    private static @Nullable Decision consent(Deliberation d, Situation.StoreSilent s) {
        ClusterView last = d.memory.lastHealthy;
        if (d.seen.settings().failsafe() == FailsafeMode.OFF || last == null || !mayAsk(d, last)) {
            return null;
        }
        FailsafeList known = last.failsafe().value();
        if (!known.includes(d.me()) || !d.memory.listIsOurs) {
            d.because("failsafe mode: this member is not in the list, or not sure of it");
            return null;
        }
        // While another list may have taken the place of the known one, all in both have to agree.
        FailsafeList doubted = d.memory.listInDoubt;
        FailsafeList list = doubted == null ? known : known.or(doubted);
        boolean majority = doubted == null && known.needsVotes();
        Duration lasts =
                list.promise() == null ? d.ttl() : Deliberation.shorter(d.ttl(), list.promise());
        Set<Peer> others = others(d, list);
        if (!others.isEmpty() && d.seen.evidence().consents() == null) {
            d.memory.consentAskedNanos = d.seen.now();
            return d.said(
                    new Decision.AskConsent(Rule.ASK_CONSENT, others, lasts, majority),
                    Decision.namesOf(others));
        }
        if (others.isEmpty()) {
            d.memory.consentAskedNanos = d.seen.now();
        }
        if (!isConsentedTo(d, list, lasts, majority)) {
            return null;
        }
        d.memory.consentUntilNanos = d.memory.consentAskedNanos + lasts.toNanos();
        return d.holdFor(
                Deliberation.shorter(d.loopWait(), d.ttl().dividedBy(4)),
                Rule.LEADS_BY_CONSENT,
                s.problem());
    }

    private static Set<Peer> others(Deliberation d, FailsafeList list) {
        return list.members().entrySet().stream()
                .filter(e -> !e.getKey().equals(d.me()))
                .map(e -> new Peer(e.getKey(), e.getValue()))
                .collect(Collectors.toSet());
    }

    /// Answers that came late are not counted: meanwhile a vote that forbade them may have run out.
    private static boolean isConsentedTo(
            Deliberation d, FailsafeList list, Duration lasts, boolean majority) {
        if (d.longAgo(d.memory.consentAskedNanos, lasts.dividedBy(2))) {
            d.because("failsafe mode: the answers took too long to come");
            return false;
        }
        Map<MemberName, Consent> answers = d.seen.evidence().consents();
        int consents = 0;
        for (MemberName member : list.members().keySet()) {
            Consent answer = answers == null ? null : answers.get(member);
            if (answer instanceof Consent.Accepted || (member.equals(d.me()) && !majority)) {
                consents++;
            } else {
                d.because("failsafe mode: " + member + " did not consent: " + answer);
            }
        }
        return consents >= (majority ? list.majority() : list.members().size());
    }

    // ---- stopping

    private static Decision stop(Deliberation d, Duration left, Situation.StoreSilent s) {
        d.memory.rewind = new RewindState.Check();
        if (d.memory.steppingDown == null) {
            d.memory.steppingDown =
                    new SteppingDown(SteppingDown.Why.STORE_SILENT, null, d.seen.now(), null);
        }
        boolean stopping =
                d.seen.task() instanceof TaskView.Running(PostgresTask.Stop _, _, _)
                        || d.seen.postgres() instanceof LocalPostgres.Stopping;
        if (left.compareTo(LeaseMargins.GUARD) <= 0
                || (d.seen.task() instanceof TaskView.Running && !stopping)) {
            return d.said(new Decision.Fence(Rule.FENCE_AT_EDGE), s.problem());
        }
        if (stopping) {
            Duration untilGuard = left.minus(LeaseMargins.GUARD);
            return d.holdFor(
                    Deliberation.shorter(untilGuard, Duration.ofMillis(200)),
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
