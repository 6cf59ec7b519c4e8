package io.tamada.client.internal;

import io.tamada.client.InputNames;
import io.tamada.client.SwitchoverCheck;
import io.tamada.client.Verdict;
import io.tamada.dcs.health.MemberReport;
import io.tamada.dcs.health.internal.HealthFacts;
import io.tamada.ha.health.Objection;
import io.tamada.ha.health.internal.Eligibility;
import io.tamada.ha.limits.Sizes;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.policy.questions.election.Ballot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
        Eligibility rules = rules();
        Map<MemberName, MemberFacts> byName = new HashMap<>();
        others.forEach(each -> byName.put(each.member().name(), each));
        Ballot ballot =
                Ballot.succession(
                        rules,
                        byName.keySet(),
                        name -> Objects.requireNonNull(byName.get(name)).report().answer(),
                        Set.of());
        for (MemberFacts each : others) {
            Verdict verdict = successor(each, ballot.objections(each.member().name()), rules);
            found.add(
                    verdict.isOk() || candidate != null
                            ? verdict
                            : Verdict.warning(
                                    verdict.about(),
                                    "not eligible: " + verdict.says(),
                                    verdict.advice()));
        }
        poolers(found);
        Optional<MemberFacts> best = ballot.candidates().stream().findFirst().map(byName::get);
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
                            "the leader is unreachable: " + leader.report().problem(),
                            "check that its agent is running"));
        } else if (leader.report().task() != null) {
            found.add(
                    Verdict.problem(
                            name,
                            "a task is running: " + leader.report().task(),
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
                            "tamadactl flush switchover"));
        }
        if (found.size() == before) {
            found.add(Verdict.ok(name, "is the leader and has no running task"));
        }
    }

    /// The rules as the leader applies them: against its own position and history.
    private Eligibility rules() {
        Map<MemberName, MemberReport> reports = new HashMap<>();
        reports.put(leader.member().name(), leader.report());
        others.forEach(each -> reports.put(each.member().name(), each.report()));
        Timeline timeline = leader.member().timeline();
        return new HealthFacts("", view.view(), view.settings(), true, reports)
                .eligibility()
                .toReplace(
                        end(),
                        view.settings().maximumLagOnFailover(),
                        timeline == null ? 0 : timeline.value(),
                        leader.member().lineage());
    }

    /// Describes a candidate, or the first reason why it is not eligible.
    private Verdict successor(MemberFacts facts, List<Objection> objections, Eligibility rules) {
        if (objections.isEmpty()) {
            long lag = Math.max(0, end().minus(facts.report().position()));
            return Verdict.ok(
                    facts.name(),
                    "streaming; replication lag is %s, the maximum is %s"
                            .formatted(Sizes.text(lag), Sizes.text(rules.lagMax())));
        }
        Objection first = objections.getFirst();
        String advice =
                switch (first.reason()) {
                    case NOFAILOVER, NOT_SYNCHRONOUS -> "";
                    case LAG -> "wait until it has caught up";
                    default -> "tamadactl doctor";
                };
        return Verdict.problem(facts.name(), first.sentence(), advice);
    }

    /// A switchover goes ahead without a PgBouncer that it cannot pause or redirect.
    private void poolers(List<Verdict> found) {
        for (MemberStatus member : view.members()) {
            member.alarms().stream()
                    .filter(alarm -> alarm.code().startsWith("pooler_"))
                    .forEach(alarm ->
                            found.add(
                                    Verdict.warning(
                                            member.name().value(),
                                            alarm.message()
                                                    + "; clients of that PgBouncer may see errors",
                                            alarm.remedy())));
        }
    }

    private Lsn end() {
        return leader.report().position().isZero()
                ? view.view().status().optime()
                : leader.report().position();
    }

    private Duration gap(MemberFacts successor) {
        long lag = Math.max(0, end().minus(successor.report().position()));
        return (leader.report().isTamada() ? TAMADA_GAP : PATRONI_GAP)
                .plus(dcsLatency.multipliedBy(STORE_WRITES))
                .plusMillis(lag * 1000 / BYTES_PER_SECOND);
    }
}
