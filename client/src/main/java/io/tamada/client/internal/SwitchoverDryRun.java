package io.tamada.client.internal;

import io.tamada.client.SwitchoverCheck;
import io.tamada.client.Verdict;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.plan.Candidate;
import io.tamada.operations.plan.Consequence;
import io.tamada.operations.plan.internal.Candidates;
import io.tamada.operations.plan.internal.LeaderChangePlan;
import io.tamada.operations.plan.internal.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Presents the plan of a switchover as a list of checks, and estimates the write downtime.
final class SwitchoverDryRun {

    /// The write downtime of a switchover without lag; see docs/benchmarks.md.
    private static final Duration TAMADA_GAP = Duration.ofMillis(350);

    private static final Duration PATRONI_GAP = Duration.ofMillis(2400);

    /// The number of sequential DCS writes while there is no leader.
    private static final int DCS_WRITES = 3;

    /// A typical replication throughput.
    private static final long BYTES_PER_SECOND = 50L << 20;

    private SwitchoverDryRun() {}

    static SwitchoverCheck of(HealthFacts facts, FailoverRequest request, Duration dcsLatency) {
        LeaderChangePlan plan = new LeaderChangePlan(facts, request, false);
        Plan planned = plan.plan();
        if (planned instanceof Plan.Refused refused) {
            return LeaderChange.impossible(refused.message());
        }
        Plan.Ready ready = Refusal.requireReady(planned);
        MemberName successor = plan.successor();
        List<Verdict> found = new ArrayList<>();
        Candidate chosen = successor == null ? null : new Candidates(facts).describe(successor);
        if (chosen != null) {
            found.add(Verdict.ok(chosen.name(), chosen.summary()));
            found.add(Verdict.ok("cluster", String.join(" ", ready.steps())));
        }
        for (Consequence each : ready.consequences()) {
            if (each.code().equals(LeaderChangePlan.OBJECTION)) {
                found.add(Verdict.problem("cluster", each.message(), "tamadactl doctor"));
            } else if (each.severity() != Consequence.Severity.INFO) {
                found.add(Verdict.warning("cluster", each.message(), ""));
            }
        }
        if (chosen == null) {
            return new SwitchoverCheck(found, null, Duration.ZERO);
        }
        long lag = Objects.requireNonNullElse(chosen.lagBytes(), 0L);
        boolean tamada = facts.report(Objects.requireNonNull(facts.view().leaderName())).isTamada();
        Duration gap =
                (tamada ? TAMADA_GAP : PATRONI_GAP)
                        .plus(dcsLatency.multipliedBy(DCS_WRITES))
                        .plusMillis(lag * 1000 / BYTES_PER_SECOND);
        return new SwitchoverCheck(found, chosen.name(), gap);
    }
}
