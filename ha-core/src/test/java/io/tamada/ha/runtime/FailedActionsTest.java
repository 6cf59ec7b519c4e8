package io.tamada.ha.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.Finding;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FailedActionsTest implements TimeSource {

    private static final Map<Rule, Outcome> FAILING =
            Map.of(
                    Rule.SYNC_SLOTS, new Outcome.OfOrder(new OrderResult.Failed("no room")),
                    Rule.SYNC_NAMES, new Outcome.OfOrder(new OrderResult.Failed("overridden")),
                    Rule.CONFIGURE, new Outcome.OfOrder(OrderResult.DONE),
                    Rule.PUBLISH_STATUS,
                            new Outcome.OfWrite(new WriteResult.Refused("permission denied")));

    private long nanos;
    private final FailedActions failures = new FailedActions(this);

    @Override
    public long nanos() {
        return nanos;
    }

    @Override
    public Instant wall() {
        return Instant.EPOCH;
    }

    private List<Finding> cycle(Map<Rule, Outcome> outcomes, @Nullable String memberKeyError) {
        nanos += Duration.ofSeconds(10).toNanos();
        failures.cycleEnded(outcomes, memberKeyError);
        return failures.problems();
    }

    @Test
    void an_action_that_keeps_failing_is_reported_with_its_error() {
        assertThat(cycle(FAILING, "pod not found")).isEmpty();
        assertThat(cycle(FAILING, "pod not found")).isEmpty();
        assertThat(cycle(FAILING, "pod not found"))
                .map(problem -> problem.code().id() + problem.message().replaceFirst(".*:", ":"))
                .containsExactly(
                        "order_failed: overridden",
                        "dcs_write_refused: pod not found",
                        "dcs_write_refused: permission denied",
                        "replication_slots_differ: no room");
    }

    @Test
    void a_cycle_without_the_failure_ends_the_report() {
        cycle(FAILING, null);
        cycle(FAILING, null);
        assertThat(cycle(Map.of(), null)).isEmpty();
        assertThat(cycle(FAILING, null)).isEmpty();
    }
}
