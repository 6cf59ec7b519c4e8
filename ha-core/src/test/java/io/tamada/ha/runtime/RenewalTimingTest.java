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
    void theFirstRenewalMayBeOldSoTheNextIsExpectedAtOnce() {
        see("1", 9, true);
        assertThat(timing.mayBeRenewal(10 * SECOND)).isTrue();
    }

    @Test
    void soItIsAfterARenewalThatOnlyTheTimerRevealed() {
        see("1", 0, true);
        see("2", 10, true);
        see("3", 29, false);
        assertThat(timing.mayBeRenewal(30 * SECOND)).isTrue();
    }

    @Test
    void afterARenewalThatWasSeenInTimeOtherChangesAreIgnoredUntilTheNextIsDue() {
        see("1", 9, false);
        see("2", 10, true);
        assertThat(timing.mayBeRenewal(11 * SECOND)).isFalse();
        assertThat(timing.mayBeRenewal(18 * SECOND)).isTrue();
    }
}
