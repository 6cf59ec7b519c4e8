package io.tamada.tools.chaos.checks;

import io.tamada.ctl.chaos.ChaosEvidence;
import io.tamada.harness.Timings;
import io.tamada.tools.chaos.Arena;
import io.tamada.tools.chaos.Check;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.Wait;
import io.tamada.tools.chaos.cluster.Machine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;

/// No member calls the cluster healthy while commits fail. [FailoverDrill] tests the other claim.
@NullMarked
public final class TrueVerdict implements Check {

    /// Members answer from their last HA cycle, whose probe may run into its timeout.
    private static final Duration NOTICED = Duration.ofSeconds(Timings.FAST.ttl() + 1);

    /// Clients need this long to give up a dead connection when the cluster serves again.
    private static final Duration RECONNECTED = Duration.ofSeconds(5);

    private record Healthy(Machine by, long askedNanos, long answeredNanos) {}

    private final List<Healthy> verdicts = new CopyOnWriteArrayList<>();

    public TrueVerdict(Arena arena) {
        for (Machine machine : arena.machines()) {
            arena.watch(
                    Duration.ofSeconds(2),
                    () -> {
                        long asked = System.nanoTime();
                        if (machine.member()
                                .rest()
                                .json("/verdict")
                                .at("state")
                                .text()
                                .equals("healthy")) {
                            verdicts.add(new Healthy(machine, asked, System.nanoTime()));
                        }
                    });
        }
    }

    @Override
    public boolean needsHealedCluster() {
        return false;
    }

    @Override
    public void after(Round round) {
        List<Healthy> due =
                verdicts.stream()
                        .filter(each -> Wait.since(each.answeredNanos()).compareTo(RECONNECTED) > 0)
                        .toList();
        verdicts.removeAll(due);
        ChaosEvidence evidence = ChaosEvidence.of(round.arena().clients().all());
        for (Healthy verdict : due) {
            long from = verdict.askedNanos() - NOTICED.toNanos();
            long until = verdict.answeredNanos() + RECONNECTED.toNanos();
            if (evidence.gap(from, until).toNanos() == until - from) {
                round.violated(
                        "%s called the cluster healthy at %s, while no commit succeeded"
                                .formatted(verdict.by(), Wait.timeOfDay(verdict.askedNanos())));
                return;
            }
        }
    }
}
