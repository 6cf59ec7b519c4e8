package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Tags;
import io.tamada.ha.policy.Rule;
import io.tamada.simulator.fault.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The agent causes no outage, and ends those that it can. `a` is the first primary.
class EndedWaitsTest {

    private static final Map<String, Object> QUICK = Map.of("primary_start_timeout", 20);

    private static Scenario cluster(
            Variant variant, Map<String, Object> settings, String... members) {
        return Scenario.of(variant, Scenario.setup(List.of(members), settings, Map.of(), false));
    }

    private static List<String> brokenUnder(String mutant, Fault fault) {
        Scenario s = cluster(Mutants.named(mutant), QUICK, "a", "b");
        s.happens(fault);
        s.passTtls(6);
        return s.broken();
    }

    @Test
    void a_primary_that_locks_its_agent_out_stays() {
        for (Fault fault : List.of(new Fault.RefuseLogin("a"), new Fault.ExhaustConnections("a"))) {
            Scenario s = cluster(Variant.PRODUCTION, QUICK, "a", "b");
            s.happens(fault);
            s.passTtls(6);

            assertThat(s.primary()).isEqualTo("a");
            assertThat(s.isToldToClients()).isTrue();
            assertThat(s.alarm("a")).containsAnyOf("cannot log in", "connection slots");
            assertThat(s.broken()).isEmpty();
            assertThat(brokenUnder("refused-login-is-a-hang", fault))
                    .contains("ServingPrimaryStays");
        }
    }

    @Test
    void a_hung_postmaster_is_replaced_or_restarted() {
        Fault hang = new Fault.HangPostmaster("a");
        for (Scenario s :
                List.of(
                        cluster(Variant.PRODUCTION, QUICK, "a", "b"),
                        cluster(Variant.PRODUCTION, QUICK, "a"))) {
            s.happens(hang);
            s.passTtls(2);

            assertThat(s.isWrittenToSoon()).isTrue();
            assertThat(s.primary()).isEqualTo(s.members().getLast());
        }
        assertThat(brokenUnder("hung-postmaster-unseen", hang)).contains("WaitsEnd");
    }

    @Test
    void a_smart_shutdown_is_completed() {
        Scenario s = cluster(Variant.PRODUCTION, QUICK, "a", "b");
        s.happens(new Fault.SmartShutdown("a"), new Fault.SmartShutdown("b"));
        s.passTtls(2);

        assertThat(s.isWrittenToSoon()).isTrue();
        assertThat(s.streaming()).isOne();
        assertThat(brokenUnder("smart-shutdown-waited-for", new Fault.SmartShutdown("a")))
                .contains("WaitsEnd");
    }

    @Test
    void a_switchover_whose_shutdown_hangs_is_rolled_back() {
        Scenario s = cluster(Variant.PRODUCTION, QUICK, "a", "b");
        s.happens(new Fault.BlockShutdown("a"), new Fault.Switchover("b"));
        s.passTtls(2);

        assertThat(s.primary()).isEqualTo("a");
        assertThat(s.broken()).isEmpty();
    }

    @Test
    void a_stalled_promotion_gives_way_within_a_minute() {
        for (Object mode : List.of(false, true, "quorum")) {
            Scenario s =
                    cluster(
                            Variant.PRODUCTION,
                            Map.of("synchronous_mode", mode, "synchronous_node_count", 2),
                            "a",
                            "b",
                            "c");
            s.happens(
                    new Fault.HangPromotion("b"),
                    new Fault.HangPromotion("c"),
                    new Fault.PowerOff("a"));
            String winner = s.successorOf("a");
            String next = winner.equals("b") ? "c" : "b";
            long won = s.seconds();
            s.ends(new Fault.HangPromotion(next));
            s.await("the next candidate in mode " + mode, () -> s.postgres(next).isWritable());

            assertThat(s.seconds() - won).isLessThan(60);
            assertThat(s.recovers()).isTrue();
            assertThat(s.broken()).isEmpty();
        }
    }

    @Test
    void a_start_that_makes_progress_is_not_killed() {
        Scenario s = cluster(Variant.PRODUCTION, Map.of("primary_start_timeout", 1), "a", "b");
        s.happens(new Fault.SlowPostgres("a", Duration.ofMinutes(4)), new Fault.CrashPostgres("a"));
        s.await("the alarm", () -> s.alarm("a").contains("making progress"));
        s.await("the end of recovery", () -> s.postgres("a").isWritable());

        assertThat(s.decisions("a", Rule.START_TOO_SLOW)).isEmpty();
    }

    @Test
    void a_standby_without_wal_raises_an_alarm() {
        Scenario s = cluster(Variant.PRODUCTION, QUICK, "a", "b");
        s.happens(new Fault.StopStreaming("b"));
        s.passTtls(2);
        assertThat(s.alarm("b")).contains("receives no WAL from a");

        assertThat(s.recovers()).isTrue();
        s.passTtls(1);
        assertThat(s.alarm("b")).isEmpty();
        assertThat(brokenUnder("missing-stream-unreported", new Fault.StopStreaming("b")))
                .contains("WaitsEnd");
    }

    @Test
    void a_cascading_standby_bypasses_a_source_without_wal_and_returns_to_it() {
        Scenario s =
                Scenario.of(
                        Variant.PRODUCTION,
                        Scenario.setup(
                                List.of("a", "b", "c"),
                                QUICK,
                                Map.of("c", new Tags(Map.of("replicatefrom", "b"))),
                                false));
        s.happens(new Fault.StopStreaming("b"));
        s.passTtls(2);
        assertThat(s.data("c").position()).isGreaterThan(s.data("b").position());

        s.heal();
        s.passTtls(2);
        assertThat(s.decisions("c", Rule.FOLLOW).getLast().step().says())
                .isEqualTo("changing the upstream to b");
    }

    @Test
    void a_standby_keeps_streaming_from_a_primary_whose_keys_have_expired() {
        Scenario s = cluster(Variant.PRODUCTION, Map.of("failsafe_mode", true), "a", "b");
        s.happens(new Fault.CutFromStore("a", Fault.Direction.BOTH));
        s.passTtls(3);

        assertThat(s.leaseHolder()).isNull();
        assertThat(s.primary()).isEqualTo("a");
        assertThat(s.streaming()).isOne();
    }

    @Test
    void an_idle_leader_asks_for_consent_within_one_cycle_and_one_timeout() {
        for (int phase = 0; phase < 10; phase += 2) {
            Scenario s =
                    cluster(
                            Variant.PRODUCTION,
                            Map.of("failsafe_mode", true, "loop_wait", 2, "retry_timeout", 3),
                            "a",
                            "b");
            s.stopClients();
            s.pass(Duration.ofSeconds(20L + phase));
            long since = s.seconds();
            s.happens(new Fault.SilentStore());
            s.awaitDecision("a", Rule.ASK_CONSENT);

            assertThat(s.seconds() - since).isLessThanOrEqualTo(2 + 3);
        }
    }
}
