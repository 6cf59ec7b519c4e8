package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.state.Heartbeat;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RenewalTimingTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final RenewalTiming timing = new RenewalTiming();

    private void see(String renewal, long second, boolean byMemberKey) {
        timing.cycleStarted(byMemberKey);
        timing.record(
                new Heartbeat(
                        MemberName.of("a"),
                        "session",
                        renewal,
                        Duration.ofSeconds(30),
                        second * SECOND,
                        second * SECOND,
                        null));
    }

    @Test
    void the_first_renewal_may_be_old_so_the_next_is_expected_at_once() {
        see("1", 9, true);
        assertThat(timing.mayBeRenewal(10 * SECOND)).isTrue();
    }

    @Test
    void after_a_renewal_that_only_the_timer_revealed_the_next_is_expected_at_once() {
        see("1", 0, true);
        see("2", 10, true);
        see("3", 29, false);
        assertThat(timing.mayBeRenewal(30 * SECOND)).isTrue();
    }

    @Test
    void after_a_renewal_that_was_seen_in_time_other_changes_are_ignored_until_the_next_is_due() {
        see("1", 9, false);
        see("2", 10, true);
        assertThat(timing.mayBeRenewal(11 * SECOND)).isFalse();
        assertThat(timing.mayBeRenewal(18 * SECOND)).isTrue();
    }
}
