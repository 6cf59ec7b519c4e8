package io.tamada.node.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.operations.protocol.Rehearsal;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class RouteScheduleTest {
    private static final Rehearsal REFUSED = Rehearsal.Result.REFUSED.because("wrong password");
    private static final Rehearsal UNREACHABLE = Rehearsal.Result.UNREACHABLE.because("timed out");

    private final RouteSchedule trial = new RouteSchedule(Rehearsal.Route.REPLICATION);
    private long second;

    /// Returns the number of attempts in so many seconds.
    private int attempts(int seconds, Rehearsal outcome, String settings, Supplier<Object> state) {
        int count = 0;
        for (int i = 0; i < seconds; i++) {
            long now = TimeUnit.SECONDS.toNanos(++second);
            RouteSchedule.Circumstances current =
                    new RouteSchedule.Circumstances(settings, List.of(), List.of(state.get()));
            if (trial.isDue(current, now)) {
                trial.record(current, outcome, now);
                count++;
            }
        }
        return count;
    }

    @Test
    void a_login_that_works_is_repeated_after_a_change_and_then_rarely() {
        assertThat(attempts(500, Rehearsal.OK, "first", () -> "up")).isEqualTo(2);
        assertThat(attempts(5, Rehearsal.OK, "first", () -> "restarted")).isEqualTo(1);
    }

    @Test
    void only_a_success_under_the_same_circumstances_saves_the_next_login() {
        RouteSchedule.Circumstances up =
                new RouteSchedule.Circumstances("first", List.of(), List.of("up"));
        assertThat(trial.hasSucceededIn(up)).isFalse();
        attempts(1, Rehearsal.OK, "first", () -> "up");
        assertThat(trial.hasSucceededIn(up)).isTrue();
        attempts(1, Rehearsal.OK, "first", () -> "restarted");
        assertThat(trial.hasSucceededIn(up)).isFalse();
        attempts(1, UNREACHABLE, "first", () -> "up");
        assertThat(trial.hasSucceededIn(up)).isFalse();
    }

    @Test
    void a_refused_login_is_retried_early_only_after_the_settings_change() {
        assertThat(attempts(3600, REFUSED, "first", () -> second)).isEqualTo(3);
        assertThat(trial.published()).isEqualTo(REFUSED);

        assertThat(attempts(1, Rehearsal.OK, "corrected", () -> second)).isEqualTo(1);
        assertThat(trial.published()).isEqualTo(Rehearsal.OK);
    }

    @Test
    void a_timeout_is_published_only_if_it_lasts() {
        attempts(1, Rehearsal.OK, "first", () -> "up");

        attempts(4, UNREACHABLE, "first", () -> "cut off");
        assertThat(trial.published()).isEqualTo(Rehearsal.PENDING);
        attempts(4, UNREACHABLE, "first", () -> "cut off");
        assertThat(trial.published()).isEqualTo(UNREACHABLE);
    }
}
