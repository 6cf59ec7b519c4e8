package io.tamada.node.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.operations.protocol.Rehearsal;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class TrialTest {
    private static final Rehearsal REFUSED = Rehearsal.Result.REFUSED.because("wrong password");
    private static final Rehearsal UNREACHABLE = Rehearsal.Result.UNREACHABLE.because("timed out");

    private final Trial trial = new Trial(Rehearsal.Route.REPLICATION);
    private long second;

    /// Returns the number of attempts in so many seconds.
    private int attempts(int seconds, Rehearsal outcome, String settings, Supplier<Object> state) {
        int count = 0;
        for (int i = 0; i < seconds; i++) {
            long now = TimeUnit.SECONDS.toNanos(++second);
            Trial.Circumstances current =
                    new Trial.Circumstances(settings, List.of(), List.of(state.get()));
            if (trial.isDue(current, now)) {
                trial.record(current, outcome, now);
                count++;
            }
        }
        return count;
    }

    @Test
    void aLoginThatWorksIsRepeatedAfterAChangeAndThenRarely() {
        assertThat(attempts(500, Rehearsal.OK, "first", () -> "up")).isEqualTo(2);
        assertThat(attempts(5, Rehearsal.OK, "first", () -> "restarted")).isEqualTo(1);
    }

    @Test
    void onlyOtherSettingsBringARefusedLoginForward() {
        assertThat(attempts(3600, REFUSED, "first", () -> second)).isEqualTo(3);
        assertThat(trial.published()).isEqualTo(REFUSED);

        assertThat(attempts(1, Rehearsal.OK, "corrected", () -> second)).isEqualTo(1);
        assertThat(trial.published()).isEqualTo(Rehearsal.OK);
    }

    @Test
    void aTimeoutIsPublishedOnlyIfItLasts() {
        attempts(1, Rehearsal.OK, "first", () -> "up");

        attempts(4, UNREACHABLE, "first", () -> "cut off");
        assertThat(trial.published()).isEqualTo(Rehearsal.PENDING);
        attempts(4, UNREACHABLE, "first", () -> "cut off");
        assertThat(trial.published()).isEqualTo(UNREACHABLE);
    }
}
