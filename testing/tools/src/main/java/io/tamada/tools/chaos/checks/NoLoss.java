package io.tamada.tools.chaos.checks;

import io.tamada.ctl.chaos.ChaosEvidence;
import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.tools.chaos.Arena;
import io.tamada.tools.chaos.Check;
import io.tamada.tools.chaos.Loss;
import io.tamada.tools.chaos.Round;
import io.tamada.tools.chaos.Wait;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
        Map<Long, Loss> lost = round.chronicle().lost();
        List<ChaosWriter.Row> unexcused = new ArrayList<>();
        for (int i = 0; i < writers.size(); i++) {
            for (ChaosWriter.Row row : acknowledged.written().get(i)) {
                if (!stored.contains(row.id()) && !lost.containsKey(row.id())) {
                    round.allowances()
                            .excuse(writers.get(i).name(), row)
                            .ifPresentOrElse(
                                    excuse -> lost.put(row.id(), excuse), () -> unexcused.add(row));
                }
            }
        }
        if (unexcused.isEmpty()) {
            return;
        }
        List<Long> times = unexcused.stream().map(ChaosWriter.Row::doneNanos).toList();
        String text =
                "%d rows are lost that were acknowledged from %s to %s"
                        .formatted(
                                times.size(),
                                Wait.timeOfDay(Collections.min(times)),
                                Wait.timeOfDay(Collections.max(times)));
        boolean promoted =
                !arena.logs().since(round.begunNanos(), "selected new timeline").isEmpty();
        boolean violation =
                arena.setup().isSynchronous()
                        || !promoted
                        || (arena.setup().guarded() && times.size() > LAG_ROWS);
        unexcused.forEach(
                row -> lost.put(row.id(), violation ? Loss.VIOLATION : Loss.ASYNCHRONOUS));
        if (violation) {
            round.violated(text);
        } else {
            round.say(text);
        }
    }
}
