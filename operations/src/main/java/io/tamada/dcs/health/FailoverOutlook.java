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
import io.tamada.operations.protocol.VerdictDocument;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What would happen if the leader failed now, provided that an external DCS outlives it.
///
/// @param candidates the members that could be promoted, best first; empty if a failover would fail
/// @param mayLoseCommits whether the new leader could lack commits that clients saw acknowledged;
///   also if that is unknown
/// @param obstacle why a failover would fail; empty if it would succeed
/// @param objections for each member other than the leader, why it could not be promoted
/// @param slotsAhead the logical slots whose consumers could be ahead of the new leader, and would
///   then skip its first changes without an error; also if that is unknown
/// @param slotsMissing the permanent logical slots of which a candidate has no verified copy
/// @param doubt why it is unknown whether the new leader would have all commits, or whether the
///   obstacle is real; empty if it is known
/// @param shortcomings why a candidate could not serve the applications as the leader does; empty
///   if all could
public record FailoverOutlook(
        List<String> candidates,
        boolean mayLoseCommits,
        String obstacle,
        Map<String, List<Objection>> objections,
        List<String> slotsAhead,
        List<String> slotsMissing,
        String doubt,
        String shortcomings) {

    private static final String NOT_REHEARSED =
            "the members have not yet checked that they can reach each other";

    private static final String NOT_CHECKED = "this client does not trust a standby's certificate";

    public FailoverOutlook {
        candidates = List.copyOf(candidates);
        slotsAhead = List.copyOf(slotsAhead);
        slotsMissing = List.copyOf(slotsMissing);
        objections = Collections.unmodifiableMap(new TreeMap<>(objections));
    }

    /// Whether an automatic failover would succeed.
    public boolean isPossible() {
        return !candidates.isEmpty();
    }

    /// Returns the member that would be promoted; null if a failover would fail. Among equals, the
    /// first to take the leader key wins.
    public @Nullable String candidate() {
        return isPossible() ? candidates.getFirst() : null;
    }

    public boolean awaitsRehearsal() {
        return obstacle.equals(NOT_REHEARSED);
    }

    /// False if the outlook is unknown, because this client does not trust a standby's certificate
    /// and could not query it.
    public boolean isChecked() {
        return !obstacle.equals(NOT_CHECKED);
    }

    /// Returns the outlook as one sentence, without a full stop.
    public String sentence() {
        if (!isChecked()) {
            return "A failover was not checked: " + obstacle;
        }
        if (!isPossible()) {
            return (awaitsRehearsal() || !doubt.isEmpty()
                            ? "A failover may fail: "
                            : "A failover would fail: ")
                    + obstacle;
        }
        List<String> others = candidates.subList(1, candidates.size());
        String loss =
                mayLoseCommits ? " and could lose the latest commits" : " and lose no commits";
        return "A failover would promote %s%s%s%s%s%s"
                .formatted(
                        candidates.getFirst(),
                        others.isEmpty() ? "" : " (or " + String.join(", ", others) + ")",
                        doubt.isEmpty()
                                ? loss
                                : "; whether it would keep all commits is unknown: " + doubt,
                        shortcomings.isEmpty() ? "" : "; but " + shortcomings,
                        slotsMissing.isEmpty()
                                ? ""
                                : "; it could lose the logical slots %s, because a candidate has no verified copy of them"
                                        .formatted(slotsMissing),
                        slotsAhead.isEmpty()
                                ? ""
                                : "; the consumers of the logical slots %s could skip changes without an error"
                                        .formatted(slotsAhead));
    }

    static FailoverOutlook of(HealthFacts facts, StoreServers.@Nullable Listing voters) {
        Eligibility rules = facts.eligibility();
        MemberName serving = facts.servingLeader();
        Ballot ballot = ballot(facts, rules, name -> facts.report(name).answer());
        Map<String, List<Objection>> objections = new TreeMap<>();
        for (MemberName name : survivors(facts)) {
            objections.put(name.value(), objections(facts, rules, ballot, name));
        }
        List<MemberName> eligible = new ArrayList<>();
        if (ballot.result() instanceof Ballot.Winners(var names)) {
            eligible.addAll(names);
        }
        ballot.candidates().stream()
                .filter(name -> !eligible.contains(name))
                .forEach(eligible::add);
        eligible.removeIf(name -> !objections.getOrDefault(name.value(), List.of()).isEmpty());
        String obstacle = clusterObstacle(facts, rules, ballot, eligible);
        if (obstacle.isEmpty() && eligible.isEmpty()) {
            obstacle = objections.isEmpty() ? "there is no standby" : sentences(objections);
        }
        if (obstacle.isEmpty() && serving != null) {
            obstacle = syncStandbyObstacle(facts, rules);
        }
        if (obstacle.isEmpty() && ballot.result() instanceof Ballot.Blocked blocked) {
            obstacle = blocked.why();
        }
        if (obstacle.isEmpty()) {
            obstacle = unknownTimelineObstacle(facts, eligible.getFirst());
        }
        Claim dcs = Claim.dcsSurvives(facts, voters);
        if (obstacle.isEmpty() && voters != null && !dcs.isProven()) {
            obstacle = dcs.observation();
        }
        if (obstacle.isEmpty()) {
            obstacle = rehearsalObstacle(facts, rules, eligible);
        }
        if (!obstacle.isEmpty()
                && survivors(facts).stream().anyMatch(facts::hasUntrustedCertificate)) {
            obstacle =
                    obstacleWithoutReports(
                            facts,
                            voters != null && !dcs.isProven() ? dcs.observation() : NOT_CHECKED);
        }
        if (!obstacle.isEmpty()) {
            boolean unsure =
                    pauseOrDcsObstacle(facts).isEmpty()
                            && (voters == null || dcs.isProven())
                            && survivors(facts).stream()
                                    .anyMatch(name ->
                                            facts.report(name).problem() != null
                                                    && !facts.hasUntrustedCertificate(name));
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
                Shortcomings.of(facts, eligible));
    }

    /// Returns an obstacle that does not depend on the reports of the standbys with untrusted
    /// certificates, or else `otherwise`.
    private static String obstacleWithoutReports(HealthFacts facts, String otherwise) {
        String obstacle = pauseOrDcsObstacle(facts);
        if (!obstacle.isEmpty()) {
            return obstacle;
        }
        return survivors(facts).stream()
                        .map(facts.view()::member)
                        .allMatch(key -> key != null && key.tags().noFailover())
                ? "every standby is tagged nofailover"
                : otherwise;
    }

    private static String pauseOrDcsObstacle(HealthFacts facts) {
        if (facts.settings().paused()) {
            return "the cluster is paused";
        }
        return facts.dcsReachable() && facts.inFailsafe().isEmpty() ? "" : "the DCS is unreachable";
    }

    /// Simulates the election. Returns its first ballot if that has a winner, and otherwise the
    /// ballot that would follow one TTL later.
    private static Ballot ballot(
            HealthFacts facts, Eligibility rules, Function<MemberName, PeerAnswer> answers) {
        MemberName leader = facts.view().leaderName();
        Ballot first =
                Ballot.election(
                        rules,
                        survivors(facts),
                        answers,
                        new ElectionConditions(false, leader, null));
        return first.result() instanceof Ballot.Winners
                ? first
                : Ballot.election(
                        rules,
                        survivors(facts),
                        answers,
                        new ElectionConditions(true, leader, null));
    }

    /// Returns why a member could not be promoted. This includes that it receives no WAL from a
    /// running leader, because it will then soon be too far behind.
    private static List<Objection> objections(
            HealthFacts facts, Eligibility rules, Ballot ballot, MemberName name) {
        Objection starved =
                facts.servingLeader() == null
                        ? null
                        : rules.firstObjection(
                                name, facts.report(name).answer(), Set.of(Reason.NO_WAL));
        return Stream.concat(ballot.objections(name).stream(), Stream.ofNullable(starved))
                .sorted(Comparator.comparing(Objection::reason))
                .toList();
    }

    /// Returns an obstacle if the winner is on a timeline that the DCS does not know; otherwise
    /// empty. Such a winner first checks that no other timeline has commits. The result depends on
    /// what its agent remembers, and cannot be predicted here.
    private static String unknownTimelineObstacle(HealthFacts facts, MemberName winner) {
        int timeline =
                facts.report(winner).answer() instanceof Answered a ? a.lineage().timeline() : 0;
        return timeline > 1
                        && !facts.settings().isStandbyCluster()
                        && !Timelines.isKnownToDcs(facts.view(), timeline)
                ? "%s is on timeline %d, which the DCS does not know".formatted(winner, timeline)
                : "";
    }

    /// Returns why the last commit may be on no candidate; empty if every commit reaches one.
    private static String syncStandbyObstacle(HealthFacts facts, Eligibility rules) {
        SyncState sync = facts.view().sync().value();
        List<String> unfit =
                sync.standbys().stream()
                        .filter(name ->
                                rules.firstObjection(
                                                name,
                                                facts.report(name).answer(),
                                                Set.of(Reason.NOFAILOVER, Reason.OBSTACLE))
                                        != null)
                        .map(MemberName::value)
                        .toList();
        return rules.isSynchronous()
                        && !unfit.isEmpty()
                        && unfit.size() >= sync.standbys().size() - sync.quorum()
                ? "the last commit may be only on %s, which cannot be promoted"
                        .formatted(String.join(" and ", unfit))
                : "";
    }

    /// Returns what keeps every member from being promoted; empty if nothing does.
    private static String clusterObstacle(
            HealthFacts facts, Eligibility rules, Ballot ballot, List<MemberName> eligible) {
        String obstacle = pauseOrDcsObstacle(facts);
        if (!obstacle.isEmpty()) {
            return obstacle;
        }
        int needed = facts.view().sync().value().quorum() + 1;
        if (rules.needsQuorum()
                && ballot.voters() < needed
                && eligible.stream().noneMatch(ballot::canBeConfirmed)) {
            return "%d of the %d quorum standbys that an election needs are available"
                    .formatted(ballot.voters(), needed);
        }
        return hasFailsafeVotes(facts, _ -> true)
                ? ""
                : "fewer than a majority of the failsafe members would remain";
    }

    /// Removes the candidates that could not win, because too many of their trial requests to other
    /// members fail.
    ///
    /// @return why the trial requests and logins show that a failover would or may fail; empty if
    ///   they do not
    private static String rehearsalObstacle(
            HealthFacts facts, Eligibility rules, List<MemberName> eligible) {
        RehearsedRoutes routes = new RehearsedRoutes(facts);
        eligible.removeIf(from -> {
            Predicate<MemberName> reached = to -> !routes.fails(from, to, Route.STATUS);
            Ballot own =
                    ballot(
                            facts,
                            rules,
                            to ->
                                    reached.test(to)
                                            ? facts.report(to).answer()
                                            : new PeerAnswer.Silent("requests to it fail"));
            return !own.canBeConfirmed(from)
                    || !hasFailsafeVotes(
                            facts, reached.and(to -> !routes.fails(from, to, Route.FAILSAFE)));
        });
        if (eligible.isEmpty()) {
            return "the standbys cannot query each other, so none would get enough votes";
        }
        if (survivors(facts).stream()
                .allMatch(name ->
                        facts.report(name).alarms().stream()
                                .anyMatch(alarm -> alarm.is(AlarmCode.DCS_VOTER_UNREACHABLE)))) {
            return "no standby can connect to all voters of the DCS";
        }
        for (MemberName candidate : eligible) {
            List<MemberName> others =
                    survivors(facts).stream()
                            .filter(name ->
                                    !name.equals(candidate) && !facts.report(name).tags().noSync())
                            .toList();
            if (rules.isSynchronous()
                    && facts.settings().replication().isStrict()
                    && !others.isEmpty()
                    && others.stream()
                            .allMatch(other -> routes.fails(other, candidate, Route.REPLICATION))) {
                return "if %s were promoted, no standby could connect to it, and commits would block"
                        .formatted(candidate);
            }
        }
        return eligible.stream().allMatch(routes::awaitsRequests) ? NOT_REHEARSED : "";
    }

    private static List<MemberName> survivors(HealthFacts facts) {
        return facts.view().members().keySet().stream()
                .filter(name ->
                        !facts.view().leader().isHeldBy(name)
                                && !name.equals(facts.servingLeader()))
                .toList();
    }

    /// Whether a candidate would get the votes of a majority of the failsafe list, if it needs
    /// them.
    ///
    /// @param reaches whether a candidate's request would reach a member
    private static boolean hasFailsafeVotes(HealthFacts facts, Predicate<MemberName> reaches) {
        FailsafeList list = facts.view().failsafe().value();
        long votes =
                survivors(facts).stream()
                        .filter(name ->
                                list.includes(name)
                                        && reaches.test(name)
                                        && facts.report(name).problem() == null)
                        .count();
        return !list.needsVotes() || votes >= list.majority();
    }

    private static String sentences(Map<String, List<Objection>> objections) {
        return objections.entrySet().stream()
                .map(e -> e.getKey() + " " + e.getValue().getFirst().sentence())
                .collect(Collectors.joining("; "));
    }

    VerdictDocument.Failover document() {
        Map<String, List<VerdictDocument.Objection>> against = new LinkedHashMap<>();
        objections.forEach((name, all) ->
                against.put(name, all.stream().map(FailoverOutlook::document).toList()));
        return new VerdictDocument.Failover(
                isPossible(),
                candidate(),
                candidates,
                mayLoseCommits,
                slotsAhead,
                slotsMissing,
                sentence(),
                against);
    }

    private static VerdictDocument.Objection document(Objection objection) {
        return new VerdictDocument.Objection(objection.reason().code(), objection.sentence());
    }
}
