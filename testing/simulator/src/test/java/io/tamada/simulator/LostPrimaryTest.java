package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A member that never comes back is no reason to wait for it.
@Tag("slow")
class LostPrimaryTest {

    private static final int SEEDS = 5;

    @ParameterizedTest(name = "synchronous_mode {0}, failsafe_mode {1}")
    @CsvSource({
        "false, false", "false, true", "false, quorum",
        "true, false", "true, true", "true, quorum",
        "quorum, false", "quorum, true", "quorum, quorum"
    })
    void another_takes_over(String synchronousMode, String failsafeMode) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Scenario s =
                    new Scenario(
                            seed,
                            Variant.PRODUCTION,
                            Map.of(
                                    "synchronous_mode",
                                    synchronousMode,
                                    "failsafe_mode",
                                    failsafeMode));
            // Else the standbys may be further behind than maximum_lag_on_failover.
            s.awaitSamePosition("a", "b", "c");
            String lost = s.primary();
            s.happens(new Fault.PowerOff(lost));
            s.passTtls(2);
            assertThat(s.isWrittenToSoon()).as("seed %d", seed).isTrue();
            assertThat(s.primary()).isNotEqualTo(lost);
            assertThat(s.broken()).isEmpty();
        }
    }

    /// Everything on the machine dies, and the agent is back before the lease ends: the server that
    /// it starts will accept writes when it has recovered, whatever has become of the agent by
    /// then.
    @Test
    void a_primary_that_recovers_is_guarded_before_it_is_writable() {
        Scenario s = new Scenario(7, Variant.PRODUCTION, Map.of());
        String before = s.primary();
        s.happens(new Fault.SlowPostgres(before, Duration.ofSeconds(Scenario.TTL * 3L)));
        s.happensFor(
                Duration.ofSeconds(3),
                new Fault.KillAgent(before),
                new Fault.CrashPostgres(before));
        s.pass(Duration.ofSeconds(6));
        s.happens(new Fault.FreezeAgent(before));
        s.passTtls(5);
        assertThat(s.primary()).isNotEqualTo(before);
        assertThat(s.broken()).isEmpty();
    }

    /// The lease of its earlier agent lasts, and nobody else leads meanwhile.
    @Test
    void a_primary_goes_on_when_its_new_agent_finds_the_store_silent() {
        Scenario s = new Scenario(7, Variant.PRODUCTION, Map.of());
        String leader = s.primary();
        s.happensFor(Duration.ofSeconds(2), new Fault.KillAgent(leader));
        s.happensFor(Duration.ofSeconds(8), new Fault.SilentStore());
        for (int second = 0; second < 2 * Scenario.TTL; second++) {
            s.pass(Duration.ofSeconds(1));
            assertThat(s.primary()).isEqualTo(leader);
        }
    }

    /// The order to promote outlives the agent that gave it.
    @Test
    void a_server_that_may_still_be_promoted_is_guarded() {
        Scenario s = new Scenario(7, Variant.PRODUCTION, Map.of());
        String lost = s.primary();
        s.members()
                .forEach(name ->
                        s.happens(
                                new Fault.SlowPostgres(
                                        name, Duration.ofSeconds(Scenario.TTL * 4L))));
        s.happens(new Fault.PowerOff(lost));
        String next = s.successorOf(lost);
        s.pass(Duration.ofSeconds(2));
        s.happens(new Fault.CutFromStore(next, Fault.Direction.BOTH));
        s.happensFor(Duration.ofSeconds(2), new Fault.KillAgent(next));
        s.pass(Duration.ofSeconds(10));
        s.happens(new Fault.FreezeAgent(next));
        s.passTtls(10);
        assertThat(s.broken()).isEmpty();
        assertThat(s.primary()).isNotEqualTo(next);
    }
}
