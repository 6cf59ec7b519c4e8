package io.tamada.pg.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecoveryCourseTest {
    private static final String FIFTH = "000000010000000000000005";
    private static final String SIXTH = "000000010000000000000006";

    private final RecoveryCourse course = new RecoveryCourse();

    @Test
    void recoveryThatKeepsCrashingRepeatsUntilItGetsFurther() {
        for (int pid = 1; pid <= 4; pid++) {
            assertThat(course.repeats()).isFalse();
            course.sample(pid, null, false);
            course.sample(pid, FIFTH, false);
        }
        assertThat(course.repeats()).isTrue();

        course.sample(4, SIXTH, false);
        assertThat(course.repeats()).isFalse();
    }

    @Test
    void longWorkAtOneSegmentIsNoRepetition() {
        for (int second = 0; second < 600; second++) {
            course.sample(1, FIFTH, false);
        }
        assertThat(course.repeats()).isFalse();
    }
}
