package io.tamada.client.internal;

import io.tamada.client.Verdict;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The checks of `tamadactl doctor`: current problems and risks of a running cluster.
///
/// @param cluster the cluster name, for the suggested commands
/// @param view the state in the DCS
/// @param members the status that each member reports, in the order of the view
/// @param dcsLatency the DCS read latency
/// @param storeServers the servers of an embedded DCS; otherwise empty
public record HealthCheck(
        String cluster,
        GroupView view,
        List<MemberFacts> members,
        Duration dcsLatency,
        List<StoreServers.Server> storeServers) {

    /// Many reads must fit into one lease renewal interval.
    private static final Duration SLOW_STORE = Duration.ofMillis(250);

    /// Schedules, logs and backups compare the timestamps of different hosts.
    private static final Duration SKEW_MAX = Duration.ofSeconds(1);

    private static final long SLOT_KEEPS_MAX = 1L << 30;

    /// Reads the DCS, queries all members and checks each group.
    ///
    /// @throws InvalidRequest if the cluster does not exist
    public static List<Verdict> run(ClusterAccess access) {
        ClusterDcs dcs = access.dcs();
        Duration latency = dcs.readLatency();
        List<Verdict> found = new ArrayList<>();
        for (GroupView view : dcs.readAll()) {
            if (view.members().isEmpty()
                    && view.view().initialization() instanceof Initialization.Absent) {
                throw new InvalidRequest(
                        "Cluster '%s' does not exist in the DCS; check the cluster name and the namespace"
                                .formatted(dcs.name()));
            }
            found.addAll(
                    new HealthCheck(
                                    dcs.name(),
                                    view,
                                    access.facts(view.members()),
                                    latency,
                                    dcs.ownStoreServers())
                            .verdicts());
        }
        return found;
    }

    private List<Verdict> verdicts() {
        List<Verdict> found = new ArrayList<>();
        store(found);
        leader(found);
        synchronous(found);
        requests(found);
        members.forEach(m -> member(m, found));
        succession(found);
        slots(found);
        clocks(found);
        versions(found);
        view.settings().problems().forEach(p -> found.add(configuration(p)));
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
        for (StoreServers.Server server : storeServers) {
            if (!server.heard()) {
                found.add(
                        Verdict.problem(
                                "store",
                                "DCS server " + server.address() + " is unreachable",
                                "start that member, or remove it: tamadactl remove-store-server "
                                        + server.address()));
            }
        }
    }

    private void leader(List<Verdict> found) {
        MemberStatus leader = view.leader();
        if (view.leaderName() == null) {
            found.add(Verdict.problem("cluster", "there is no leader", "tamadactl why " + cluster));
        } else if (leader == null) {
            found.add(
                    Verdict.problem(
                            "cluster",
                            view.leaderName() + " holds the leader key but has no member key",
                            "check its log"));
        } else {
            found.add(
                    Verdict.ok(
                            "cluster",
                            "%s is the leader on timeline %s"
                                    .formatted(leader.name(), leader.timeline())));
        }
        if (view.settings().paused()) {
            found.add(
                    Verdict.warning(
                            "cluster",
                            "paused; automatic failover is disabled",
                            "tamadactl resume " + cluster));
        }
    }

    private void synchronous(List<Verdict> found) {
        var mode = view.settings().replication();
        int listed = view.view().sync().value().standbys().size();
        if (!mode.isSynchronous() || listed >= mode.wanted()) {
            return;
        }
        String says =
                "%d of %d synchronous standbys are available".formatted(listed, mode.wanted());
        String advice = "check that the replicas are streaming: tamadactl list " + cluster;
        found.add(
                listed > 0 || !mode.isStrict()
                        ? Verdict.warning("replication", says, advice)
                        : Verdict.problem("replication", says + "; commits are blocked", advice));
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
        if (m.alarm() != null) {
            found.add(Verdict.problem(facts.name(), m.alarm(), ""));
        }
        if (facts.isUnfenced()) {
            found.add(
                    Verdict.warning(
                            facts.name(),
                            "the leader runs without fencing, so a killed or frozen agent can cause split-brain",
                            "run tamada doctor on that member"));
        }
        if (!facts.answered()) {
            found.add(
                    Verdict.problem(
                            facts.name(),
                            "the REST API is unreachable: " + facts.problem(),
                            "check that its agent is running, and check restapi.connect_address"));
        }
        if (view.isLeader(m)) {
            if (!m.isRunning()) {
                found.add(
                        Verdict.problem(
                                facts.name(),
                                "the leader is in state '" + m.state() + "'",
                                why(facts)));
            }
        } else {
            replica(facts, found);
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
        if (facts.flag("watchdog_failed")) {
            found.add(
                    Verdict.warning(
                            facts.name(),
                            "cannot be promoted: the watchdog or the storage is unusable, or its data has diverged",
                            "check its log, watchdog.device and the permissions of the device"));
        }
        if (facts.flag("failsafe_mode_is_active")) {
            found.add(
                    Verdict.problem(
                            facts.name(),
                            "failsafe mode is active because the DCS is unreachable",
                            "restore access to the DCS"));
        }
        if (found.size() == before) {
            found.add(Verdict.ok(facts.name(), view.state(m) + ", " + facts.agent()));
        }
    }

    private void replica(MemberFacts facts, List<Verdict> found) {
        MemberStatus m = facts.member();
        MemberStatus leader = view.leader();
        if (!m.isRunning()) {
            found.add(Verdict.problem(facts.name(), "state is '" + m.state() + "'", why(facts)));
        } else if (!"streaming".equals(m.replicationState())
                && members.stream().noneMatch(f -> f.sendsTo(m))) {
            found.add(
                    Verdict.problem(
                            facts.name(),
                            "replication is broken: running but not streaming",
                            why(facts)
                                    + "; as a last resort: tamadactl reinit %s %s"
                                            .formatted(cluster, facts.name())));
        }
        Timeline theirs = leader == null ? null : leader.timeline();
        if (theirs != null && m.timeline() != null && !theirs.equals(m.timeline())) {
            found.add(
                    Verdict.problem(
                            facts.name(),
                            "on timeline %s, but the leader is on timeline %s"
                                    .formatted(m.timeline(), theirs),
                            "tamadactl reinit %s %s".formatted(cluster, facts.name())));
        }
        long lag = lag(m);
        if (lag > view.settings().maximumLagOnFailover()) {
            found.add(
                    Verdict.warning(
                            facts.name(),
                            "replication lag of %s exceeds maximum_lag_on_failover"
                                    .formatted(Sizes.text(lag)),
                            "check its disk and network throughput"));
        }
    }

    private String why(MemberFacts facts) {
        return "tamadactl why %s --member %s".formatted(cluster, facts.name());
    }

    /// The lag according to the last published positions; 0 if unknown.
    private long lag(MemberStatus m) {
        Lsn end = view.view().status().optime();
        return m.position() == null || m.position().isZero()
                ? 0
                : Math.max(0, end.minus(m.position()));
    }

    // ---- Cluster checks

    /// Checks that there is a failover candidate.
    private void succession(List<Verdict> found) {
        if (view.leaderName() == null) {
            return;
        }
        long candidates =
                members.stream()
                        .filter(f -> !view.isLeader(f.member()) && f.answered())
                        .filter(f -> !f.member().tags().noFailover() && !f.flag("watchdog_failed"))
                        .filter(f -> f.member().isRunning())
                        .filter(f -> lag(f.member()) <= view.settings().maximumLagOnFailover())
                        .count();
        found.add(
                candidates == 0
                        ? Verdict.problem(
                                "cluster",
                                "no member can take over when the leader fails",
                                "add a replica, or repair the existing ones")
                        : Verdict.ok(
                                "cluster", candidates + " can take over when the leader fails"));
    }

    /// Inactive slots retain WAL until the disk is full.
    private void slots(List<Verdict> found) {
        Lsn end = view.view().status().optime();
        view.view()
                .status()
                .slots()
                .forEach((name, at) -> {
                    long kept = end.minus(at);
                    if (kept > SLOT_KEEPS_MAX) {
                        found.add(
                                Verdict.warning(
                                        "slot " + name,
                                        "retains %s of WAL on the leader"
                                                .formatted(Sizes.text(kept)),
                                        "let its consumer catch up, or drop it: select pg_drop_replication_slot('"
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
                apart.compareTo(SKEW_MAX) > 0
                        ? Verdict.warning(
                                "clocks",
                                says + "; scheduled operations will run at different times",
                                "check time synchronization on both hosts")
                        : Verdict.ok("clocks", says));
    }

    private void versions(List<Verdict> found) {
        mixed("agents", MemberFacts::agent, found);
        mixed(
                "PostgreSQL versions",
                m -> m.postgres() == 0 ? null : MemberFacts.dotted(m.postgres()),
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
