package io.tamada.ha.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReconcilerTest {

    private static final AlarmCode CODE = AlarmCode.warning("port_differs", "A test");
    private static final Duration GRACE = Duration.ofSeconds(30);

    private Duration now = Duration.ZERO;
    private int wanted = 2;
    private int actual = 1;

    private final Reconciler ports =
            new Reconciler(
                    new TimeSource() {
                        @Override
                        public long nanos() {
                            return now.toNanos();
                        }

                        @Override
                        public Instant wall() {
                            return Instant.EPOCH;
                        }
                    },
                    CODE,
                    GRACE,
                    "free the port");

    private boolean reconcile(Reconciler.Correction order) throws InterruptedException {
        return ports.reconcile(
                "port", () -> actual == wanted ? null : "the port is not " + wanted, order);
    }

    @Test
    void a_correction_succeeds_only_when_its_effect_is_observed() throws Exception {
        assertThat(reconcile(() -> null)).isFalse();
        now = GRACE;
        assertThat(ports.problems())
                .containsExactly(CODE.finding("the port is not 2", "free the port"));

        assertThat(
                        reconcile(() -> {
                            actual = wanted;
                            return "the response was lost";
                        }))
                .isTrue();
        assertThat(ports.problems()).isEmpty();
    }

    @Test
    void a_difference_that_lasts_is_reported_with_the_last_error() throws Exception {
        reconcile(() -> "refused");
        now = GRACE.minusSeconds(1);
        reconcile(() -> {
            throw new IOException("address in use");
        });
        assertThat(ports.problems()).isEmpty();

        now = GRACE;
        assertThat(ports.problems())
                .containsExactly(
                        CODE.finding("the port is not 2: address in use", "free the port"));
        ports.retainOnly(Set.of());
        assertThat(ports.problems()).isEmpty();
    }

    @Test
    void the_delay_grows_up_to_a_limit() throws Exception {
        List<Long> attempts = new ArrayList<>();
        for (; now.toSeconds() < 40; now = now.plusMillis(100)) {
            reconcile(() -> {
                attempts.add(now.toMillis());
                return "refused";
            });
        }
        assertThat(attempts)
                .containsExactly(0L, 500L, 1500L, 3500L, 7500L, 15_500L, 25_500L, 35_500L);
    }

    @Test
    void a_new_wanted_value_is_attempted_at_once_and_keeps_the_age() throws Exception {
        reconcile(() -> "refused");
        now = GRACE;
        reconcile(() -> "refused");
        wanted = 3;
        reconcile(() -> "reserved");
        assertThat(ports.problems())
                .containsExactly(CODE.finding("the port is not 3: reserved", "free the port"));
    }

    @Test
    void a_state_that_cannot_be_read_is_not_taken_as_wanted() throws Exception {
        Reconciler.Comparison unreadable =
                () -> {
                    throw new IOException("connection refused");
                };
        assertThat(ports.reconcile("port", unreadable, () -> null)).isFalse();
        now = GRACE;
        assertThat(ports.problems())
                .containsExactly(
                        CODE.finding(
                                "port could not be checked or updated: connection refused",
                                "free the port"));
    }

    @Test
    void an_interrupt_is_not_a_failed_attempt() {
        assertThatThrownBy(() ->
                        reconcile(() -> {
                            throw new InterruptedException();
                        }))
                .isInstanceOf(InterruptedException.class);
        assertThat(ports.isDue("port")).isTrue();
    }
}
