package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.client.Verdict;
import io.tamada.client.internal.upgrade.MajorUpgrade;
import io.tamada.configuration.DynamicReview;
import io.tamada.dcs.health.ClusterHealth;
import io.tamada.dcs.health.FailoverOutlook;
import io.tamada.dcs.health.internal.HealthReasons;
import io.tamada.dcs.peer.ClockSkew;
import io.tamada.ha.limits.Sizes;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.internal.Errors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The checks of `tamadactl doctor`: the reasons of the [verdict][ClusterHealth], and the risks
/// that do not affect it.
///
/// @param cluster the cluster name, for the suggested commands
/// @param view the state in the DCS
/// @param members the status of each member that responds, in the order of the view
/// @param dcsLatency the DCS read latency
public record HealthCheck(
        String cluster,
        GroupView view,
        ClusterHealth health,
        List<MemberFacts> members,
        Duration dcsLatency) {

    /// Many reads must fit into one lease renewal interval.
    private static final Duration SLOW_STORE = Duration.ofMillis(250);

    private static final long SLOT_KEEPS_MAX = 1L << 30;

    /// The result for one group.
    public record Report(ClusterHealth health, List<Verdict> checks) {}

    /// Queries the members of a group that was just read from the DCS, and checks it.
    public static Report run(ClusterAccess access, GroupView view) {
        ClusterDcs dcs = access.dcs();
        Duration latency = dcs.readLatency();
        ClusterHealth health = access.health(view);
        HealthCheck check =
                new HealthCheck(
                        dcs.name(), view, health, access.facts(reachable(view, health)), latency);
        List<Verdict> verdicts = new ArrayList<>(check.verdicts());
        verdicts.addAll(MajorUpgrade.verdicts(access, view));
        return new Report(health, verdicts);
    }

    /// Checks a group that its agents have reported.
    public static Report withoutDcs(ClusterAccess access, GroupView view, ClientException outage) {
        ClusterHealth health = access.health(view);
        List<Verdict> verdicts = new ArrayList<>();
        verdicts.add(Verdict.problem("store", Errors.text(outage), ""));
        health.reasons().forEach(reason -> verdicts.add(verdict(reason)));
        return new Report(health, verdicts);
    }

    private static List<MemberStatus> reachable(GroupView view, ClusterHealth health) {
        List<String> unreachable =
                health.reasons().stream()
                        .filter(r -> r.alarm().is(HealthReasons.UNREACHABLE))
                        .map(ClusterHealth.Reason::about)
                        .toList();
        return view.members().stream()
                .filter(m -> !unreachable.contains(m.name().value()))
                .toList();
    }

    private List<Verdict> verdicts() {
        List<Verdict> found = new ArrayList<>();
        store(found);
        leader(found);
        requests(found);
        health.reasons().forEach(reason -> found.add(verdict(reason)));
        members.forEach(m -> member(m, found));
        succession(found);
        slots(found);
        clocks(found);
        versions(found);
        restTls(found);
        view.settings().problems().forEach(p -> found.add(configuration(p)));
        DynamicReview.ignoredKeys(view.settings().document())
                .forEach(key -> found.add(configuration(key)));
        view.view()
                .problems()
                .forEach(
                        p -> found.add(Verdict.warning("store", p, "correct this key in the DCS")));
        return found;
    }

    private Verdict configuration(String problem) {
        return Verdict.warning("configuration", problem, "tamadactl edit-config " + cluster);
    }

    private void store(List<Verdict> found) {
        String took = "DCS read latency is %d ms".formatted(dcsLatency.toMillis());
        found.add(
                dcsLatency.compareTo(SLOW_STORE) > 0
                        ? Verdict.warning(
                                "store",
                                took + "; a slow DCS can make the leader lease expire",
                                "check the disks and the network of the DCS servers")
                        : Verdict.ok("store", took));
    }

    private void leader(List<Verdict> found) {
        MemberStatus leader = view.leader();
        if (leader != null && leader.name().value().equals(health.leader())) {
            String timeline = leader.timeline() == null ? "" : " on timeline " + leader.timeline();
            found.add(Verdict.ok("cluster", leader.name() + " is the leader" + timeline));
        }
    }

    /// Scripts rely on exit code 1 for every alarm that a member raises, whatever its severity.
    private static Verdict verdict(ClusterHealth.Reason reason) {
        Alarm alarm = reason.alarm();
        return reason.raised() || alarm.severity() == Alarm.Severity.CRITICAL
                ? Verdict.problem(reason.about(), alarm.message(), alarm.remedy())
                : Verdict.warning(reason.about(), alarm.message(), alarm.remedy());
    }

    private void requests(List<Verdict> found) {
        var asked = view.view().failover();
        if (asked == null) {
            return;
        }
        if (asked.value() instanceof FailoverRequest.Switchover s && s.scheduledAt() != null) {
            found.add(
                    Verdict.ok(
                            "cluster", "a switchover is scheduled at " + s.scheduledAt().text()));
        } else {
            found.add(
                    Verdict.warning(
                            "cluster",
                            "a switchover or failover request is pending",
                            "tamadactl why " + cluster));
        }
    }

    // ---- Member checks

    private void member(MemberFacts facts, List<Verdict> found) {
        MemberStatus m = facts.member();
        int before = found.size();

        if (facts.report().isUnfenced()) {
            found.add(
                    Verdict.warning(
                            facts.name(),
                            "the leader runs without fencing, so a killed or frozen agent can cause split-brain",
                            "run tamada doctor on that member"));
        }
        String names = facts.report().observed().transitionalSettings();
        if (names != null) {
            found.add(
                    Verdict.warning(
                            facts.name(),
                            "a change is not finished: it still has " + names,
                            "finish the change on all members as docs/security.md describes"));
        }
        List<String> readOnly = facts.report().observed().readOnly();
        if (m.isPrimary()
                && readOnly != null
                && !readOnly.isEmpty()
                && health.reasons().stream()
                        .noneMatch(r -> r.alarm().is(AlarmCode.PRIMARY_READ_ONLY))) {
            found.add(
                    Verdict.warning(
                            facts.name(),
                            "writes fail, because default_transaction_read_only is on for "
                                    + String.join(" and ", readOnly),
                            "unless that is intended, turn it off; see postgresql.parameters, and \\drds in psql"));
        }
        if (m.isRestartPending()) {
            String settings =
                    m.pendingRestart().reasons().entrySet().stream()
                            .map(e ->
                                    " %s: %s->%s"
                                            .formatted(
                                                    e.getKey(),
                                                    e.getValue().oldValue(),
                                                    e.getValue().newValue()))
                            .collect(Collectors.joining(","));
            found.add(
                    Verdict.warning(
                            facts.name(),
                            "pending restart" + (settings.isEmpty() ? "" : ":") + settings,
                            "tamadactl restart %s %s --pending".formatted(cluster, facts.name())));
        }
        if (found.size() == before && health.isHealthy(facts.name())) {
            found.add(Verdict.ok(facts.name(), view.state(m) + ", " + facts.agent()));
        }
    }

    // ---- Cluster checks

    private void succession(List<Verdict> found) {
        FailoverOutlook failover = health.failover();
        if (failover.isPossible()) {
            found.add(
                    Verdict.ok(
                            "cluster",
                            failover.candidates().size() + " can take over when the leader fails"));
        }
    }

    /// Inactive slots retain WAL until the disk is full. A Patroni leader raises no alarm for them.
    private void slots(List<Verdict> found) {
        if (health.reasons().stream().anyMatch(r -> r.alarm().is(AlarmCode.SLOT_RETAINS_WAL))) {
            return;
        }
        Lsn end = view.view().status().optime();
        view.view()
                .status()
                .slotPositions()
                .forEach((name, at) -> {
                    long kept = end.minus(at);
                    if (kept > SLOT_KEEPS_MAX) {
                        found.add(
                                Verdict.warning(
                                        "slot " + name,
                                        "retains %s of WAL on the leader"
                                                .formatted(Sizes.text(kept)),
                                        "let its consumer catch up; only if it is gone for good, drop the slot: select pg_drop_replication_slot('"
                                                + name
                                                + "')"));
                    }
                });
    }

    private void clocks(List<Verdict> found) {
        Map<Duration, String> offsets = new TreeMap<>();
        members.forEach(m -> {
            if (m.ahead() != null) {
                offsets.put(m.ahead(), m.name());
            }
        });
        if (offsets.size() < 2) {
            return;
        }
        List<Duration> ordered = List.copyOf(offsets.keySet());
        Duration apart = ordered.getLast().minus(ordered.getFirst());
        String says =
                "%s and %s are %.1f s apart"
                        .formatted(
                                offsets.get(ordered.getFirst()),
                                offsets.get(ordered.getLast()),
                                apart.toMillis() / 1000.0);
        found.add(
                apart.compareTo(ClockSkew.LIMIT) > 0
                        ? Verdict.warning(
                                "clocks",
                                says + "; scheduled operations will run at different times",
                                "check time synchronization on both hosts")
                        : Verdict.ok("clocks", says));
    }

    private void restTls(List<Verdict> found) {
        List<String> plain =
                members.stream()
                        .filter(m -> String.valueOf(m.member().apiUrl()).startsWith("http:"))
                        .map(MemberFacts::name)
                        .toList();
        if (!plain.isEmpty() && plain.size() < members.size()) {
            found.add(
                    Verdict.warning(
                            "cluster",
                            "a change is not finished: the REST API has no TLS on "
                                    + String.join(", ", plain),
                            "finish the change on all members as docs/security.md describes"));
        }
    }

    private void versions(List<Verdict> found) {
        mixed("agents", MemberFacts::agent, found);
        mixed(
                "PostgreSQL versions",
                m ->
                        m.report().serverVersion() == 0
                                ? null
                                : MemberFacts.dotted(m.report().serverVersion()),
                found);
    }

    private void mixed(
            String what, Function<MemberFacts, @Nullable String> version, List<Verdict> found) {
        Map<String, List<String>> by = new TreeMap<>();
        members.stream()
                .filter(MemberFacts::answered)
                .forEach(m -> {
                    String text = version.apply(m);
                    if (text != null) {
                        by.computeIfAbsent(text, _ -> new ArrayList<>()).add(m.name());
                    }
                });
        if (by.size() > 1) {
            found.add(
                    Verdict.warning(
                            "versions",
                            what
                                    + " differ: "
                                    + by.entrySet().stream()
                                            .map(e ->
                                                    e.getKey()
                                                            + " on "
                                                            + String.join(", ", e.getValue()))
                                            .collect(Collectors.joining("; ")),
                            "expected during an upgrade; complete the upgrade"));
        } else if (!by.isEmpty()) {
            found.add(
                    Verdict.ok(
                            "versions",
                            "all "
                                    + what
                                    + " are "
                                    + Objects.requireNonNull(by.keySet().iterator().next())));
        }
    }
}
