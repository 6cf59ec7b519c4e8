package io.tamada.ha.policy.rules.bootstrap;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.FailoverRequests;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.agent.CommonRules;
import io.tamada.ha.policy.rules.standby.FollowerRules;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An empty DCS is no evidence that the primary has gone: this member may have been moved to
/// another DCS before the others. A standby therefore asks the upstream that its data names. It
/// streams from there, and stays out of elections until that server has been out of service for one
/// ttl.
public record UnseenLeader(DecisionContext d, ClusterView view) {

    private static final Duration SOON = Duration.ofSeconds(1);

    /// @return null if the member may claim the cluster and run in an election
    @Nullable Decision decide() {
        Upstream source = d.seen.facts().lastUpstream();
        if (source == null || !applies()) {
            return null;
        }
        String name = Upstreams.name(source);
        if (!(d.outcome(Rule.ASK_UPSTREAM) instanceof Outcome.OfUpstream(boolean inService))) {
            return d.said(new Decision.AskUpstream(Rule.ASK_UPSTREAM, source), name);
        }
        if (inService) {
            d.memory.cluster = d.memory.cluster.upstreamServes(d.seen);
        }
        Long served = d.memory.cluster.upstreamServedNanos();
        boolean gone =
                served == null
                        ? d.hasLasted(d.memory.agent.dcsSinceNanos(), d.ttl())
                        : d.hasElapsed(served, d.ttl()) && !mayHaveSuccessor();
        if (gone) {
            return null;
        }
        return d.first(
                () -> inService ? streamFrom(source) : start(Upstream.none()),
                () ->
                        d.holdFor(
                                SOON,
                                served == null ? Rule.WAIT_FOR_UPSTREAM : Rule.LEADER_IN_OTHER_DCS,
                                name));
    }

    /// A standby cluster has its primary elsewhere, and a paused one holds no election. A failover
    /// is how an operator says that the upstream does not matter.
    private boolean applies() {
        boolean standby =
                d.seen.postgres() instanceof LocalPostgres.Stopped stopped
                        ? stopped.standbySignal()
                        : !d.seen.postgres().mayAcceptWrites();
        boolean chosen =
                FailoverRequests.dueRequest(d, view) instanceof FailoverRequest.Failover request
                        && d.me().equals(request.target());
        return standby
                && d.memory.cluster.lastHealthy() == null
                && view.status().optime().isZero()
                && !d.standbyCluster()
                && !d.paused()
                && !chosen;
    }

    /// Whether another member than the upstream may have taken over in the other DCS. A standby
    /// keeps a slot for each member.
    private boolean mayHaveSuccessor() {
        LocalPostgres.Server server = d.seen.postgres().running();
        Set<String> elsewhere = new HashSet<>();
        if (server != null) {
            server.slots()
                    .forEach((name, slot) -> {
                        if (!slot.logical()
                                && !d.seen.settings().permanentSlots().containsKey(name)) {
                            elsewhere.add(name);
                        }
                    });
        }
        view.members().keySet().forEach(member -> elsewhere.remove(SlotNames.of(member)));
        return elsewhere.size() > 1;
    }

    /// A diverged standby could confirm commits that it lacks.
    private @Nullable Decision streamFrom(Upstream source) {
        Upstream present =
                switch (d.seen.postgres()) {
                    case LocalPostgres.Standby standby -> standby.upstream();
                    case LocalPostgres.Starting starting -> starting.upstream();
                    default -> Upstream.none();
                };
        if (source.equals(present)) {
            return null;
        }
        if (!source.equals(d.seen.evidence().compared())) {
            return d.said(new Decision.Compare(Rule.COMPARE_WITH_LEADER, source));
        }
        if (d.seen.evidence().divergence() instanceof Divergence.Diverged(String reason, _)) {
            d.because("the data has diverged: " + reason);
            return start(Upstream.none());
        }
        return d.seen.postgres().isUp() ? FollowerRules.repoint(d, source) : start(source);
    }

    private @Nullable Decision start(Upstream from) {
        if (d.seen.postgres().isUp()) {
            return null;
        }
        String problem = d.seen.failureOf(PostgresTask.StartStandby.class);
        if (problem != null) {
            return d.hold(Rule.START_FAILED, problem);
        }
        d.memory.agent = d.memory.agent.startsWithoutDcs();
        return d.first(
                () -> CommonRules.delayStart(d),
                () -> d.startStandby(Rule.START_STANDBY, from, false, Upstreams.name(from)));
    }
}
