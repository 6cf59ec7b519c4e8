package io.tamada.ha.runtime;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.DcsKey;
import io.tamada.ha.dcs.LeaseGrant;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.CoordinationStep;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Evidence;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.questions.PromotionWal;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.Mailbox.WakeReason;
import io.tamada.ha.port.PeerClient.Candidacy;
import io.tamada.ha.port.PeerClient.Consent;
import io.tamada.ha.port.PeerClient.FailsafePing;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.upgrade.UpgradeStep;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Executes one decision and reports its outcome.
final class DecisionExecutor {
    private static final System.Logger LOG = System.getLogger("io.tamada.ha");

    private static final Duration FENCE_TIMEOUT = Duration.ofSeconds(5);

    private final EngineContext context;
    private boolean unfenced;
    private final Observer observer;
    private final TaskSlot tasks;
    private final Requests requests;
    private final FailsafeVoteState voteState;

    DecisionExecutor(
            EngineContext context,
            Observer observer,
            TaskSlot tasks,
            Requests requests,
            FailsafeVoteState voteState) {
        this.context = context;
        this.observer = observer;
        this.tasks = tasks;
        this.requests = requests;
        this.voteState = voteState;
    }

    /// @return the evidence for the next round of this HA cycle
    Evidence execute(Decision decision, Observation seen) throws InterruptedException {
        Evidence evidence = seen.evidence();
        Outcome outcome = Outcome.NONE;
        switch (decision) {
            case Decision.AskPeers(_, var asked) -> {
                Map<MemberName, PeerAnswer> answers = ask(asked, seen);
                if (answers == null) {
                    // Another member has won the election. Discard the evidence, which belongs to
                    // the earlier view of
                    // the DCS.
                    observer.readAgain();
                    observer.postgresChanged();
                    return Evidence.NONE;
                }
                evidence = evidence.withPeers(observer.upgrades().filterAnswers(answers));
            }
            case Decision.AskConsent ask -> evidence = evidence.withConsents(consents(ask, seen));
            case Decision.AskVotes ask -> evidence = evidence.withConsents(votes(ask, seen));
            case Decision.Compare(_, Upstream source) -> {
                Divergence found = context.postgres().divergenceFrom(source, peerDeadline(seen));
                evidence = evidence.withDivergence(source, found);
            }
            case Decision.AskRecords(_, var asked) ->
                    outcome =
                            new Outcome.OfRecords(
                                    context.peers().records(asked, peerDeadline(seen)));
            case Decision.AskUpstream(_, Upstream source) ->
                    outcome =
                            new Outcome.OfUpstream(
                                    context.postgres().isInService(source, peerDeadline(seen)));
            case Decision.ReadWalEnd _ ->
                    outcome = new Outcome.OfWalEnd(context.postgres().endOfWal(peerDeadline(seen)));
            case Decision.AskPartners _ -> outcome = new Outcome.OfPartners(absentPartners(seen));
            case Decision.AskSlots(_, Upstream leader, var slots) ->
                    outcome =
                            new Outcome.OfOrder(
                                    context.postgres()
                                            .checkSlotCopy(leader, slots, peerDeadline(seen)));
            case Decision.Coordinate(_, CoordinationStep step) -> outcome = coordinate(step, seen);
            case Decision.Operate(_, var order) -> {
                // A checkpoint runs in the background, and its end wakes the loop.
                if (!(order instanceof PostgresOrder.StartCheckpoint)) {
                    observer.postgresChanged();
                }
                outcome = new Outcome.OfOrder(context.postgres().apply(order, dcsDeadline(seen)));
            }
            case Decision.Begin begin -> begin(begin, seen);
            case Decision.Cancel _ -> tasks.cancel();
            case Decision.BeginStep(_, UpgradeStep step) -> tasks.beginStep(step);
            case Decision.CancelStep _ -> tasks.cancelStep();
            case Decision.Fence _ -> outcome = fence();
            case Decision.Guard(_, boolean on) -> outcome = new Outcome.OfGuard(guard(on, seen));
            case Decision.Answer(_, long id, var answer) -> requests.answer(id, answer);
            case Decision.Hold _, Decision.Exit _ ->
                    throw new IllegalStateException("the HA loop must handle " + decision);
        }
        return evidence.with(decision.rule(), outcome);
    }

    // ---- PostgreSQL

    private void begin(Decision.Begin begin, Observation seen) {
        if (begin.task() instanceof PostgresTask.Promote) {
            context.postgres().expectArchiveNeed(PromotionWal.needOf(seen));
        }
        observer.postgresChanged();
        tasks.begin(begin.task());
        Long request = begin.request();
        if (request != null) {
            requests.begun(request);
        }
    }

    private Outcome fence() throws InterruptedException {
        observer.postgresChanged();
        tasks.cancel();
        boolean certain = context.postgres().fence(Deadline.after(context.time(), FENCE_TIMEOUT));
        var _ = tasks.awaitEnd(FENCE_TIMEOUT);
        return new Outcome.OfFence(certain);
    }

    private boolean guard(boolean on, Observation seen) {
        if (!on) {
            context.watchdog().disable();
            return true;
        }
        var timings = seen.settings().timings();
        boolean allowed = context.watchdog().activate(timings.ttl(), timings.loopWait());
        boolean wasUnfenced = unfenced;
        unfenced = allowed && !context.watchdog().isFencing();
        if (unfenced && !wasUnfenced) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "This member leads without fencing: it has neither a lease guard nor a watchdog. If the agent is killed or frozen, PostgreSQL keeps accepting writes after a failover (split-brain)");
        }
        return allowed;
    }

    // ---- DCS

    private Outcome coordinate(CoordinationStep step, Observation seen)
            throws InterruptedException {
        return switch (step) {
            case CoordinationStep.Acquire(LeaseRequest.Mode mode) ->
                    new Outcome.OfLease(acquire(mode, seen));
            case CoordinationStep.Release(Lsn position) ->
                    new Outcome.OfWrite(release(position, seen));
            case CoordinationStep.Abandon() -> {
                context.keeper().abandon();
                voteState.withdrawCandidacy();
                yield Outcome.NONE;
            }
            case CoordinationStep.Write(DcsEntry entry, Precondition when) ->
                    new Outcome.OfWrite(
                            markUnreachableIfUnknown(write(entry, when, dcsDeadline(seen))));
            case CoordinationStep.Delete(DcsKey key, Precondition when) -> {
                WriteResult result = context.store().delete(key, when, dcsDeadline(seen));
                if (result.isApplied()) {
                    observer.updateView(view -> ViewUpdate.deleted(view, key));
                }
                yield new Outcome.OfWrite(markUnreachableIfUnknown(result));
            }
        };
    }

    /// After a DCS timeout, a primary must request failsafe consent without trying the DCS again.
    private WriteResult markUnreachableIfUnknown(WriteResult result) {
        if (result instanceof WriteResult.Unknown(String problem)) {
            observer.markDcsUnreachable(problem);
        }
        return result;
    }

    private LeaseResult acquire(LeaseRequest.Mode mode, Observation seen)
            throws InterruptedException {
        Duration ttl = seen.settings().timings().ttl();
        if (!voteState.declareCandidacy(seen.now(), ttl)) {
            return new LeaseResult.Refused(
                    "this member gave failsafe consent to a primary in the meantime");
        }
        LeaseResult result =
                context.keeper()
                        .acquire(
                                new LeaseRequest(seen.me().name(), ttl, mode),
                                observer.deadlines().acquisition(seen.settings()));
        if (result instanceof LeaseResult.Granted
                && seen.postgres() instanceof LocalPostgres.Standby
                && observer.isViewStale(context.time().nanos())) {
            // A lease that began and expired since the election may have left no trace in the DCS.
            context.keeper().abandon();
            return new LeaseResult.Unknown(
                    "the lease was granted more than one ttl after the DCS was read");
        }
        if (result instanceof LeaseResult.Granted(LeaseGrant grant)) {
            observer.updateView(view -> ViewUpdate.leading(view, grant));
            WatchdogController.extend(context.watchdog(), observer.authority());
            context.renewals().post(WakeReason.LEASE);
            if (seen.postgres() instanceof LocalPostgres.Standby) {
                // Another leader may have come and gone since the last read.
                observer.readAgain();
            }
        }
        if (result instanceof LeaseResult.Refused) {
            voteState.withdrawCandidacy();
        }
        if (result instanceof LeaseResult.Unknown(String problem)
                && seen.postgres().mayAcceptWrites()) {
            // Failsafe consent may still be valid.
            observer.markDcsUnreachable(problem);
        }
        return result;
    }

    /// Publishes the position first, so that the successor knows how much WAL it needs.
    private WriteResult release(@Nullable Lsn position, Observation seen)
            throws InterruptedException {
        Deadline by = dcsDeadline(seen);
        if (position != null && seen.store() instanceof StoreAnswer.Seen(ClusterView view)) {
            var _ =
                    write(
                            new DcsEntry.Status(view.status().withOptime(position)),
                            Precondition.whatever(),
                            by);
        }
        WriteResult result = context.keeper().release(by);
        if (result.isApplied()) {
            voteState.withdrawCandidacy();
            observer.updateView(view -> ViewUpdate.deleted(view, DcsKey.LEADER));
        }
        return result;
    }

    private WriteResult write(DcsEntry entry, Precondition when, Deadline by)
            throws InterruptedException {
        WriteResult result = context.store().write(entry, when, by);
        if (result instanceof WriteResult.Applied(Revision revision)) {
            observer.updateView(view -> ViewUpdate.written(view, entry, revision));
        }
        return result;
    }

    // ---- peers

    /// @return the responses of the peers; null if they were asked for an election that has ended
    ///   meanwhile
    private @Nullable Map<MemberName, PeerAnswer> ask(Collection<Peer> asked, Observation seen)
            throws InterruptedException {
        boolean elects =
                seen.lease() == null
                        && seen.store() instanceof StoreAnswer.Seen(ClusterView view)
                        && view.isLeaderless();
        return elects
                ? observer.electionRequests().ask(asked, peerDeadline(seen))
                : context.peers().ask(asked, peerDeadline(seen));
    }

    private Map<MemberName, Consent> consents(Decision.AskConsent ask, Observation seen)
            throws InterruptedException {
        FailsafePing ping = ping(seen, ask);
        String refusal = ask.majority() ? voteState.giveConsent(ping, ask.lasts()) : null;
        return withOwnConsent(
                context.peers().failsafe(ping, ask.peers(), peerDeadline(seen)), refusal);
    }

    private Map<MemberName, Consent> votes(Decision.AskVotes ask, Observation seen)
            throws InterruptedException {
        Candidacy mine = new Candidacy(context.name(), ask.lasts());
        String refusal = voteState.vote(mine);
        return withOwnConsent(
                context.peers().votes(mine, ask.peers(), peerDeadline(seen)), refusal);
    }

    /// Adds this member's own response to those of the peers.
    private Map<MemberName, Consent> withOwnConsent(
            Map<MemberName, Consent> others, @Nullable String refusal) {
        Map<MemberName, Consent> all = new HashMap<>(others);
        all.put(
                context.name(),
                refusal == null ? new Consent.Accepted(null) : new Consent.Denied(refusal));
        return all;
    }

    private static FailsafePing ping(Observation seen, Decision.AskConsent ask) {
        MemberSettings me = seen.me();
        Map<String, Lsn> slots = new HashMap<>();
        LocalPostgres.Server server = seen.postgres().running();
        if (server != null) {
            for (var slot : server.slots().entrySet()) {
                Lsn position = slot.getValue().position();
                if (position != null) {
                    slots.put(slot.getKey(), position);
                }
            }
        }
        if (seen.postgres() instanceof LocalPostgres.Primary p) {
            slots.put(SlotNames.of(me.name()), p.position());
        }
        return new FailsafePing(
                me.name(), me.connUrl(), me.apiUrl(), slots, ask.lasts(), ask.majority());
    }

    private List<String> absentPartners(Observation seen) throws InterruptedException {
        StoreServers servers = context.store().servers().orElse(null);
        return servers == null
                ? List.of()
                : servers.absent(seen.viewOrEmpty().members().keySet(), peerDeadline(seen));
    }

    private Deadline dcsDeadline(Observation seen) {
        return observer.deadlines().store(seen.settings());
    }

    private Deadline peerDeadline(Observation seen) {
        return observer.deadlines().peers(seen.settings());
    }
}
