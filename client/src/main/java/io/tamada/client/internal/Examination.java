package io.tamada.client.internal;

import io.tamada.client.Verdict;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.FailoverRequest;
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

/// What is wrong with a running cluster, or soon will be. Pure.
///
/// @param cluster its name, for the commands that are advised
/// @param view as the store has it
/// @param members what each member says, in the view's order
/// @param storeTook how long a read of the store takes
/// @param storeServers of a store that the members run themselves; else empty
public record Examination(
        String cluster,
        GroupView view,
        List<MemberFacts> members,
        Duration storeTook,
        List<StoreServers.Server> storeServers) {

    /// A read of the store should leave room for many within a renewal of the lease.
    private static final Duration SLOW_STORE = Duration.ofMillis(250);

    /// Schedules, logs and backups are compared between machines.
    private static final Duration SKEW_MAX = Duration.ofSeconds(1);

    private static final long SLOT_KEEPS_MAX = 1L << 30;

    public List<Verdict> verdicts() {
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
        String took = "a read takes %d ms".formatted(storeTook.toMillis());
        found.add(
                storeTook.compareTo(SLOW_STORE) > 0
                        ? Verdict.warning(
                                "store",
                                took + ": a slow store costs leases",
                                "look at its disks and its network")
                        : Verdict.ok("store", took));
        for (StoreServers.Server server : storeServers) {
            if (!server.heard()) {
                found.add(
                        Verdict.problem(
                                "store",
                                "its server " + server.address() + " is not heard of",
                                "start the member there, or remove it: tamadactl remove-store-server "
                                        + server.address()));
            }
        }
    }

    private void leader(List<Verdict> found) {
        MemberStatus leader = view.leader();
        if (view.leaderName() == null) {
            found.add(Verdict.problem("cluster", "nobody leads", "tamadactl why " + cluster));
        } else if (leader == null) {
            found.add(
                    Verdict.problem(
                            "cluster",
                            view.leaderName() + " leads and does not say where it is",
                            "look at its log"));
        } else {
            found.add(
                    Verdict.ok(
                            "cluster",
                            "%s leads on timeline %s".formatted(leader.name(), leader.timeline())));
        }
        if (view.settings().paused()) {
            found.add(
                    Verdict.warning(
                            "cluster",
                            "it is paused: nobody takes over when the leader fails",
                            "tamadactl resume " + cluster));
        }
    }

    private void synchronous(List<Verdict> found) {
        var mode = view.settings().replication();
        int listed = view.view().sync().value().standbys().size();
        if (!mode.isSynchronous() || listed >= mode.wanted()) {
            return;
        }
        String says = "%d of %d synchronous standbys are there".formatted(listed, mode.wanted());
        String advice = "see to it that replicas stream: tamadactl list " + cluster;
        found.add(
                listed > 0 || !mode.isStrict()
                        ? Verdict.warning("replication", says, advice)
                        : Verdict.problem("replication", says + ": commits wait", advice));
    }

    private void requests(List<Verdict> found) {
        var asked = view.view().failover();
        if (asked == null) {
            return;
        }
        if (asked.value() instanceof FailoverRequest.Switchover s && s.scheduledAt() != null) {
            found.add(Verdict.ok("cluster", "a switchover is due at " + s.scheduledAt().text()));
        } else {
            found.add(
                    Verdict.warning(
                            "cluster",
                            "a switchover or failover was asked for and is not done",
                            "tamadactl why " + cluster));
        }
    }

    // ---- each member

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
                            "it leads without fencing, so a killed or frozen agent can cause split-brain",
                            "run tamada doctor on that member"));
        }
        if (!facts.answered()) {
            found.add(
                    Verdict.problem(
                            facts.name(),
                            "its REST API can't be asked: " + facts.problem(),
                            "see whether its agent runs, and restapi.connect_address"));
        }
        if (view.isLeader(m)) {
            if (!m.isRunning()) {
                found.add(
                        Verdict.problem(
                                facts.name(), "it leads and is '" + m.state() + "'", why(facts)));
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
                            "settings wait for a restart"
                                    + (settings.isEmpty() ? "" : ":")
                                    + settings,
                            "tamadactl restart %s %s --pending".formatted(cluster, facts.name())));
        }
        if (facts.flag("watchdog_failed")) {
            found.add(
                    Verdict.warning(
                            facts.name(),
                            "it may not lead: it has no usable watchdog or storage, or its data has diverged",
                            "see its log, watchdog.device, and who may write to it"));
        }
        if (facts.flag("failsafe_mode_is_active")) {
            found.add(
                    Verdict.problem(
                            facts.name(),
                            "it goes on without the store, by the others' consent",
                            "bring the store back"));
        }
        if (found.size() == before) {
            found.add(Verdict.ok(facts.name(), view.state(m) + ", " + facts.agent()));
        }
    }

    private void replica(MemberFacts facts, List<Verdict> found) {
        MemberStatus m = facts.member();
        MemberStatus leader = view.leader();
        if (!m.isRunning()) {
            found.add(Verdict.problem(facts.name(), "it is '" + m.state() + "'", why(facts)));
        } else if (!"streaming".equals(m.replicationState())
                && members.stream().noneMatch(f -> f.sendsTo(m))) {
            found.add(
                    Verdict.problem(
                            facts.name(),
                            "replication is broken: it runs and does not stream",
                            why(facts)
                                    + "; when nothing else helps: tamadactl reinit %s %s"
                                            .formatted(cluster, facts.name())));
        }
        Timeline theirs = leader == null ? null : leader.timeline();
        if (theirs != null && m.timeline() != null && !theirs.equals(m.timeline())) {
            found.add(
                    Verdict.problem(
                            facts.name(),
                            "it is on timeline %s, the leader on %s"
                                    .formatted(m.timeline(), theirs),
                            "tamadactl reinit %s %s".formatted(cluster, facts.name())));
        }
        long lag = lag(m);
        if (lag > view.settings().maximumLagOnFailover()) {
            found.add(
                    Verdict.warning(
                            facts.name(),
                            "it is %s behind, too far to take over".formatted(Sizes.text(lag)),
                            "see whether its disk and network keep up"));
        }
    }

    private String why(MemberFacts facts) {
        return "tamadactl why %s --member %s".formatted(cluster, facts.name());
    }

    /// How far behind the leader it was when both last said so; 0 when that isn't known.
    private long lag(MemberStatus m) {
        Lsn end = view.view().status().optime();
        return m.position() == null || m.position().isZero()
                ? 0
                : Math.max(0, end.minus(m.position()));
    }

    // ---- all together

    /// Whether a failover would find anybody.
    private void succession(List<Verdict> found) {
        if (view.leaderName() == null) {
            return;
        }
        long heirs =
                members.stream()
                        .filter(f -> !view.isLeader(f.member()) && f.answered())
                        .filter(f -> !f.member().tags().noFailover() && !f.flag("watchdog_failed"))
                        .filter(f -> f.member().isRunning())
                        .filter(f -> lag(f.member()) <= view.settings().maximumLagOnFailover())
                        .count();
        found.add(
                heirs == 0
                        ? Verdict.problem(
                                "cluster",
                                "nobody can take over when the leader fails",
                                "add a replica, or mend those that there are")
                        : Verdict.ok("cluster", heirs + " can take over when the leader fails"));
    }

    /// Slots that nobody reads keep WAL until the disk is full.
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
                                        "it keeps %s of WAL on the leader's disk"
                                                .formatted(Sizes.text(kept)),
                                        "let its reader catch up, or drop it: select"
                                                + " pg_drop_replication_slot('"
                                                + name
                                                + "')"));
                    }
                });
    }

    private void clocks(List<Verdict> found) {
        Map<Duration, String> told = new TreeMap<>();
        members.forEach(m -> {
            if (m.ahead() != null) {
                told.put(m.ahead(), m.name());
            }
        });
        if (told.size() < 2) {
            return;
        }
        List<Duration> ordered = List.copyOf(told.keySet());
        Duration apart = ordered.getLast().minus(ordered.getFirst());
        String says =
                "%s and %s are %.1f s apart"
                        .formatted(
                                told.get(ordered.getFirst()),
                                told.get(ordered.getLast()),
                                apart.toMillis() / 1000.0);
        found.add(
                apart.compareTo(SKEW_MAX) > 0
                        ? Verdict.warning(
                                "clocks",
                                says + ": schedules are kept at different times",
                                "see whether time synchronisation runs on both")
                        : Verdict.ok("clocks", says));
    }

    private void versions(List<Verdict> found) {
        mixed("agents", MemberFacts::agent, found);
        mixed(
                "PostgreSQL",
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
                            "fine during an upgrade: bring it to its end"));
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
