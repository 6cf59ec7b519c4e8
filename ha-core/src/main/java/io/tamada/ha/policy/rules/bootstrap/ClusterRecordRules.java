package io.tamada.ha.policy.rules.bootstrap;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.questions.election.ClusterRecordCheck;
import io.tamada.ha.policy.questions.election.FailoverRequests;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.rules.agent.CommonRules;
import io.tamada.ha.policy.rules.lease.Demotion;
import io.tamada.ha.policy.rules.standby.FollowerRules;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Rules that guard against an outdated DCS. A member requests the cluster records of the members
/// that it remembers if it has seen no live leader since its start, or if the DCS contradicts its
/// own record. It does so before it writes the initialize key, recovers or is promoted, and uses
/// the newest record.
record ClusterRecordRules(DecisionContext d, ClusterView view) {

    private static final Duration SOON = Duration.ofSeconds(1);

    /// @return null if the member may go on
    @Nullable Decision decide() {
        boolean writable = d.seen.postgres().mayAcceptWrites();
        boolean leaderless = view.isLeaderless() && d.seen.lease() == null;
        boolean open = leaderless || (d.seen.lease() != null && d.memory.lease.needsVerification());
        boolean applies = open && ClusterRecordCheck.applies(d);
        return d.firstIfAny(
                () -> applies && !writable ? askRecords() : null,
                () -> writable && d.seen.lease() == null ? null : replaceOldConfig(),
                () -> applies && leaderless ? checkOtherDcs(writable) : null);
    }

    /// Checks whether the cluster has a leader in another DCS. A manual failover to this member
    /// skips the check, because the operator has decided to ignore the other members.
    private @Nullable Decision checkOtherDcs(boolean writable) {
        if (writable) {
            return record().contradicts(view) ? checkRunningPrimary() : null;
        }
        if (FailoverRequests.dueRequest(d, view) instanceof FailoverRequest.Failover request
                && d.me().equals(request.target())) {
            return null;
        }
        return ClusterRecordCheck.dcsLacksKnownLeader(d) ? waitForOtherDcs() : null;
    }

    private ClusterRecord record() {
        return d.memory.cluster.known();
    }

    private @Nullable Decision askRecords() {
        Set<Peer> peers = Set.copyOf(ClusterRecordCheck.peersToAsk(d));
        return peers.isEmpty() || !d.hasNotFired(Rule.ASK_RECORDS)
                ? null
                : d.withMessage(
                        new Decision.AskRecords(Rule.ASK_RECORDS, peers), Decision.namesOf(peers));
    }

    /// Replaces an outdated configuration in the DCS. Any member that has the newer configuration
    /// writes it, because the leader may lack it.
    private @Nullable Decision replaceOldConfig() {
        Versioned<ConfigDocument> stored = view.config();
        return stored != null
                        && record().supersedesConfig(view, d.seen.ownConfig())
                        && d.hasNotFired(Rule.REPLACE_OLD_CONFIG)
                ? d.write(
                        Rule.REPLACE_OLD_CONFIG,
                        new DcsEntry.Config(d.seen.ownConfig()),
                        Precondition.at(stored.revision()))
                : null;
    }

    /// Fences a running primary if another member accepts writes, or if this member may be
    /// partitioned off. Members that had already left the cluster are not queried, because a
    /// running primary has no time to wait for them.
    private @Nullable Decision checkRunningPrimary() {
        ClusterView before = d.memory.cluster.lastHealthy();
        Collection<Peer> peers =
                (before == null ? Candidates.recordedPeers(d) : Candidates.members(d.me(), before))
                        .values();
        Decision question = d.queryRemainingPeers(Rule.ASK_MEMBERS, peers);
        if (question != null) {
            return question;
        }
        MemberName other = leaderElsewhere();
        if (other == null && !ClusterRecordCheck.mayBePartitioned(d)) {
            return null;
        }
        d.because(
                other != null
                        ? other + " accepts writes, and uses another DCS"
                        : "the DCS is empty, and half of the members do not respond");
        return Demotion.fence(d, Rule.FENCE_WITHOUT_LEASE);
    }

    private @Nullable Decision waitForOtherDcs() {
        Upstream.Member upstream = ClusterRecordCheck.lastUpstream(d);
        Decision question =
                upstream != null && d.hasNotFired(Rule.ASK_UPSTREAM)
                        ? d.withMessage(
                                new Decision.AskUpstream(Rule.ASK_UPSTREAM, upstream),
                                upstream.name())
                        : d.queryRemainingPeers(
                                Rule.ASK_MEMBERS, Candidates.recordedPeers(d).values());
        if (question != null) {
            return question;
        }
        Upstream.Member source =
                upstream != null && ClusterRecordCheck.servesElsewhere(d, upstream)
                        ? upstream
                        : null;
        MemberName found = leaderElsewhere();
        MemberName leader = found == null && source != null ? source.name() : found;
        Set<MemberName> elsewhere = ClusterRecordCheck.inOtherDcs(d);
        if (leader == null && elsewhere.isEmpty()) {
            boolean recorded = record().contradicts(d.storedView());
            return upstream == null || recorded ? streamsFromElsewhere() : null;
        }
        d.memory.election = d.memory.election.withRaceStart(null);
        if (leader == null) {
            return d.first(
                    () -> start(Upstream.none()),
                    () -> d.holdFor(SOON, Rule.MEMBERS_IN_OTHER_DCS, elsewhere));
        }
        d.memory.cluster = d.memory.cluster.withLeaderSeen(d.seen);
        return d.first(
                () -> source != null ? keepStreaming(source) : start(Upstream.none()),
                () -> d.holdFor(SOON, Rule.LEADER_IN_OTHER_DCS, leader));
    }

    private @Nullable MemberName leaderElsewhere() {
        return ClusterRecordCheck.inOtherDcs(d).stream()
                .filter(name ->
                        d.answerOf(name) instanceof PeerAnswer.Answered a && !a.inRecovery())
                .findFirst()
                .orElse(null);
    }

    /// Waits while this standby streams from a server that is not in this DCS. The stream shows
    /// that the server still runs, even if its agent does not.
    private @Nullable Decision streamsFromElsewhere() {
        return d.memory.cluster.lastHealthy() == null
                        && d.seen.postgres() instanceof LocalPostgres.Standby standby
                        && standby.isStreaming()
                        && standby.upstream() instanceof Upstream.Member source
                        && view.member(source.name()) == null
                ? d.holdFor(SOON, Rule.LEADER_IN_OTHER_DCS, source.name())
                : null;
    }

    /// Resumes streaming from the server in the standby's own `primary_conninfo`, because commits
    /// may be waiting for it. The timelines are compared first, because a diverged standby could
    /// confirm commits that it lacks.
    private @Nullable Decision keepStreaming(Upstream source) {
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
            return d.withMessage(new Decision.Compare(Rule.COMPARE_WITH_LEADER, source));
        }
        if (d.seen.evidence().divergence() instanceof Divergence.Diverged(String reason, _)) {
            d.because("the data has diverged: " + reason);
            return start(Upstream.none());
        }
        return d.seen.postgres().isUp() ? FollowerRules.changeUpstream(d, source) : start(source);
    }

    /// Starts a stopped standby. The data of a former primary is not started, because it may need a
    /// rewind first.
    private @Nullable Decision start(Upstream from) {
        if (d.seen.postgres().isUp() || d.seen.hasPrimaryData()) {
            return null;
        }
        String problem = d.seen.failureOf(PostgresTask.StartStandby.class);
        if (problem != null) {
            return d.hold(Rule.START_FAILED, problem);
        }
        d.memory.agent = d.memory.agent.withStartedWithoutDcs();
        return d.first(
                () -> CommonRules.delayStart(d),
                () -> d.startStandby(Rule.START_STANDBY, from, false, Upstreams.name(from)));
    }
}
