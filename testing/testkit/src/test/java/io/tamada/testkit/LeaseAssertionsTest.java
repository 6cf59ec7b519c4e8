package io.tamada.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.time.Deadline;
import io.tamada.testkit.internal.LeaseAssertions;
import io.tamada.testkit.internal.ManualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

class LeaseAssertionsTest {

    private static final Duration TTL = Duration.ofSeconds(3);

    private final ManualTime time = new ManualTime();
    private final Deadline expiry = Deadline.after(time, TTL);

    private void assertViolation() {
        LeaseAssertions.assertBeforeExpiry(
                expiry,
                () -> {
                    throw new AssertionError("the lease is lost");
                });
    }

    @Test
    void a_lease_that_is_lost_early_fails_the_test() {
        time.advance(TTL.minusMillis(1));
        assertThatThrownBy(this::assertViolation).hasMessage("the lease is lost");
    }

    @Test
    void a_lease_that_expired_during_a_stall_aborts_the_test() {
        time.advance(TTL.plusMillis(1));
        assertThatThrownBy(this::assertViolation).isInstanceOf(TestAbortedException.class);
    }
}
