package io.tamada.pg.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecoveryLoopDetectorTest {
    private static final String FIFTH = "000000010000000000000005";
    private static final String SIXTH = "000000010000000000000006";

    private final RecoveryLoopDetector course = new RecoveryLoopDetector();

    @Test
    void recovery_that_keeps_crashing_is_a_loop_until_it_makes_progress() {
        for (int pid = 1; pid <= 4; pid++) {
            assertThat(course.isLooping()).isFalse();
            course.sample(pid, null, false);
            course.sample(pid, FIFTH, false);
        }
        assertThat(course.isLooping()).isTrue();

        course.sample(4, SIXTH, false);
        assertThat(course.isLooping()).isFalse();
    }

    @Test
    void long_work_on_one_segment_is_not_a_loop() {
        for (int second = 0; second < 600; second++) {
            course.sample(1, FIFTH, false);
        }
        assertThat(course.isLooping()).isFalse();
    }
}
