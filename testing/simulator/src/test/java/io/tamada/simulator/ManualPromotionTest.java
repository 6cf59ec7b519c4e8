package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.port.PostgresControl;
import io.tamada.ha.port.internal.ForwardingPostgresControl;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.world.Branch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `a` leads, and someone runs `pg_ctl promote` on `b`. The settings allow every automatic
/// deletion.
@Tag("slow")
class ManualPromotionTest {

    /// As with data that an earlier release has left.
    private static final Variant WITHOUT_RECORD =
            new Variant() {
                @Override
                public String name() {
                    return "without-record";
                }

                @Override
                public String sentence() {
                    return "the origin of a timeline is not stored";
                }

                @Override
                public PostgresControl postgres(PostgresControl server) {
                    return new ForwardingPostgresControl(server) {
                        @Override
                        public void storeTimelineOrigin(TimelineOrigin origin) {}
                    };
                }
            };

    private static Scenario cluster(Variant variant, String mode, String... members) {
        return Scenario.of(
                variant,
                Scenario.setup(
                        List.of(members),
                        Map.of("synchronous_mode", mode, "maximum_lag_on_failover", "1GB"),
                        Map.of(),
                        true));
    }

    private static Branch promoteB(Scenario s) {
        s.happens(new Fault.PromoteByHand("b"));
        s.passTtls(2);
        assertThat(s.data("b").branch().timeline()).isEqualTo(2);
        return s.data("b").branch();
    }

    private static void restartAll(Scenario s, boolean clean) {
        for (String member : s.members()) {
            s.happensFor(
                    Duration.ofSeconds(2L * Scenario.TTL),
                    clean ? new Fault.StopAgent(member) : new Fault.PowerOff(member));
        }
        s.passTtls(2);
        s.heal();
        s.passTtls(4);
    }

    @ParameterizedTest
    @CsvSource({
        "off,true,true",
        "on,true,true",
        "quorum,true,true",
        "off,false,false",
        "on,false,false",
        "on,true,false",
        "quorum,false,true"
    })
    void the_leaders_branch_continues_after_a_restart_and_the_other_is_kept(
            String mode, boolean clean, boolean agentRuns) {
        Scenario s = cluster(Variant.PRODUCTION, mode, "a", "b");
        if (!agentRuns) {
            s.happens(new Fault.KillAgent("b"));
        }
        Branch side = promoteB(s);
        for (int restarts = 0; restarts < 2; restarts++) {
            restartAll(s, clean);
            assertThat(s.primary()).isEqualTo("a");
            assertThat(s.data("b").branch().lineage()).contains(side);
            assertThat(s.alarm("b"))
                    .contains("promoted without the leader lease", "tamadactl reinit");
        }
        assertThat(s.recovers()).isTrue();
        assertThat(s.broken()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "on", "quorum"})
    void it_does_not_block_a_failover(String mode) {
        Scenario s = cluster(Variant.PRODUCTION, mode, "a", "b", "c");
        promoteB(s);
        s.happens(new Fault.PowerOff("a"));
        s.happensFor(Duration.ofSeconds(5), new Fault.KillAgent("b"));
        s.passTtls(3);
        assertThat(s.primary()).isEqualTo("c");
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void without_a_leader_it_is_fenced_until_an_operator_chooses_it() {
        Scenario s = cluster(Variant.PRODUCTION, "on", "a", "b");
        s.happens(new Fault.KillAgent("b"));
        promoteB(s);
        s.happens(new Fault.PowerOff("a"));
        s.passTtls(2);
        s.startAgent("b");
        s.awaitDecision("b", Rule.FENCE_UNAUTHORIZED_PRIMARY);
        s.passTtls(2);
        assertThat(s.leaseHolder()).isNull();
        assertThat(s.alarm("b")).contains("tamadactl failover sim --candidate b");

        s.happens(new Fault.Failover("b"));
        s.passTtls(1);
        assertThat(s.primary()).isEqualTo("b");
        assertThat(s.alarm("b")).isEmpty();
        assertThat(s.recovers()).isTrue();
    }

    /// The DCS is down, so nobody can pause. The operator stops the agents and promotes `a` again.
    private static Scenario formerLeaderPromoted(String mode) {
        Scenario s = cluster(Variant.PRODUCTION, mode, "a", "b");
        s.happens(new Fault.SilentStore());
        s.passTtls(2);
        s.happens(new Fault.KillAgent("a"), new Fault.KillAgent("b"), new Fault.CrashPostgres("b"));
        s.passTtls(1);
        s.postgres("a").promoteByHand();
        s.passTtls(1);
        s.ends(new Fault.SilentStore());
        s.passTtls(2);
        assertThat(s.primary()).isEqualTo("a");
        return s;
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "on", "quorum"})
    void the_last_leader_keeps_its_role_after_a_promotion_during_an_outage_of_the_dcs(String mode) {
        Scenario s = formerLeaderPromoted(mode);
        Branch own = s.data("a").branch();
        s.startAgent("a");
        s.passTtls(1);

        assertThat(s.leaseHolder()).isEqualTo("a");
        assertThat(s.decisions("a", Rule.FENCE_UNAUTHORIZED_PRIMARY)).isEmpty();
        assertThat(s.recovers()).isTrue();
        assertThat(s.data("b").branch()).isEqualTo(own);
    }

    @Test
    void if_another_member_leads_first_the_last_leaders_commits_are_kept() {
        Scenario s = formerLeaderPromoted("off");
        Branch own = s.data("a").branch();
        s.startAgent("b");
        s.passTtls(2);
        s.startAgent("a");
        s.passTtls(2);

        assertThat(s.primary()).isEqualTo("b");
        assertThat(s.data("a").branch()).isEqualTo(own);
        assertThat(s.alarm("a")).contains("commits that no other member has");
    }

    @Test
    void a_promotion_in_a_pause_is_adopted() {
        Scenario s = cluster(Variant.PRODUCTION, "off", "a", "b");
        s.happens(new Fault.Pause());
        s.passTtls(1);
        s.happens(new Fault.PowerOff("a"));
        Branch adopted = promoteB(s);
        assertThat(s.leaseHolder()).isEqualTo("b");
        s.ends(new Fault.Pause());
        s.passTtls(1);
        restartAll(s, false);
        assertThat(s.recovers()).isTrue();
        assertThat(s.data(s.primary()).branch().lineage()).contains(adopted);
    }

    @ParameterizedTest
    @CsvSource({"off,a", "on,a", "on,b"})
    void without_evidence_an_operator_chooses(String mode, String chosen) {
        Scenario s = cluster(WITHOUT_RECORD, mode, "a", "b");
        promoteB(s);
        restartAll(s, true);
        operatorChooses(s, chosen);
    }

    /// Both branches were written under the lease.
    @Test
    void a_leader_that_a_restored_dcs_brought_back_is_not_rewound() {
        Scenario s = cluster(Variant.PRODUCTION, "off", "a", "b");
        s.happens(new Fault.BackUpStore(), new Fault.KillAgent("a"), new Fault.CrashPostgres("a"));
        s.passTtls(3);
        assertThat(s.primary()).isEqualTo("b");
        s.happens(new Fault.PowerOff("b"), new Fault.RestoreStore());
        s.ends(new Fault.KillAgent("a"));
        s.passTtls(3);
        assertThat(s.data(s.primary()).branch().timeline()).isEqualTo(1);
        restartAll(s, false);
        operatorChooses(s, "a");
    }

    private static void operatorChooses(Scenario s, String chosen) {
        assertThat(s.leaseHolder()).isNull();
        assertThat(s.decisions("a", Rule.REWIND)).isEmpty();
        assertThat(s.decisions("b", Rule.REWIND)).isEmpty();
        assertThat(s.alarm("b")).contains("different branches", "tamadactl failover");
        s.happens(new Fault.Failover(chosen));
        s.passTtls(1);
        assertThat(s.primary()).isEqualTo(chosen);
        assertThat(s.recovers()).isTrue();
    }
}
