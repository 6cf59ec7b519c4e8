package io.tamada.client.internal;

import io.tamada.client.SwitchoverCheck;
import io.tamada.client.Verdict;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Evaluates each precondition that the leader checks for a switchover.
///
/// @param leader the status of the leader
/// @param others the status of the possible candidates
/// @param candidate the requested candidate; null for the best
/// @param dcsLatency the DCS read latency
record SwitchoverDryRun(
        GroupView view,
        MemberFacts leader,
        List<MemberFacts> others,
        @Nullable MemberName candidate,
        Duration dcsLatency,
        InputNames names) {

    /// The write downtime of a switchover without lag; see docs/benchmarks.md.
    private static final Duration TAMADA_GAP = Duration.ofMillis(350);

    private static final Duration PATRONI_GAP = Duration.ofMillis(2400);

    /// The number of sequential DCS writes while there is no leader.
    private static final int STORE_WRITES = 3;

    /// A typical replication throughput.
    private static final long BYTES_PER_SECOND = 50L << 20;

    SwitchoverCheck result() {
        List<Verdict> found = new ArrayList<>();
        leader(found);
        List<MemberFacts> fit = new ArrayList<>();
        for (MemberFacts each : others) {
            Verdict verdict = successor(each);
            if (verdict.isOk()) {
                fit.add(each);
            }
            found.add(
                    verdict.isOk() || candidate != null
                            ? verdict
                            : Verdict.warning(
                                    verdict.about(),
                                    "not eligible: " + verdict.says(),
                                    verdict.advice()));
        }
        Optional<MemberFacts> best =
                fit.stream()
                        .max(
                                Comparator.comparing(MemberFacts::position)
                                        .thenComparingInt(
                                                f -> f.member().tags().failoverPriority()));
        if (best.isEmpty() && candidate == null) {
            found.add(
                    Verdict.problem(
                            "cluster", "there is no eligible candidate", "tamadactl doctor"));
        }
        return new SwitchoverCheck(
                found,
                best.map(MemberFacts::name).orElse(null),
                best.map(this::gap).orElse(Duration.ZERO));
    }

    private void leader(List<Verdict> found) {
        String name = leader.name();
        int before = found.size();
        if (!leader.answered()) {
            found.add(
                    Verdict.problem(
                            name,
                            "the leader is unreachable: " + leader.problem(),
                            "check that its agent is running"));
        } else if (leader.task() != null) {
            found.add(
                    Verdict.problem(
                            name,
                            "a task is running: " + leader.task(),
                            "wait until the task has finished"));
        }
        if (view.settings().paused() && candidate == null) {
            found.add(
                    Verdict.problem(
                            name,
                            "the cluster is paused",
                            "specify " + names.candidate() + ", or resume the cluster"));
        }
        if (view.view().failover() != null) {
            found.add(
                    Verdict.warning(
                            name,
                            "another request is pending and would be replaced",
                            "tamadactl flush CLUSTER switchover"));
        }
        if (found.size() == before) {
            found.add(Verdict.ok(name, "is the leader and has no running task"));
        }
    }

    /// Checks a candidate, and returns the first reason why it is not eligible.
    private Verdict successor(MemberFacts facts) {
        MemberStatus m = facts.member();
        String name = facts.name();
        long lag = Math.max(0, end().minus(facts.position()));
        long allowed = view.settings().maximumLagOnFailover();
        if (!facts.answered()) {
            return Verdict.problem(name, facts.problem() + "", "check that its agent is running");
        }
        if (m.tags().noFailover()) {
            return Verdict.problem(name, "tagged nofailover", "");
        }
        if (facts.flag("watchdog_failed")) {
            return Verdict.problem(
                    name,
                    "cannot be promoted: the watchdog or the storage is unusable, or its data has diverged",
                    "check its log");
        }
        if (view.settings().replication().isSynchronous()
                && view.view().sync().value().isActive()
                && !view.view().sync().value().lists(m.name())) {
            return Verdict.problem(
                    name, "not a synchronous standby, so it may lack committed transactions", "");
        }
        if (!"streaming".equals(m.replicationState()) && !leader.sendsTo(m)) {
            return Verdict.problem(name, "not streaming", "tamadactl doctor");
        }
        if (leader.member().timeline() != null
                && !leader.member().timeline().equals(m.timeline())) {
            return Verdict.problem(
                    name, "on a different timeline than the leader: " + m.timeline(), "");
        }
        return lag > allowed
                ? Verdict.problem(
                        name,
                        "replication lag is %s, the maximum is %s"
                                .formatted(Sizes.text(lag), Sizes.text(allowed)),
                        "wait until it has caught up")
                : Verdict.ok(
                        name,
                        "streaming; replication lag is %s, the maximum is %s"
                                .formatted(Sizes.text(lag), Sizes.text(allowed)));
    }

    private Lsn end() {
        return leader.position().isZero() ? view.view().status().optime() : leader.position();
    }

    private Duration gap(MemberFacts successor) {
        long lag = Math.max(0, end().minus(successor.position()));
        return (leader.isTamada() ? TAMADA_GAP : PATRONI_GAP)
                .plus(dcsLatency.multipliedBy(STORE_WRITES))
                .plusMillis(lag * 1000 / BYTES_PER_SECOND);
    }
}
