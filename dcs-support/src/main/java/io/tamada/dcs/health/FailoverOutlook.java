package io.tamada.dcs.health;

import io.tamada.dcs.peer.Rehearsal.Route;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.health.Eligibility;
import io.tamada.ha.health.Objection;
import io.tamada.ha.health.Objection.Reason;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PeerAnswer.Answered;
import io.tamada.ha.model.Sites;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.policy.election.Candidates;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What would happen if the leader failed now, provided that an external DCS outlives it.
///
/// @param candidates the members that could be promoted, best first; empty if a failover would fail
/// @param mayLoseCommits whether the new leader could lack commits that clients saw acknowledged;
///   also if that is unknown
/// @param obstacle why a failover would fail; empty if it would succeed
/// @param objections for each member other than the leader, what speaks against it
public record FailoverOutlook(
        List<String> candidates,
        boolean mayLoseCommits,
        String obstacle,
        Map<String, List<Objection>> objections) {

    private static final String NOT_REHEARSED =
            "the requests of an election have not been tried yet";

    public FailoverOutlook {
        candidates = List.copyOf(candidates);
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

    boolean awaitsRehearsal() {
        return obstacle.equals(NOT_REHEARSED);
    }

    /// Returns the outlook as one sentence, without a full stop.
    public String sentence() {
        if (!isPossible()) {
            return (awaitsRehearsal() ? "A failover may fail: " : "A failover would fail: ")
                    + obstacle;
        }
        List<String> others = candidates.subList(1, candidates.size());
        return "A failover would promote %s%s and %s"
                .formatted(
                        candidates.getFirst(),
                        others.isEmpty() ? "" : " (or " + String.join(", ", others) + ")",
                        mayLoseCommits ? "could lose the latest commits" : "lose no commits");
    }

    static FailoverOutlook of(HealthFacts facts, StoreServers.@Nullable Listing voters) {
        Eligibility rules = facts.eligibility();
        MemberName serving = facts.serving();
        Map<String, List<Objection>> objections = new TreeMap<>();
        Map<String, Answered> eligible = new TreeMap<>();
        for (MemberName name : facts.view().members().keySet()) {
            if (facts.view().leader().isHeldBy(name) || name.equals(serving)) {
                continue;
            }
            var answer = facts.report(name).answer();
            List<Objection> found = new ArrayList<>(rules.objections(name, answer));
            // Without a leader nobody receives WAL. With a quorum, the votes prove that a member
            // has all commits.
            found.removeIf(o ->
                    (o.reason() == Reason.NO_WAL && serving == null)
                            || (o.reason() == Reason.NOT_SYNCHRONOUS && rules.needsQuorum())
                            || (o.reason() == Reason.NOT_IN_FAILSAFE
                                    && rules.isSynchronous()
                                    && joinsUnlisted(facts, name)));
            objections.put(name.value(), List.copyOf(found));
            if (found.isEmpty() && answer instanceof Answered a) {
                eligible.put(name.value(), a);
            }
        }
        String obstacle = ofCluster(facts, rules);
        if (obstacle.isEmpty() && eligible.isEmpty()) {
            obstacle = objections.isEmpty() ? "there is no standby" : sentences(objections);
        }
        if (eligible.keySet().removeIf(name -> facts.report(MemberName.of(name)).failsAtDcs())
                && eligible.isEmpty()
                && obstacle.isEmpty()) {
            obstacle = "no candidate can write to the DCS";
        }

        if (obstacle.isEmpty() && serving != null) {
            obstacle = ofVoters(facts, rules);
        }
        Claim dcs = Claim.dcsSurvives(facts, voters);
        if (obstacle.isEmpty() && voters != null && !dcs.isProven()) {
            obstacle = dcs.observation();
        }
        if (obstacle.isEmpty()) {
            obstacle = ofRoutes(facts, rules, eligible.keySet());
        }
        if (!obstacle.isEmpty()) {
            return new FailoverOutlook(
                    List.of(), !facts.settings().isStandbyCluster(), obstacle, objections);
        }
        return new FailoverOutlook(
                eligible.entrySet().stream()
                        .sorted(bestFirst(facts))
                        .map(Map.Entry::getKey)
                        .toList(),
                !Claim.commitsSurvive(facts).isProven(),
                "",
                objections);
    }

    /// A member that `/sync` names joins the race when no listed member can be running as a
    /// primary.
    private static boolean joinsUnlisted(HealthFacts facts, MemberName name) {
        return facts.view().sync().value().includes(name)
                && Candidates.failsafePeers(facts.view(), name).stream()
                        .allMatch(peer ->
                                facts.report(peer.name()).answer() instanceof Answered a
                                        && a.inRecovery());
    }

    /// Returns why the last commit may be on no candidate; empty if every commit reaches one.
    private static String ofVoters(HealthFacts facts, Eligibility rules) {
        SyncState sync = facts.view().sync().value();
        List<String> unfit =
                sync.standbys().stream()
                        .filter(name ->
                                rules.first(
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

    /// The order of an election: WAL position, site, priority.
    private static Comparator<Map.Entry<String, Answered>> bestFirst(HealthFacts facts) {
        return Comparator.comparing((Map.Entry<String, Answered> e) -> e.getValue().position())
                .thenComparingInt(e -> Sites.rank(facts.view(), MemberName.of(e.getKey()), null))
                .reversed()
                .thenComparing(Map.Entry.comparingByValue(Eligibility.BEST_FIRST));
    }

    /// Returns what keeps every member from being promoted; empty if nothing does.
    private static String ofCluster(HealthFacts facts, Eligibility rules) {
        if (facts.settings().paused()) {
            return "the cluster is paused";
        }
        if (!facts.dcsReachable() || !facts.inFailsafe().isEmpty()) {
            return "the DCS is unreachable";
        }
        return ofElection(facts, rules, (_, _) -> true);
    }

    /// Removes the candidates whose requests fail too often to win.
    ///
    /// @return what the rehearsals have against a failover; empty if nothing
    private static String ofRoutes(HealthFacts facts, Eligibility rules, Set<String> eligible) {
        RehearsedRoutes routes = new RehearsedRoutes(facts);
        eligible.removeIf(name ->
                !ofElection(
                                facts,
                                rules,
                                (to, route) -> !routes.fails(MemberName.of(name), to, route))
                        .isEmpty());
        if (eligible.isEmpty()) {
            return "the requests between the standbys fail, so none would get enough votes";
        }
        if (survivors(facts).stream()
                .allMatch(name ->
                        facts.report(name).alarms().stream()
                                .anyMatch(alarm -> alarm.is(AlarmCode.DCS_VOTER_UNREACHABLE)))) {
            return "no standby can connect to all voters of the DCS";
        }
        List<MemberName> candidates = eligible.stream().map(MemberName::of).toList();
        for (MemberName candidate : candidates) {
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
        return candidates.stream().allMatch(routes::awaitsRequests) ? NOT_REHEARSED : "";
    }

    private static List<MemberName> survivors(HealthFacts facts) {
        return facts.view().members().keySet().stream()
                .filter(name -> !facts.view().leader().isHeldBy(name))
                .toList();
    }

    /// Returns why a candidate would get too few responses; empty if it would get enough.
    ///
    /// @param reaches whether its request would reach a member
    private static String ofElection(
            HealthFacts facts, Eligibility rules, BiPredicate<MemberName, Route> reaches) {
        List<MemberName> survivors =
                survivors(facts).stream().filter(name -> reaches.test(name, Route.STATUS)).toList();
        var sync = facts.view().sync().value();
        long voters =
                survivors.stream()
                        .filter(sync::includes)
                        .filter(name ->
                                facts.report(name).answer() instanceof Answered a
                                        && Eligibility.vouches(a))
                        .count();
        if (rules.needsQuorum() && voters <= sync.quorum()) {
            return "%d of the %d quorum standbys that an election needs are available"
                    .formatted(voters, sync.quorum() + 1);
        }
        FailsafeList list = facts.view().failsafe().value();
        long votes =
                survivors.stream()
                        .filter(name ->
                                list.includes(name)
                                        && reaches.test(name, Route.FAILSAFE)
                                        && facts.report(name).problem() == null)
                        .count();
        return list.needsVotes() && votes < list.majority()
                ? "fewer than a majority of the failsafe members would remain"
                : "";
    }

    private static String sentences(Map<String, List<Objection>> objections) {
        return objections.entrySet().stream()
                .map(e -> e.getKey() + " " + e.getValue().getFirst().sentence())
                .collect(Collectors.joining("; "));
    }

    Map<String, @Nullable Object> document() {
        Map<String, Object> against = new LinkedHashMap<>();
        objections.forEach((name, all) ->
                against.put(
                        name,
                        all.stream()
                                .map(o ->
                                        new TreeMap<>(
                                                Map.of(
                                                        "code",
                                                        o.reason().code(),
                                                        "message",
                                                        o.sentence())))
                                .toList()));
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        out.put("possible", isPossible());
        out.put("candidate", candidate());
        out.put("candidates", candidates);
        out.put("may_lose_commits", mayLoseCommits);
        out.put("message", sentence());
        out.put("objections", against);
        return out;
    }
}
