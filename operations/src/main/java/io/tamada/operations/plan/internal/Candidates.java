package io.tamada.operations.plan.internal;

import io.tamada.ha.health.Objection;
import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.policy.questions.election.Ballot;
import io.tamada.ha.policy.questions.election.ElectionConditions;
import io.tamada.io.file.Sizes;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.plan.Candidate;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Ranks the members that could replace the leader, as the policy does, and says what each lacks.
public final class Candidates {

    /// With these objections, a member's WAL position does not show which commits it has.
    private static final Set<Reason> UNKNOWN_HISTORY =
            EnumSet.of(Reason.UNREACHABLE, Reason.OTHER_PROMOTION, Reason.DIVERGED);

    private final HealthFacts facts;
    private final ClusterView view;
    private final @Nullable MemberStatus primary;
    private final Eligibility rules;
    private final Ballot ballot;
    private final List<MemberName> ranked;

    public Candidates(HealthFacts facts) {
        this.facts = facts;
        Eligibility election = facts.eligibility();
        view = election.view();
        primary = facts.servingLeader() == null ? null : view.leaderMember();
        rules =
                primary == null
                        ? election
                        : election.againstRunningLeader(
                                Lsn.max(view.status().optime(), position(primary.name())),
                                facts.settings().maximumLagOnFailover(),
                                primary.timeline() == null ? 0 : primary.timeline().value(),
                                primary.lineage());
        List<MemberName> others =
                view.members().keySet().stream().filter(n -> !view.leader().isHeldBy(n)).toList();
        ballot =
                primary == null
                        ? Ballot.election(
                                rules,
                                others,
                                this::answer,
                                new ElectionConditions(false, view.leaderName(), null))
                        : Ballot.succession(rules, others, this::answer, Set.of());
        // An operator may overrule most objections, so the other members follow in the same order.
        Ballot overruled = Ballot.succession(rules, others, this::answer, Set.of(Reason.values()));
        ranked =
                Stream.of(ballot.candidates(), overruled.candidates(), others)
                        .flatMap(List::stream)
                        .distinct()
                        .sorted(
                                Comparator.comparing((MemberName name) -> !isAllowed(name))
                                        .thenComparing(this::hasUnknownHistory))
                        .toList();
    }

    /// Returns all members other than the leader, best first.
    public List<Candidate> all() {
        return ranked.stream().map(this::describe).toList();
    }

    /// Returns null if no member that may be promoted responds.
    public @Nullable MemberName best() {
        return ranked.stream()
                .filter(name -> isAllowed(name) && answer(name) instanceof Answered)
                .findFirst()
                .orElse(null);
    }

    List<MemberStatus> ranked() {
        return ranked.stream().map(view.members()::get).toList();
    }

    Eligibility rules() {
        return rules;
    }

    List<Objection> objections(MemberName name) {
        return ballot.objections(name);
    }

    boolean isAllowed(MemberName name) {
        return Stream.of(facts.view().member(name), view.member(name))
                .noneMatch(member -> member != null && member.tags().noFailover());
    }

    public Candidate describe(MemberName name) {
        Lsn most =
                ranked.stream()
                        .filter(other -> !hasUnknownHistory(other))
                        .map(this::position)
                        .reduce(Lsn.max(rules.position(), view.status().optime()), Lsn::max);
        Long lag =
                answer(name) instanceof Answered a ? Math.max(0, most.minus(a.position())) : null;
        Stream<String> lacks =
                lag == null || hasUnknownHistory(name)
                        ? Stream.empty()
                        : Stream.of(
                                lag == 0
                                        ? "has all known WAL"
                                        : "lacks " + Sizes.text(lag) + " of WAL");
        String summary =
                Stream.concat(lacks, objections(name).stream().map(Objection::sentence))
                        .collect(Collectors.joining("; "));
        return new Candidate(name.value(), isAllowed(name), lag, losesMore(name), summary);
    }

    private boolean losesMore(MemberName name) {
        MemberName best = best();
        if (best == null || best.equals(name)) {
            return false;
        }
        return hasUnknownHistory(name)
                || (position(name).isBefore(position(best)) && !keepsUp(name));
    }

    /// Whether a standby is replicating normally. On a busy database every standby is a little
    /// behind, and one that keeps up receives the rest while the primary shuts down.
    private boolean keepsUp(MemberName name) {
        return primary != null
                && Eligibility.receivesWal(view.member(name))
                && !facts.report(primary.name()).seesStalled(name)
                && !position(name).isBefore(view.status().optime());
    }

    private boolean hasUnknownHistory(MemberName name) {
        return objections(name).stream().anyMatch(o -> UNKNOWN_HISTORY.contains(o.reason()));
    }

    private PeerAnswer answer(MemberName name) {
        return facts.report(name).answer();
    }

    private Lsn position(MemberName name) {
        return answer(name) instanceof Answered a ? a.position() : Lsn.ZERO;
    }
}
