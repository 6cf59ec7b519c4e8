package io.tamada.dcs.health;

import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.health.Objection;
import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PeerAnswer;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.policy.questions.election.Ballot;
import io.tamada.ha.policy.questions.election.ElectionConditions;
import io.tamada.ha.policy.questions.election.Timelines;
import io.tamada.operations.health.Claim;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.health.RehearsedRoutes;
import io.tamada.operations.health.Shortcomings;
import io.tamada.operations.protocol.Rehearsal.Route;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Simulates the election that would follow if the leader failed now. An instance is used once.
final class SimulatedElection {

    private final HealthFacts facts;
    private final Eligibility rules;

    /// The members other than the leader.
    private final List<MemberName> survivors;

    private final Ballot ballot;
    private final Map<String, List<Objection>> objections = new TreeMap<>();

    /// The members that could be promoted, best first.
    private final SequencedSet<MemberName> eligible = new LinkedHashSet<>();

    /// Why the embedded DCS may not outlive the leader; empty if it would, or if there is none.
    private final String voterObstacle;

    /// @param voters the servers of the embedded DCS; null for another DCS
    SimulatedElection(HealthFacts facts, StoreServers.@Nullable Listing voters) {
        this.facts = facts;
        rules = facts.eligibility();
        survivors =
                facts.view().members().keySet().stream()
                        .filter(name -> !facts.view().leader().isHeldBy(name))
                        .filter(name -> !name.equals(facts.servingLeader()))
                        .toList();
        Claim dcs = Claim.dcsSurvives(facts, voters);
        voterObstacle = voters == null || dcs.isProven() ? "" : dcs.observation();
        ballot = ballot(_ -> true);
        survivors.forEach(name -> objections.put(name.value(), objectionsTo(name)));
        if (ballot.result() instanceof Ballot.Winners(var names)) {
            eligible.addAll(names);
        }
        eligible.addAll(ballot.candidates());
        eligible.removeIf(name -> !objections.getOrDefault(name.value(), List.of()).isEmpty());
    }

    FailoverOutlook outlook() {
        String obstacle = obstacle();
        if (!obstacle.isEmpty()) {
            boolean unchecked = survivors.stream().anyMatch(facts::hasUntrustedCertificate);
            return failure(unchecked ? obstacleWithoutReports() : obstacle);
        }
        Claim commits = Claim.commitsSurvive(facts);
        return new FailoverOutlook(
                eligible.stream().map(MemberName::value).toList(),
                !commits.isProven(),
                "",
                objections,
                Claim.slotsAhead(facts),
                eligible.stream()
                        .flatMap(name -> facts.report(name).observed().slotsMissing().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                commits.holds() == null ? commits.observation() : "",
                Shortcomings.of(facts, List.copyOf(eligible)));
    }

    private FailoverOutlook failure(String obstacle) {
        boolean silent =
                survivors.stream()
                        .filter(name -> !facts.hasUntrustedCertificate(name))
                        .anyMatch(name -> facts.report(name).problem() != null);
        boolean unsure = silent && pauseOrDcsObstacle().isEmpty() && voterObstacle.isEmpty();
        return new FailoverOutlook(
                List.of(),
                !facts.settings().isStandbyCluster(),
                obstacle,
                objections,
                Claim.slotsAhead(facts),
                List.of(),
                unsure ? "a standby does not respond to this host" : "",
                "");
    }

    /// Returns the first reason why a failover would fail; empty if there is none.
    private String obstacle() {
        if (!pauseOrDcsObstacle().isEmpty()) {
            return pauseOrDcsObstacle();
        }
        SyncState sync = facts.view().sync().value();
        int needed = sync.quorum() + 1;
        if (rules.needsQuorum()
                && ballot.voters() < needed
                && eligible.stream().noneMatch(ballot::canBeConfirmed)) {
            return "%d of the %d quorum standbys that an election needs are available"
                    .formatted(ballot.voters(), needed);
        }
        if (!hasFailsafeVotes(_ -> true)) {
            return "fewer than a majority of the failsafe members would remain";
        }
        if (eligible.isEmpty()) {
            return objections.isEmpty() ? "there is no standby" : firstObjections();
        }
        // Every commit must reach a standby that can be promoted.
        List<String> unfit =
                sync.standbys().stream()
                        .filter(name -> objection(name, Reason.NOFAILOVER, Reason.OBSTACLE) != null)
                        .map(MemberName::value)
                        .toList();
        if (facts.servingLeader() != null
                && rules.isSynchronous()
                && !unfit.isEmpty()
                && unfit.size() >= sync.standbys().size() - sync.quorum()) {
            return "the last commit may be only on %s, which cannot be promoted"
                    .formatted(String.join(" and ", unfit));
        }
        if (ballot.result() instanceof Ballot.Blocked blocked) {
            return blocked.why();
        }
        // A winner on a timeline that the DCS does not know first checks that no other timeline has
        // commits. The result depends on what its agent remembers, and cannot be predicted here.
        MemberName winner = eligible.getFirst();
        int timeline =
                facts.report(winner).answer() instanceof Answered a ? a.lineage().timeline() : 0;
        if (timeline > 1
                && !facts.settings().isStandbyCluster()
                && !Timelines.isKnownToDcs(facts.view(), timeline)) {
            return "%s is on timeline %d, which the DCS does not know".formatted(winner, timeline);
        }
        return voterObstacle.isEmpty() ? rehearsalObstacle() : voterObstacle;
    }

    /// Returns an obstacle that does not depend on the reports of the standbys with untrusted
    /// certificates, or else says that they were not checked.
    private String obstacleWithoutReports() {
        if (!pauseOrDcsObstacle().isEmpty()) {
            return pauseOrDcsObstacle();
        }
        if (survivors.stream()
                .map(facts.view()::member)
                .allMatch(key -> key != null && key.tags().noFailover())) {
            return "every standby is tagged nofailover";
        }
        return voterObstacle.isEmpty() ? FailoverOutlook.NOT_CHECKED : voterObstacle;
    }

    private String pauseOrDcsObstacle() {
        if (facts.settings().paused()) {
            return "the cluster is paused";
        }
        return facts.dcsReachable() && facts.inFailsafe().isEmpty() ? "" : "the DCS is unreachable";
    }

    /// Removes the candidates that could not win, because too many of their trial requests to other
    /// members fail.
    ///
    /// @return why the trial requests and logins show that a failover would or may fail; empty if
    ///   they do not
    private String rehearsalObstacle() {
        RehearsedRoutes routes = new RehearsedRoutes(facts);
        eligible.removeIf(from -> {
            Predicate<MemberName> reaches = to -> !routes.fails(from, to, Route.STATUS);
            return !ballot(reaches).canBeConfirmed(from)
                    || !hasFailsafeVotes(
                            reaches.and(to -> !routes.fails(from, to, Route.FAILSAFE)));
        });
        if (eligible.isEmpty()) {
            return "the standbys cannot query each other, so none would get enough votes";
        }
        if (survivors.stream()
                .allMatch(name -> facts.report(name).has(AlarmCode.DCS_VOTER_UNREACHABLE))) {
            return "no standby can connect to all voters of the DCS";
        }
        for (MemberName candidate : eligible) {
            List<MemberName> others = new ArrayList<>(survivors);
            others.removeIf(name -> name.equals(candidate) || facts.report(name).tags().noSync());
            if (rules.isSynchronous()
                    && facts.settings().replication().isStrict()
                    && !others.isEmpty()
                    && others.stream()
                            .allMatch(other -> routes.fails(other, candidate, Route.REPLICATION))) {
                return "if %s were promoted, no standby could connect to it, and commits would block"
                        .formatted(candidate);
            }
        }
        return eligible.stream().allMatch(routes::awaitsRequests)
                ? FailoverOutlook.NOT_REHEARSED
                : "";
    }

    /// Returns the election's first ballot if that has a winner, and otherwise the ballot that
    /// would follow one TTL later.
    ///
    /// @param reaches whether a candidate's request would reach a member
    private Ballot ballot(Predicate<MemberName> reaches) {
        PeerAnswer none = new PeerAnswer.Silent("requests to it fail");
        Function<MemberName, PeerAnswer> answers =
                name -> reaches.test(name) ? facts.report(name).answer() : none;
        MemberName leader = facts.view().leaderName();
        Ballot first =
                Ballot.election(
                        rules, survivors, answers, new ElectionConditions(false, leader, null));
        if (first.result() instanceof Ballot.Winners) {
            return first;
        }
        return Ballot.election(
                rules, survivors, answers, new ElectionConditions(true, leader, null));
    }

    /// Whether a candidate would get the votes of a majority of the failsafe list, if it needs
    /// them.
    ///
    /// @param reaches whether a candidate's request would reach a member
    private boolean hasFailsafeVotes(Predicate<MemberName> reaches) {
        FailsafeList list = facts.view().failsafe().value();
        long votes =
                survivors.stream()
                        .filter(reaches)
                        .filter(name -> list.includes(name) && facts.report(name).problem() == null)
                        .count();
        return !list.needsVotes() || votes >= list.majority();
    }

    /// Returns why a member could not be promoted. This includes that it receives no WAL from a
    /// running leader, because it will then soon be too far behind.
    private List<Objection> objectionsTo(MemberName name) {
        Objection starved = facts.servingLeader() == null ? null : objection(name, Reason.NO_WAL);
        return Stream.concat(ballot.objections(name).stream(), Stream.ofNullable(starved))
                .sorted(Comparator.comparing(Objection::reason))
                .toList();
    }

    private @Nullable Objection objection(MemberName name, Reason... reasons) {
        return rules.firstObjection(name, facts.report(name).answer(), Set.of(reasons));
    }

    private String firstObjections() {
        return objections.entrySet().stream()
                .map(e -> e.getKey() + " " + e.getValue().getFirst().sentence())
                .collect(Collectors.joining("; "));
    }
}
