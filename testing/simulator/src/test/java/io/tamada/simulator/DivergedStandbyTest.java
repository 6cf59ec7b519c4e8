package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Tags;
import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A synchronous standby that has diverged, and that nothing repairs, confirms no commit.
@Tag("slow")
class DivergedStandbyTest {
    /// `c` may not lead, and has WAL that `b` lacks. `b` has won, and is being promoted.
    private static Scenario aheadOfTheWinner(Variant variant) {
        ConfigDocument strict =
                ConfigDocument.of(
                        Map.of(
                                "synchronous_mode",
                                true,
                                "synchronous_mode_strict",
                                true,
                                "synchronous_node_count",
                                2));
        Scenario s =
                Scenario.of(
                        variant,
                        new ClusterSetup(
                                List.of("a", "b", "c"),
                                strict,
                                Map.of("c", new Tags(Map.of("nofailover", true))),
                                Scenario.TTL,
                                true,
                                false,
                                false,
                                false));
        s.stopClients();
        s.passTtls(1);
        s.postgres("a").writeUncommitted((1 << 20) - s.data("a").position() % (1 << 20) + 1000);
        s.passTtls(1);
        s.happens(new Fault.StallWal("b"));
        s.pass(Duration.ofMillis(1));
        s.postgres("a").writeUncommitted(500_000);
        s.awaitSamePosition("a", "c");
        s.happens(new Fault.PowerOff("a"), new Fault.HangPromotion("b"));
        s.awaitDecision("b", Rule.PROMOTE);
        s.pass(Duration.ofSeconds(10));
        return s;
    }

    @Test
    void a_standby_that_is_ahead_of_the_winner_does_not_connect_to_it() {
        Scenario s = aheadOfTheWinner(Variant.PRODUCTION);
        assertThat(s.postgres("c").streamsFrom(s.postgres("b"))).isFalse();

        Scenario hasty = aheadOfTheWinner(Mutants.named("connects-before-promotion"));
        assertThat(hasty.postgres("c").streamsFrom(hasty.postgres("b"))).isTrue();
    }

    @Test
    void strict_mode_blocks_through_pauses_and_restarts_until_the_member_is_replaced() {
        ConfigDocument strict =
                ConfigDocument.of(
                        Map.of("synchronous_mode", true, "synchronous_mode_strict", true));
        Scenario s =
                Scenario.of(
                        Variant.PRODUCTION,
                        new ClusterSetup(
                                List.of("a", "b"),
                                strict,
                                Map.of(),
                                Scenario.TTL,
                                true,
                                true,
                                false,
                                false));
        s.awaitSamePosition("a", "b");
        s.postgres("a").writeUncommitted((1 << 20) - s.data("a").position() % (1 << 20) - 1000);
        s.happensFor(Duration.ofSeconds(35), new Fault.PowerOff("a"));
        s.await("the failover", () -> s.postgres("b").isWritable());
        long acknowledged = s.acknowledged();

        for (Fault fault :
                List.of(
                        new Fault.Pause(),
                        new Fault.Restart("a"),
                        new Fault.KillAgent("a"),
                        new Fault.PowerOff("a"),
                        new Fault.CrashPostgres("b"))) {
            s.happensFor(Duration.ofSeconds(15), fault);
            s.passTtls(2);
            assertThat(s.acknowledged()).as("commits after %s", fault).isEqualTo(acknowledged);
            assertThat(s.alarm("a")).contains("the data has diverged");
        }

        s.happens(new Fault.Reinitialize("a"));
        s.await("a commit", () -> s.acknowledged() > acknowledged);
        assertThat(s.broken()).isEmpty();
    }
}
