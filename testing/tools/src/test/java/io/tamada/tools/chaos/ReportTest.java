package io.tamada.tools.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ReportTest {

    @Test
    void allowed_losses_are_counted_apart_from_violations() {
        List<Loss> lost =
                List.of(Loss.DISCARDED, Loss.VIOLATION, Loss.ASYNCHRONOUS, Loss.DISCARDED);
        assertThat(Report.losses(lost))
                .containsExactly(
                        "rows lost in violation of a guarantee: 1",
                        "rows lost as the manual allows: 1 in an asynchronous failover, 2 given up by the operator");
    }

    @Test
    void a_run_without_loss_says_so() {
        assertThat(Report.losses(List.of())).allMatch(line -> line.endsWith(": 0"));
    }
}
