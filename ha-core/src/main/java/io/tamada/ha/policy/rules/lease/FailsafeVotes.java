package io.tamada.ha.policy.rules.lease;

import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.FailsafeMode;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Peer;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.LeaseMargins;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.questions.election.Candidates;
import io.tamada.ha.policy.questions.election.FailoverRequests;
import io.tamada.ha.policy.questions.election.FailsafeMembers;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.port.PeerClient.Consent;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Collects votes before the lease is requested. In quorum failsafe mode a primary may be running
/// without the DCS, so a free lease is not sufficient and a candidate also needs a majority of
/// votes.
///
/// The list in the DCS determines whether votes are required. The configuration does not, because
/// two members may have different versions of it.
public final class FailsafeVotes {

    private FailsafeVotes() {}

    /// Returns the request for the lease, or for the votes that must precede it.
    ///
    /// @return null if there are too few votes
    public static @Nullable Decision acquireLease(DecisionContext d, ClusterView view, Rule rule) {
        FailsafeList list = view.failsafe().value();
        Duration validFor = list.promise();
        if (validFor != null && needsNoVotes(d, view)) {
            d.memory.lease = d.memory.lease.withConsentRequested(d.seen);
        } else if (validFor != null) {
            Map<MemberName, Consent> answers = d.seen.evidence().consents();
            if (answers == null) {
                return ask(d, view, validFor);
            }
            if (!isElected(d, list, validFor, answers)) {
                return null;
            }
        }
        d.memory.failsafeList =
                d.memory.failsafeList.withRevisionAtRequest(
                        FailsafeListRules.isInUse(d, list) ? view.failsafe().revision() : null);
        return d.acquire(rule, LeaseRequest.Mode.IF_FREE);
    }

    /// Whether no other member can be running as a primary by failsafe consent.
    private static boolean needsNoVotes(DecisionContext d, ClusterView view) {
        return hasValidConsent(d)
                || allOthersAreStandbys(d, view)
                || isOverriddenByOperator(d, view);
    }

    /// Whether this primary still has failsafe consent.
    private static boolean hasValidConsent(DecisionContext d) {
        long until = d.seen.memory().lease().consentUntilNanos();
        return until != 0 && until - d.seen.now() > LeaseMargins.stop(d.effectiveTtl()).toNanos();
    }

    /// Queries the members of the failsafe list after a leader has marked itself as stopped. If all
    /// respond as standbys, no votes are needed. That matters because an agent that has just
    /// started cannot vote.
    ///
    /// @return null if no member is marked as stopped, or the other members have been queried
    public static @Nullable Decision queryFailsafeMembers(DecisionContext d, ClusterView view) {
        FailsafeList list = view.failsafe().value();
        if (!list.needsVotes()
                || list.members().keySet().stream()
                        .noneMatch(name -> FailsafeMembers.hasStopped(list, name))) {
            return null;
        }
        return d.queryRemainingPeers(
                Rule.ASK_FAILSAFE_MEMBERS, Candidates.failsafePeers(view, d.me()));
    }

    /// Whether an operator has overridden the vote, by turning failsafe mode off and requesting a
    /// failover to this member. This is meant for a permanently lost majority.
    private static boolean isOverriddenByOperator(DecisionContext d, ClusterView view) {
        return d.seen.settings().failsafe() == FailsafeMode.OFF
                && FailoverRequests.dueRequest(d, view) instanceof FailoverRequest.Failover request
                && d.me().equals(request.target());
    }

    /// Requests the votes, except from peers that were unreachable earlier in this cycle.
    private static Decision ask(DecisionContext d, ClusterView view, Duration validFor) {
        FailsafeList list = view.failsafe().value();
        Set<Peer> voters =
                Candidates.allKnownPeers(d, view).values().stream()
                        .filter(p -> list.includes(p.name()))
                        .filter(p ->
                                !(d.answerOf(p.name()) instanceof PeerAnswer.Silent)
                                        || hasOnlyAnAgent(view.member(p.name())))
                        .collect(Collectors.toSet());
        d.memory.lease = d.memory.lease.withConsentRequested(d.seen);
        return d.withMessage(
                new Decision.AskVotes(Rule.ASK_VOTES, voters, validFor), Decision.namesOf(voters));
    }

    /// Whether the member's agent runs without a server, as on the held standby of a major upgrade.
    /// Such a member reports no position but can vote.
    private static boolean hasOnlyAnAgent(@Nullable MemberStatus member) {
        return member != null && !member.isRunning();
    }

    /// Whether a majority has voted for this member. All votes must be binding at the same time, so
    /// late ones are ignored.
    private static boolean isElected(
            DecisionContext d,
            FailsafeList list,
            Duration validFor,
            Map<MemberName, Consent> answers) {
        if (d.hasElapsed(d.memory.lease.askedNanos(), validFor.dividedBy(2))) {
            d.because("the votes arrived too late");
            return false;
        }
        int votes = 0;
        for (MemberName member : list.members().keySet()) {
            Consent answer = answers.get(member);
            if (answer instanceof Consent.Accepted) {
                votes++;
            } else {
                String why =
                        answer instanceof Consent.Denied(String reason) ? reason : "unreachable";
                d.because(member + " did not vote: " + why);
            }
        }
        return votes >= list.majority();
    }

    /// Waits, because another member may be running as a primary by failsafe consent.
    public static Decision waitForVotes(DecisionContext d, ClusterView view) {
        FailsafeList list = view.failsafe().value();
        return d.holdFor(
                Duration.ofMillis(500), Rule.TOO_FEW_VOTES, list.majority(), list.members().size());
    }

    public static boolean allOthersAreStandbys(DecisionContext d, ClusterView view) {
        return FailsafeMembers.allOthersAreStandbys(
                view, d.me(), name -> Candidates.answerOf(d, name));
    }
}
