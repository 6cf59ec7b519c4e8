package io.tamada.tools.chaos.checks;

import io.tamada.ctl.chaos.ChaosEvidence;
import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.tools.chaos.Arena;
import io.tamada.tools.chaos.Check;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.Wait;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/// No acknowledged commit is lost, beyond what the manual allows for the replication mode.
@NullMarked
public final class NoLoss implements Check {

    /// The most rows that a standby can lack within `maximum_lag_on_failover` (1 MiB). A row takes
    /// more than 64 bytes of WAL.
    private static final int LAG_ROWS = (1 << 20) / 64;

    @Override
    public void after(Round round) {
        Arena arena = round.arena();
        List<ChaosWriter> writers = arena.clients().all();
        ChaosEvidence acknowledged = ChaosEvidence.of(writers);
        Set<Long> stored = arena.rows();
        List<Long> times = new ArrayList<>();
        for (int i = 0; i < writers.size(); i++) {
            for (ChaosWriter.Row row : acknowledged.written().get(i)) {
                if (!stored.contains(row.id())
                        && round.chronicle().lost().add(row.id())
                        && !round.allowances().mayLose(writers.get(i).name(), row)) {
                    times.add(row.doneNanos());
                }
            }
        }
        if (times.isEmpty()) {
            return;
        }
        String loss =
                "%d rows are lost that were acknowledged from %s to %s"
                        .formatted(
                                times.size(),
                                Wait.timeOfDay(Collections.min(times)),
                                Wait.timeOfDay(Collections.max(times)));
        boolean promoted =
                !arena.logs().since(round.begunNanos(), "selected new timeline").isEmpty();
        if (arena.setup().isSynchronous()
                || !promoted
                || (arena.setup().guarded() && times.size() > LAG_ROWS)) {
            round.violated(loss);
        } else {
            round.say(loss);
        }
    }
}
