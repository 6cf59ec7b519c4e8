package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The only standby of a synchronous cluster stops streaming during an immediate checkpoint.
class WaitingCommitsTest {

    private static Scenario of(Variant variant, boolean strict) {
        Map<String, Object> settings =
                Map.of("synchronous_mode", true, "synchronous_mode_strict", strict);
        Scenario s =
                Scenario.of(variant, Scenario.setup(List.of("a", "b"), settings, Map.of(), true));
        s.useSlowCheckpointer();
        s.happens(new Fault.StopStreaming("b"));
        s.pass(Duration.ofSeconds(55));
        return s;
    }

    @Test
    void commits_go_on_before_the_checkpoint_ends() {
        Scenario s = of(Variant.PRODUCTION, false);

        assertThat(s.isWrittenTo()).isTrue();
        assertThat(s.broken()).isEmpty();
        assertThat(of(Mutants.named("checkpoint-holds-commits"), false).broken())
                .containsExactly("CommitsAreReleased");
    }

    @Test
    void commits_keep_waiting_in_strict_mode() {
        assertThat(afterFailover(Variant.PRODUCTION)).isEmpty();
        assertThat(afterFailover(Mutants.named("required-waits-are-cancelled")))
                .contains("NoConfirmedCommitLost");
    }

    private static List<String> afterFailover(Variant variant) {
        Scenario s = of(variant, true);
        s.happens(new Fault.PowerOff("a"));
        s.await("the promotion", () -> s.postgres("b").isWritable());
        return s.broken();
    }
}
