package io.tamada.pg.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotCopyVerificationTest {

    private static final Upstream A = new Upstream.Member(MemberName.of("a"), "postgres://a");
    private static final Upstream B = new Upstream.Member(MemberName.of("b"), "postgres://b");

    private final SlotCopyVerification verified =
            SlotCopyVerification.NONE
                    .onTimeline(Timeline.of(1))
                    .afterLeaderQuery(A, 100, List.of(100))
                    .withVerified("feed");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # first feedback | the leader's slot then | feedback now | the copy needs | covered
                                     | 100                    |              | 100            | false
                    100              | 100                    | 100          | 100            | true
                    90               | 100                    | 90           | 90             | false
                    90               | 100                    | 90           | 100            | false
                    90               | 100                    | 100          | 110            | true
                    110              | 100                    | 110          | 105            | false
                    2147483647       | 2147483647             | -2147483640  | -2147483640    | true
                    """)
    void covers_a_copy_once_the_feedback_has_passed_what_vacuum_may_have_removed(
            @Nullable Integer first,
            int leaders,
            @Nullable Integer now,
            int needed,
            boolean covered) {
        SlotCopyVerification proof =
                SlotCopyVerification.NONE
                        .afterLeaderQuery(A, first, List.of(leaders))
                        .afterLeaderQuery(A, now, List.of(leaders + 50));

        assertThat(proof.covers(now, needed)).isEqualTo(covered);
    }

    @Test
    void verification_restarts_on_another_timeline() {
        assertThat(verified.onTimeline(Timeline.of(1)).onTimeline(null).verified())
                .containsExactly("feed");
        assertThat(verified.onTimeline(Timeline.of(2)).verified()).isEmpty();
    }

    /// Vacuum may have removed everything before 200 while there was no feedback.
    @Test
    void trusts_no_horizon_from_before_a_gap_in_the_feedback() {
        assertThat(
                        List.of(
                                verified.afterCopy(List.of("feed")),
                                verified.afterLeaderQuery(A, null, List.of(120))))
                .noneMatch(proof -> proof.afterLeaderQuery(A, 150, List.of(200)).covers(150, 150));
    }

    @Test
    void verifies_nothing_while_there_is_no_feedback() {
        assertThat(verified.afterLeaderQuery(A, null, List.of(120)).verified()).isEmpty();
    }

    @Test
    void verification_restarts_with_another_leader() {
        assertThat(verified.afterLeaderQuery(A, 100, List.of(200)).verified())
                .containsExactly("feed");
        assertThat(verified.afterLeaderQuery(B, 100, List.of(200)).verified()).isEmpty();
    }
}
