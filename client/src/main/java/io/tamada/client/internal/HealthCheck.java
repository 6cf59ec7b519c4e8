package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.client.Verdict;
import io.tamada.client.internal.upgrade.MajorUpgrade;
import io.tamada.configuration.DynamicReview;
import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dcs.health.ClusterHealth.Reason;
import io.tamada.dcs.health.internal.ClusterCheck;
import io.tamada.dcs.health.internal.ClusterFacts;
import io.tamada.dcs.health.internal.HealthFacts;
import io.tamada.dcs.peer.ClockSkew;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.Errors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs all [ClusterCheck]s for `tamadactl doctor`, and adds what only a client can measure.
public final class HealthCheck {

    /// Many reads must fit into one lease renewal interval.
    private static final Duration SLOW_STORE = Duration.ofMillis(250);

    /// The result for one group.
    public record Report(ClusterHealth health, List<Verdict> checks) {}

    private HealthCheck() {}

    /// Queries the members of a group that was just read from the DCS, and checks it.
    public static Report run(ClusterAccess access, GroupView view) {
        List<Verdict> found = new ArrayList<>(List.of(latency(access.dcs().readLatency())));
        HealthFacts facts = access.healthFacts(view);
        StoreServers.Listing voters = access.dcs().voters();
        ClusterHealth health = ClusterHealth.of(facts, voters);
        MemberStatus leader = view.leader();
        if (leader != null && leader.name().value().equals(health.leader())) {
            String timeline = leader.timeline() == null ? "" : " on timeline " + leader.timeline();
            found.add(Verdict.ok("cluster", leader.name() + " is the leader" + timeline));
        }
        found.addAll(causes(health));
        ClusterFacts cluster =
                new ClusterFacts(facts, health.failover(), health.activity(), voters);
        ClusterCheck.all().stream()
                .filter(check -> !check.affectsVerdict())
                .flatMap(check -> check.run(cluster).stream())
                .forEach(finding -> found.add(verdict(finding)));
        List<MemberFacts> members =
                access.facts(
                        view.members().stream()
                                .filter(m -> facts.report(m.name()).problem() == null)
                                .toList());
        for (MemberFacts m : members) {
            if (health.isHealthy(m.name())
                    && found.stream().noneMatch(v -> v.about().equals(m.name()) && !v.isOk())) {
                found.add(Verdict.ok(m.name(), view.state(m.member()) + ", " + m.agent()));
            }
        }
        clocks(members, found);
        versions(
                "agents",
                members.stream().filter(MemberFacts::answered),
                MemberFacts::agent,
                found);
        versions(
                "PostgreSQL versions",
                members.stream().filter(m -> m.report().serverVersion() > 0),
                m -> MemberFacts.dotted(m.report().serverVersion()),
                found);
        Stream.concat(
                        view.settings().problems().stream(),
                        DynamicReview.ignoredKeys(view.settings().document()).stream())
                .forEach(p ->
                        found.add(
                                Verdict.warning(
                                        "configuration",
                                        p,
                                        "tamadactl edit-config " + facts.cluster())));
        view.view()
                .problems()
                .forEach(
                        p -> found.add(Verdict.warning("store", p, "correct this key in the DCS")));
        found.addAll(MajorUpgrade.verdicts(access, view));
        return new Report(health, found);
    }

    /// Checks a group that its agents have reported.
    public static Report withoutDcs(ClusterAccess access, GroupView view, ClientException outage) {
        ClusterHealth health = access.health(view);
        List<Verdict> found =
                new ArrayList<>(List.of(Verdict.problem("store", Errors.text(outage), "")));
        found.addAll(causes(health));
        return new Report(health, found);
    }

    /// Returns one result for each cause, which also names what follows from it.
    private static List<Verdict> causes(ClusterHealth health) {
        List<Verdict> found = new ArrayList<>();
        health.causes()
                .forEach((cause, consequences) -> {
                    Verdict.Level level = level(cause);
                    StringBuilder says = new StringBuilder(cause.alarm().message());
                    String separator = ". As a result: ";
                    for (Reason each : consequences) {
                        level = level(each).compareTo(level) > 0 ? level(each) : level;
                        if (!each.alarm().code().equals(cause.alarm().code())) {
                            says.append(separator)
                                    .append(each.member() == null ? "" : each.about() + ": ")
                                    .append(each.alarm().message());
                            separator = "; ";
                        }
                    }
                    found.add(
                            new Verdict(
                                    level, cause.about(), says.toString(), cause.alarm().remedy()));
                });
        return found;
    }

    /// Scripts rely on exit code 1 for every alarm that a member raises, whatever its severity.
    private static Verdict.Level level(Reason reason) {
        return reason.raised() ? Verdict.Level.PROBLEM : level(reason.alarm().severity());
    }

    private static Verdict.Level level(Severity severity) {
        return switch (severity) {
            case NOTE -> Verdict.Level.NOTE;
            case WARNING -> Verdict.Level.WARNING;
            case CRITICAL -> Verdict.Level.PROBLEM;
        };
    }

    private static Verdict verdict(Finding finding) {
        String about = finding.subject().isEmpty() ? "cluster" : finding.subject();
        return new Verdict(level(finding.severity()), about, finding.message(), finding.remedy());
    }

    private static Verdict latency(Duration latency) {
        String took = "DCS read latency is %d ms".formatted(latency.toMillis());
        return latency.compareTo(SLOW_STORE) > 0
                ? Verdict.warning(
                        "store",
                        took + "; a slow DCS can make the leader lease expire",
                        "check the disks and the network of the DCS servers")
                : Verdict.ok("store", took);
    }

    private static void clocks(List<MemberFacts> members, List<Verdict> found) {
        SortedMap<Duration, String> offsets = new TreeMap<>();
        for (MemberFacts m : members) {
            if (m.ahead() != null) {
                offsets.put(m.ahead(), m.name());
            }
        }
        if (offsets.size() < 2) {
            return;
        }
        Duration apart = offsets.lastKey().minus(offsets.firstKey());
        String says =
                "%s and %s are %.1f s apart"
                        .formatted(
                                offsets.get(offsets.firstKey()),
                                offsets.get(offsets.lastKey()),
                                apart.toMillis() / 1000.0);
        found.add(
                apart.compareTo(ClockSkew.LIMIT) > 0
                        ? Verdict.warning(
                                "clocks",
                                says + "; scheduled operations will run at different times",
                                "check time synchronization on both hosts")
                        : Verdict.ok("clocks", says));
    }

    private static void versions(
            String what,
            Stream<MemberFacts> members,
            Function<MemberFacts, String> version,
            List<Verdict> found) {
        Map<String, String> names =
                members.collect(
                        Collectors.groupingBy(
                                version,
                                TreeMap::new,
                                Collectors.mapping(MemberFacts::name, Collectors.joining(", "))));
        if (names.size() > 1) {
            String all =
                    names.entrySet().stream()
                            .map(e -> e.getKey() + " on " + e.getValue())
                            .collect(Collectors.joining("; "));
            found.add(
                    Verdict.warning(
                            "versions",
                            what + " differ: " + all,
                            "expected during an upgrade; complete the upgrade"));
        }
    }
}
