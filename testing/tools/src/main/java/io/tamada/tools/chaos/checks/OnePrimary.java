package io.tamada.tools.chaos.checks;

import io.tamada.ctl.chaos.ChaosEvidence;
import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.tools.chaos.Check;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.Wait;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// No two servers accept writes at the same time.
@NullMarked
public final class OnePrimary implements Check {

    private long checkedNanos = System.nanoTime();

    @Override
    public boolean needsHealedCluster() {
        return false;
    }

    @Override
    public void after(Round round) {
        List<ChaosWriter> writers = round.arena().clients().direct();
        ChaosEvidence evidence =
                new ChaosEvidence(
                        writers.stream()
                                .map(writer ->
                                        writer.rows().stream()
                                                .filter(row ->
                                                        row.doneNanos() > checkedNanos
                                                                && !round.allowances()
                                                                        .isUnfenced(
                                                                                writer.name(), row))
                                                .toList())
                                .toList());
        checkedNanos = System.nanoTime();
        for (ChaosEvidence.Overlap overlap : evidence.overlaps()) {
            round.chronicle().overlaps().add(overlap);
            if (round.arena().setup().guarded()) {
                round.violated(
                        "%s and %s both accepted writes for %d ms at %s"
                                .formatted(
                                        writers.get(overlap.one()).name(),
                                        writers.get(overlap.other()).name(),
                                        overlap.length().toMillis(),
                                        Wait.timeOfDay(overlap.fromNanos())));
            }
        }
    }
}
