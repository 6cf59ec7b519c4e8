package io.tamada.ctl.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChaosEvidenceTest {

    private static final long SECOND = 1_000_000_000L;

    /// Acknowledged every tenth of a second, from one second to another.
    private static List<ChaosWriter.Row> rows(long firstId, double from, double until) {
        return LongStream.range(0, Math.round((until - from) * 10))
                .mapToObj(i -> {
                    long at = Math.round((from + i / 10.0) * SECOND);
                    return new ChaosWriter.Row(firstId + i, at, at + SECOND / 100);
                })
                .toList();
    }

    @Test
    void the_gap_is_the_longest_time_without_an_acknowledged_row() {
        ChaosEvidence evidence = new ChaosEvidence(List.of(rows(0, 0, 5), rows(1000, 7, 9)));
        assertThat(evidence.gap(0, 9 * SECOND)).isEqualTo(Duration.ofMillis(2100));
        assertThat(evidence.gap(0, 20 * SECOND)).isEqualTo(Duration.ofMillis(11_090));
    }

    @Test
    void two_primaries_overlap_but_a_switchover_does_not() {
        assertThat(new ChaosEvidence(List.of(rows(0, 0, 5), rows(1000, 5, 9))).overlap())
                .isEqualTo(Duration.ZERO);
        Duration overlap = new ChaosEvidence(List.of(rows(0, 0, 5), rows(1000, 3, 9))).overlap();
        assertThat(overlap).isBetween(Duration.ofMillis(1500), Duration.ofSeconds(2));
        assertThat(new ChaosEvidence(List.of(rows(1000, 3, 9), rows(0, 0, 5))).overlap())
                .isEqualTo(overlap);
    }

    @Test
    void acknowledged_rows_that_are_missing_are_lost() {
        ChaosEvidence evidence = new ChaosEvidence(List.of(rows(0, 0, 0.3), rows(1000, 1, 1.2)));
        assertThat(evidence.lost(Set.of(0L, 1L, 1000L, 1001L)))
                .extracting(ChaosWriter.Row::id)
                .containsExactly(2L);
    }

    @Test
    void one_commit_on_a_second_server_is_a_split_brain() {
        assertThat(new ChaosEvidence(List.of(rows(0, 0, 5), rows(1000, 3, 3.1))).overlap())
                .isPositive();
    }
}
