package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberName;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.upgrade.UpgradeCommands;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeRecord.Role;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.fault.UpgradeOperator;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Rollbacks of a major upgrade that meet a pause or a lost host.
@Tag("slow")
class UpgradeTakeoverTest {
    private static final MemberName HELD = MemberName.of("b");
    private final Scenario cluster =
            Scenario.of(
                    Variant.PRODUCTION,
                    Scenario.setup(List.of("a", "b"), Map.of(), Map.of(), true));
    private final UpgradeOperator operator = cluster.upgrades();

    /// Simulated steps fail at random, and the upgrade is then rolled back.
    @BeforeEach
    void upgrade() {
        int attempts = 0;
        do {
            assertThat(++attempts).isLessThan(10);
            assertThat(cluster.primary()).isEqualTo("a");
            operator.start(Map.of(MemberName.of("a"), Role.LEADER, HELD, Role.HOLD));
            cluster.passTtls(3);
        } while (operator.record().phase() != Phase.UPGRADED);
    }

    @Test
    void a_primary_that_a_pause_has_left_without_its_agent_blocks_the_rollback() {
        cluster.happensFor(Duration.ofMinutes(1), new Fault.Pause());
        cluster.pass(Duration.ofSeconds(5));
        cluster.happens(new Fault.StopAgent("a"));
        cluster.passTtls(3);
        assertThat(operator.commands().rollBack(false)).isInstanceOf(UpgradeCommands.Refused.class);
        operator.write(operator.record().revertingTo(HELD, ""));
        cluster.passTtls(5);
        assertThat(cluster.primary()).isEqualTo("a");
        assertThat(cluster.alarm("b")).contains("not fenced");
        assertThat(cluster.broken()).isEmpty();
        // A false confirmation shows that the invariant can fail.
        operator.followAdvice();
        cluster.passTtls(2);
        assertThat(cluster.broken()).contains("UpgradeLosesNothing");
    }

    @ParameterizedTest
    @EnumSource(names = {"UPGRADE_ANNOUNCE", "UPGRADE_PROMOTES", "UPGRADE_RESUMES_FAILOVER"})
    void the_upgraded_data_serves_again_when_the_way_back_is_lost(Rule step) {
        operator.rollBack();
        cluster.awaitDecision("b", step);
        cluster.happens(new Fault.PowerOff("b"));
        cluster.passTtls(3);
        operator.followAdvice();
        cluster.passTtls(3);
        assertThat(cluster.primary()).isEqualTo("a");
        assertThat(cluster.data("a").systemId()).isEqualTo(operator.record().newId());
        assertThat(cluster.recovers()).isTrue();
        assertThat(cluster.broken()).isEmpty();
    }

    @Test
    void a_rollback_stops_a_primary_that_locks_its_agent_out() {
        cluster.happensFor(Duration.ofMinutes(1), new Fault.ExhaustConnections("a"));
        operator.rollBack();
        cluster.passTtls(3);

        assertThat(cluster.primary()).isEqualTo("b");
        assertThat(cluster.broken()).isEmpty();
    }
}
