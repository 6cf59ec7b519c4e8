package io.tamada.pg.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.task.BlockerPlan.Facts;
import io.tamada.pg.task.BlockerPlan.Step;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BlockerPlanTest {

    private static final long MILLIS = 1_000_000;

    @ParameterizedTest
    @CsvSource({
        // identified, the startup process sleeps, milliseconds at the record, step
        "true, true, 0, EndIdentified",
        "true, true, 9000, EndIdentified",
        "false, true, 1000, Wait",
        "false, true, 1200, EndOldest",
        "false, false, 9000, Wait"
    })
    void oldest_transactions_are_terminated_only_after_replay_had_time_to_continue(
            boolean identified, boolean sleeps, long millis, String step) {
        Step next =
                BlockerPlan.at("0/1", null, 0).next(new Facts(identified, sleeps, millis * MILLIS));

        assertThat(next.getClass().getSimpleName()).isEqualTo(step);
    }

    @Test
    void each_round_at_the_same_record_terminates_twice_as_many() {
        BlockerPlan plan = null;
        List<Long> counts = new ArrayList<>();
        for (long now = 0; now <= 8000 * MILLIS; now += 100 * MILLIS) {
            plan = BlockerPlan.at(now < 4000 * MILLIS ? "0/1" : "0/2", plan, now);
            if (plan.next(new Facts(false, true, now)) instanceof Step.EndOldest guess) {
                counts.add(guess.count());
                plan = plan.after(guess, now);
            }
        }

        assertThat(counts).containsExactly(1L, 2L, 4L, 1L, 2L, 4L);
    }
}
