package io.tamada.pg.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.archive.RestoreTimeout.Need;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RestoreTimeoutTest {

    private static final String HISTORY = "00000002.history";
    private static final long STEP_MILLIS = 100;
    private static final long SILENT = 600_000;

    private final RestoreTimeout limit = new RestoreTimeout();
    private long nowMillis;
    private long process;

    private static String segment(int number) {
        return "%08X%016X".formatted(1, number);
    }

    /// Returns how long the standby waits for a request that the archive answers after `millis`.
    private long waits(String file, Need need, long millis) {
        var request = new ArchivePlan.Request(++process, file, false, false);
        long waited = 0;
        while (waited < millis
                && limit.next(request, need, Duration.ofMillis(nowMillis).toNanos())
                        instanceof ArchivePlan.Step.Wait) {
            waited += STEP_MILLIS;
            nowMillis += STEP_MILLIS;
        }
        return waited;
    }

    private void endTurn() {
        nowMillis += RestoreTimeout.BYPASS_PERIOD.toMillis();
    }

    @Test
    void a_request_that_finishes_in_time_is_never_cancelled() {
        for (int round = 0; round < 100; round++) {
            assertThat(waits(HISTORY, Need.HAS_UPSTREAM, 1900)).isEqualTo(1900);
            assertThat(waits(segment(round), Need.HAS_UPSTREAM, 1900)).isEqualTo(1900);
        }
    }

    @Test
    void an_unresponsive_archive_delays_streaming_only_once() {
        assertThat(waits(HISTORY, Need.HAS_UPSTREAM, SILENT)).isEqualTo(2000);
        for (int number = 0; number < 100; number++) {
            nowMillis += 1000;
            assertThat(waits(segment(number), Need.HAS_UPSTREAM, SILENT)).isZero();
        }
    }

    @Test
    void a_slow_archive_gets_more_time_until_the_standby_streams() {
        assertThat(waits(segment(1), Need.HAS_UPSTREAM, 7000)).isEqualTo(2000);
        endTurn();
        assertThat(waits(segment(1), Need.HAS_UPSTREAM, 7000)).isEqualTo(4000);
        endTurn();
        assertThat(waits(segment(1), Need.HAS_UPSTREAM, 7000)).isEqualTo(7000);
        assertThat(waits(segment(2), Need.HAS_UPSTREAM, 7000)).isEqualTo(7000);

        limit.reset();
        assertThat(waits(segment(3), Need.HAS_UPSTREAM, 7000)).isEqualTo(2000);
    }

    @Test
    void a_standby_that_has_missed_a_history_file_gets_no_segment_before_it_asks_again() {
        assertThat(waits(HISTORY, Need.HAS_OWN_WAL, 15_000)).isEqualTo(10_000);
        assertThat(waits(segment(1), Need.HAS_OWN_WAL, 15_000)).isZero();
        endTurn();
        assertThat(waits(segment(2), Need.HAS_NOTHING, 15_000)).isZero();

        assertThat(waits(HISTORY, Need.HAS_NOTHING, 15_000)).isEqualTo(15_000);
        assertThat(waits(segment(2), Need.HAS_NOTHING, 15_000)).isEqualTo(15_000);
    }

    @Test
    void a_standby_that_never_asks_for_a_history_file_again_gets_segments_in_the_end() {
        assertThat(waits(HISTORY, Need.HAS_UPSTREAM, 3000)).isEqualTo(2000);
        endTurn();
        nowMillis += RestoreTimeout.HISTORY_REQUEST_WAIT.toMillis();

        assertThat(waits(segment(1), Need.HAS_UPSTREAM, 3000)).isEqualTo(3000);
    }

    @Test
    void a_required_request_is_not_cancelled_even_in_the_bypass_period() {
        assertThat(waits(segment(1), Need.HAS_UPSTREAM, SILENT)).isEqualTo(2000);

        assertThat(waits(segment(2), Need.NEEDS_ANSWER, SILENT)).isEqualTo(SILENT);
    }

    @Test
    void the_wait_for_copies_of_own_segments_is_bounded_but_a_damaged_one_is_fetched() {
        long total = 0;
        for (int number = 1; number <= 100; number++) {
            total += waits(segment(number), Need.HAS_FILE, 800);
        }

        assertThat(total).isBetween(2000L, 3000L);
        assertThat(waits(segment(100), Need.HAS_FILE, 800)).isEqualTo(800);
        assertThat(waits(segment(101), Need.HAS_UPSTREAM, 800)).isEqualTo(800);
    }
}
