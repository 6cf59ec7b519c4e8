package io.tamada.ha.policy.rules.leader;

import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.internal.SlotNames;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.Ballot;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.questions.sync.AbsentStandbys;
import io.tamada.ha.policy.questions.sync.AcknowledgedWal;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.SteppingDown;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Determines whether another member can take over from this leader now.
public final class SuccessionRules {

    private SuccessionRules() {}

    /// The result of looking for a member that can take over.
    public sealed interface SuccessorSearch {

        /// @param best the candidates, best first
        record Yes(List<MemberName> best) implements SuccessorSearch {}

        record No(String reason) implements SuccessorSearch {}

        /// The peers must be queried first.
        record Ask(Decision question) implements SuccessorSearch {}
    }

    /// @param only the requested candidate; null for any
    /// @param except a member to exclude; null for none
    /// @param manual whether this is a manual failover, which may promote an asynchronous standby
    /// @param atLeast the required position; null to apply the lag limit
    public static SuccessorSearch findSuccessors(
            DecisionContext d,
            ClusterView view,
            @Nullable MemberName only,
            @Nullable MemberName except,
            boolean manual,
            Lsn mine,
            @Nullable Lsn atLeast) {
        Collection<Peer> peers =
                Candidates.members(d.me(), view).values().stream()
                        .filter(p -> only == null || p.name().equals(only))
                        .filter(p -> !p.name().equals(except))
                        .filter(p -> !noFailover(view, p.name()))
                        .filter(p -> manual || syncAllows(d, view, p.name()))
                        .toList();
        if (peers.isEmpty()) {
            return new SuccessorSearch.No(
                    only == null
                            ? "no other member may be promoted"
                            : only + " may not be promoted");
        }
        boolean needsVotes = only == null && Candidates.isQuorumActive(d, view);
        List<Peer> voters =
                Candidates.members(d.me(), view).values().stream()
                        .filter(p ->
                                needsVotes
                                        && !p.name().equals(except)
                                        && view.sync().value().lists(p.name()))
                        .toList();
        Decision question =
                d.queryRemainingPeers(
                        Rule.ASK_SUCCESSORS,
                        Stream.concat(peers.stream(), voters.stream()).toList());
        if (question != null) {
            return new SuccessorSearch.Ask(question);
        }
        Ballot ballot = Candidates.successors(d, view, peers, mine, atLeast);
        for (Peer peer : peers) {
            ballot.objections(peer.name()).stream()
                    .findFirst()
                    .ifPresent(o -> d.because(peer.name() + " " + o.sentence()));
        }
        List<MemberName> good = ballot.candidates();
        List<Peer> complete =
                voters.stream().filter(voter -> hasReached(d, voter, atLeast)).toList();
        return !good.isEmpty()
                        && (!needsVotes
                                || Candidates.successors(d, view, complete, mine, atLeast).result()
                                        instanceof Ballot.Winners)
                ? new SuccessorSearch.Yes(good)
                : new SuccessorSearch.No("no healthy candidate has enough WAL");
    }

    private static boolean hasReached(DecisionContext d, Peer peer, @Nullable Lsn position) {
        return position == null
                || (d.answerOf(peer.name()) instanceof PeerAnswer.Answered a
                        && !a.position().isBefore(position));
    }

    /// Looks for any member that can replace this leader after a failure: one within the lag limit
    /// of the commits that it may have acknowledged.
    public static SuccessorSearch findWithinLagLimit(DecisionContext d, ClusterView view) {
        Lsn mine =
                d.seen.postgres() instanceof LocalPostgres.Primary p
                        ? Objects.requireNonNullElse(AcknowledgedWal.end(d, view, p), p.position())
                        : Eligibility.of(view, d.seen.settings()).position();
        return findSuccessors(d, view, null, null, false, mine, null);
    }

    /// Like [#findWithinLagLimit], but for a server that can recover in place, so a failover is
    /// accepted only if it is better. In strict mode a successor without another standby could not
    /// commit until this member is recovered and rewound, and a crash that repeats on each primary
    /// would take down one member after another. A logical consumer that is ahead of the successor
    /// would skip its first commits.
    public static SuccessorSearch findAbleToCommit(DecisionContext d, ClusterView view) {
        List<String> ahead =
                Objects.requireNonNullElse(
                        d.seen.facts().slotsAhead(), SlotNames.logical(d.seen.settings()));
        if (!ahead.isEmpty()) {
            return new SuccessorSearch.No(
                    "the consumers of " + ahead + " may be ahead of the standbys");
        }
        if (!d.seen.settings().replication().isStrict() || d.standbyCluster()) {
            return findWithinLagLimit(d, view);
        }
        Decision question =
                d.queryRemainingPeers(
                        Rule.ASK_SUCCESSORS, Candidates.members(d.me(), view).values());
        SuccessorSearch answer =
                question != null ? new SuccessorSearch.Ask(question) : findWithinLagLimit(d, view);
        if (answer instanceof SuccessorSearch.Yes(List<MemberName> best)) {
            for (MemberName successor : best) {
                if (view.members().values().stream()
                        .noneMatch(other ->
                                !other.name().equals(successor) && couldConfirm(d, view, other))) {
                    return new SuccessorSearch.No(successor + " would have no synchronous standby");
                }
            }
        }
        return answer;
    }

    private static boolean couldConfirm(DecisionContext d, ClusterView view, MemberStatus member) {
        return d.answerOf(member.name()) instanceof PeerAnswer.Answered a
                && Eligibility.hasReliablePosition(a)
                && AbsentStandbys.canStoreWal(a)
                && AbsentStandbys.mayBeSynchronous(d, view, member)
                && Eligibility.of(view, d.seen.settings())
                                .firstObjection(
                                        member.name(), a, Set.of(Reason.LAG, Reason.DIVERGED))
                        == null;
    }

    private static boolean noFailover(ClusterView view, MemberName name) {
        MemberStatus member = view.member(name);
        return member != null && member.tags().noFailover();
    }

    /// In synchronous mode, only a synchronous standby may take over.
    static boolean syncAllows(DecisionContext d, ClusterView view, MemberName name) {
        return !Candidates.isSyncActive(d, view) || view.sync().value().lists(name);
    }

    /// Finds the members that have this leader's shutdown checkpoint, that is, a position past the
    /// start of that record.
    public static SuccessorSearch findWithShutdownCheckpoint(
            DecisionContext d, ClusterView view, SteppingDown down, ControlData.Shutdown shutdown) {
        MemberName only = down.candidate();
        Lsn past = shutdown.checkpoint().plus(1);
        return findSuccessors(d, view, only, null, only != null, shutdown.publish(), past);
    }
}
