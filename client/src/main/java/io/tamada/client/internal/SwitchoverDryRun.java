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

/// A switchover in thought: each condition that the leader will look at, and how it stands now.
/// Pure.
///
/// @param leader what the leader says
/// @param others what the possible successors say
/// @param candidate the one that was asked for; null for the best
/// @param storeTakes how long a read of the store takes
record SwitchoverDryRun(
        GroupView view,
        MemberFacts leader,
        List<MemberFacts> others,
        @Nullable MemberName candidate,
        Duration storeTakes) {

    /// What a switchover takes when nothing has to be waited for, as docs/benchmarks.md has it.
    private static final Duration TAMADA_TAKES = Duration.ofMillis(350);

    private static final Duration PATRONI_TAKES = Duration.ofMillis(2400);

    /// Writes to the store one after the other, while nobody leads.
    private static final int STORE_WRITES = 3;

    /// What standbys usually receive in a second.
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
                                    "it is passed over: " + verdict.says(),
                                    verdict.advice()));
        }
        Optional<MemberFacts> best =
                fit.stream()
                        .max(
                                Comparator.comparing(MemberFacts::position)
                                        .thenComparingInt(
                                                f -> f.member().tags().failoverPriority()));
        if (best.isEmpty() && candidate == null) {
            found.add(Verdict.problem("cluster", "nobody is fit to take over", "tamadactl doctor"));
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
                            "the leader can't be asked: " + leader.problem(),
                            "see whether its agent runs"));
        } else if (leader.task() != null) {
            found.add(
                    Verdict.problem(
                            name, "it is busy: " + leader.task(), "wait until that is done"));
        }
        if (view.settings().paused() && candidate == null) {
            found.add(
                    Verdict.problem(
                            name, "the cluster is paused", "name a --candidate, or resume"));
        }
        if (view.view().failover() != null) {
            found.add(
                    Verdict.warning(
                            name,
                            "another request is pending and would be replaced",
                            "tamadactl flush CLUSTER switchover"));
        }
        if (found.size() == before) {
            found.add(Verdict.ok(name, "it leads, and is at no other work"));
        }
    }

    /// Whether this one may take over: the first reason why not.
    private Verdict successor(MemberFacts facts) {
        MemberStatus m = facts.member();
        String name = facts.name();
        long lag = Math.max(0, end().minus(facts.position()));
        long allowed = view.settings().maximumLagOnFailover();
        if (!facts.answered()) {
            return Verdict.problem(name, facts.problem() + "", "see whether its agent runs");
        }
        if (m.tags().noFailover()) {
            return Verdict.problem(name, "it is tagged nofailover", "");
        }
        if (facts.flag("watchdog_failed")) {
            return Verdict.problem(
                    name,
                    "it can't lead: no usable watchdog or storage, or its data has diverged",
                    "see what its log says");
        }
        if (view.settings().replication().isSynchronous()
                && view.view().sync().value().isActive()
                && !view.view().sync().value().lists(m.name())) {
            return Verdict.problem(name, "no commit waits for it: it may lack some", "");
        }
        if (!"streaming".equals(m.replicationState()) && !leader.sendsTo(m)) {
            return Verdict.problem(name, "it does not stream", "tamadactl doctor");
        }
        if (leader.member().timeline() != null
                && !leader.member().timeline().equals(m.timeline())) {
            return Verdict.problem(name, "it is on timeline " + m.timeline(), "");
        }
        return lag > allowed
                ? Verdict.problem(
                        name,
                        "it is %s behind, allowed are %s"
                                .formatted(Sizes.text(lag), Sizes.text(allowed)),
                        "wait until it has caught up")
                : Verdict.ok(
                        name,
                        "it streams, %s behind, allowed are %s"
                                .formatted(Sizes.text(lag), Sizes.text(allowed)));
    }

    private Lsn end() {
        return leader.position().isZero() ? view.view().status().optime() : leader.position();
    }

    private Duration gap(MemberFacts successor) {
        long lag = Math.max(0, end().minus(successor.position()));
        return (leader.isTamada() ? TAMADA_TAKES : PATRONI_TAKES)
                .plus(storeTakes.multipliedBy(STORE_WRITES))
                .plusMillis(lag * 1000 / BYTES_PER_SECOND);
    }
}
