package io.tamada.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class OutcomeTest {

    private static final List<String> SLOW = List.of("a long gap");

    @Test
    void keep_leaves_the_cluster_running_after_a_slow_step() {
        assertThat(Outcome.of(List.of("keep"), List.of(), SLOW))
                .isEqualTo(new Outcome(List.of("NOTE: a long gap; the host may be busy"), 0, true));
    }

    @Test
    void a_slow_step_fails_a_check() {
        assertThat(Outcome.of(List.of("keep", "check"), List.of(), SLOW))
                .isEqualTo(new Outcome(List.of("FAILED: a long gap"), 1, false));
    }

    @Test
    void a_demo_that_has_failed_does_not_promise_to_keep_the_cluster() {
        assertThat(Outcome.of(List.of("keep"), List.of("a lost write"), List.of()))
                .isEqualTo(new Outcome(List.of("FAILED: a lost write"), 1, false));
    }
}
