package io.tamada.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.CoordinationStep;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.port.PostgresTask;
import io.tamada.simulator.fault.Fault;
import io.tamada.simulator.world.PostgresServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each story keeps every invariant with the production policy, and breaks one without the rule
/// that it is about. `a` is the first primary.
@Tag("slow")
class CheckedBeliefsTest {

    private static final Map<String, Object> ASYNC = Map.of("maximum_lag_on_failover", "1GB");
    private static final Map<String, Object> SYNC = Map.of("synchronous_mode", true);
    private static final Duration CYCLES = Duration.ofSeconds(25);

    private static void check(
            Map<String, Object> settings,
            Consumer<Scenario> story,
            Variant mutant,
            String invariant) {
        Scenario production = cluster(Variant.PRODUCTION, settings);
        story.accept(production);
        assertThat(production.recovers()).isTrue();
        assertThat(production.broken()).isEmpty();

        Scenario mutated = cluster(mutant, settings);
        story.accept(mutated);
        assertThat(mutated.broken()).as(mutant.name()).contains(invariant);
    }

    private static Scenario cluster(Variant variant, Map<String, Object> settings) {
        return Scenario.of(variant, Scenario.setup(List.of("a", "b"), settings, Map.of(), false));
    }

    private static Variant racesAnyway(Rule... waits) {
        return PolicyMutant.deciding(
                "ignores-" + waits[0].label(),
                "a candidate does not wait",
                (o, d) -> {
                    if (o.lease() != null
                            && o.evidence().has(Rule.WIN_RACE)
                            && d.rule() == Rule.RELEASE_FOR_ELECTION) {
                        return TrustingMutants.begin(
                                Rule.PROMOTE,
                                new PostgresTask.Promote(o.lease(), Duration.ofMinutes(1)));
                    }
                    return List.of(waits).contains(d.rule())
                            ? new Decision.Coordinate(
                                    Rule.WIN_RACE,
                                    new CoordinationStep.Acquire(LeaseRequest.Mode.IF_FREE))
                            : d;
                });
    }

    /// `b` has taken over since the backup, and has commits that `a`, its standby, lacks.
    private static void switchOverAfterABackup(Scenario s) {
        s.happens(new Fault.BackUpStore(), new Fault.Switchover("b"));
        s.await(
                "the switchover",
                () -> s.postgres("b").isWritable() && s.postgres("a").isStreaming());
        s.pass(CYCLES);
        s.happens(new Fault.StopStreaming("a"));
        s.pass(CYCLES);
    }

    @Test
    void a_standby_is_not_promoted_on_a_restored_leader_key() {
        for (Map<String, Object> mode : List.of(ASYNC, SYNC)) {
            check(
                    mode,
                    s -> {
                        switchOverAfterABackup(s);
                        s.happens(new Fault.RestoreStore());
                        s.passTtls(2);
                    },
                    Mutants.named("found-key-trusted"),
                    "BeliefsAreChecked");
        }
    }

    @Test
    void the_true_primary_is_waited_for_while_it_restarts() {
        check(
                ASYNC,
                s -> {
                    switchOverAfterABackup(s);
                    s.happens(
                            new Fault.SlowPostgres("b", Duration.ofSeconds(40)),
                            new Fault.CrashPostgres("b"),
                            new Fault.RestoreStore());
                    s.passTtls(3);
                },
                racesAnyway(Rule.WAIT_FOR_LIVE_PEERS, Rule.DCS_OUTDATED),
                "BeliefsAreChecked");
    }

    @Test
    void without_the_true_primary_nobody_leads_in_synchronous_mode() {
        check(
                SYNC,
                s -> {
                    switchOverAfterABackup(s);
                    s.happens(new Fault.PowerOff("b"), new Fault.RestoreStore());
                    s.passTtls(12);
                },
                racesAnyway(Rule.DCS_OUTDATED),
                "NoConfirmedCommitLost");
    }

    @Test
    void a_crashed_primary_is_not_started_on_a_restored_leader_key() {
        Variant starts =
                TrustingMutants.replacing(
                        "superseded-primary-starts",
                        "it ignores a later timeline",
                        Rule.SUPERSEDED,
                        (_, _) ->
                                TrustingMutants.begin(
                                        Rule.START_CRASHED_PRIMARY,
                                        new PostgresTask.StartPrimary(Duration.ofMinutes(1))));
        check(
                SYNC,
                s -> {
                    s.happens(
                            new Fault.BackUpStore(),
                            new Fault.KillAgent("a"),
                            new Fault.CrashPostgres("a"));
                    s.await("the failover", () -> s.postgres("b").isWritable());
                    s.pass(CYCLES);
                    s.happens(new Fault.RestoreStore());
                    s.ends(new Fault.KillAgent("a"));
                    s.passTtls(2);
                },
                starts,
                "BeliefsAreChecked");
    }

    /// Nothing can tell `a` that it is stale, so it leads. What `b` has must survive that.
    @Test
    void a_later_timeline_is_not_rewound_to_a_stale_leader() {
        Consumer<Scenario> story =
                s -> {
                    s.happens(
                            new Fault.BackUpStore(),
                            new Fault.KillAgent("a"),
                            new Fault.CrashPostgres("a"));
                    s.await("the failover", () -> s.postgres("b").isWritable());
                    s.pass(CYCLES);
                    s.happens(new Fault.PowerOff("b"), new Fault.RestoreStore());
                    s.ends(new Fault.KillAgent("a"));
                    s.passTtls(4);
                    s.ends(new Fault.PowerOff("b"));
                    s.passTtls(2);
                };
        Scenario production = cluster(Variant.PRODUCTION, ASYNC);
        story.accept(production);
        assertThat(production.primary()).isEqualTo("a");
        assertThat(production.data("b").branch().timeline()).isEqualTo(2);
        assertThat(production.broken()).doesNotContain("BeliefsAreChecked");

        Upstream leader = new Upstream.Member(MemberName.of("a"), "postgres://a:5432/postgres");
        Scenario mutated =
                cluster(
                        TrustingMutants.replacing(
                                "later-timeline-rewound",
                                "the leader is always right",
                                Rule.NEWER_TIMELINE_KEPT,
                                (_, _) ->
                                        TrustingMutants.begin(
                                                Rule.REWIND, new PostgresTask.Rewind(leader))),
                        ASYNC);
        story.accept(mutated);
        assertThat(mutated.broken()).contains("BeliefsAreChecked");
    }

    @Test
    void the_key_is_not_released_under_a_promotion_that_an_earlier_agent_ordered() {
        Variant releases =
                TrustingMutants.replacing(
                        "releases-while-promoting",
                        "it leaves its server running",
                        Rule.RELEASE_FOR_ELECTION,
                        (_, d) ->
                                new Decision.Coordinate(
                                        d.rule(), new CoordinationStep.Release(null)));
        for (Variant variant : List.of(Variant.PRODUCTION, releases)) {
            Scenario s =
                    Scenario.of(
                            variant, Scenario.setup(List.of("a", "b", "c"), ASYNC, Map.of(), true));
            s.happens(
                    new Fault.SlowPostgres("b", Duration.ofSeconds(25)), new Fault.Switchover("b"));
            s.await(
                    "the promotion",
                    () -> s.postgres("b").phase() == PostgresServer.Phase.PROMOTING);
            s.happensFor(Duration.ofMillis(100), new Fault.KillAgent("b"));
            s.await("the release", () -> !"b".equals(s.leaseHolder()));

            assertThat(s.postgres("b").phase() == PostgresServer.Phase.PROMOTING)
                    .isEqualTo(variant.equals(releases));
        }
    }

    @Test
    void a_copy_of_the_leader_never_accepts_writes() {
        check(
                ASYNC,
                s -> {
                    s.happensFor(Duration.ofMinutes(2), new Fault.DuplicateMember("a"));
                    s.passTtls(5);
                },
                Mutants.named("location-ignored"),
                "OneWritablePrimary");
    }

    @Test
    void a_switchover_to_a_standby_that_stops_streaming_is_rolled_back() {
        check(
                ASYNC,
                s -> {
                    s.writeEvery(Duration.ofMillis(5));
                    s.pass(Duration.ofSeconds(1));
                    s.happens(new Fault.Switchover("b"));
                    s.awaitDecision("a", Rule.HAND_OVER);
                    s.happens(new Fault.StopStreaming("b"));
                    s.pass(Duration.ofSeconds(2));
                    s.writeEvery(Duration.ofSeconds(1));
                    s.passTtls(2);
                },
                Mutants.named("switchover-unchecked"),
                "SwitchoverLosesNothing");
    }

    @Test
    void a_standby_that_commits_did_not_wait_for_is_not_promoted() {
        check(
                Map.of(
                        "synchronous_mode",
                        true,
                        "synchronous_mode_strict",
                        true,
                        "maximum_lag_on_failover",
                        "1GB"),
                s -> {
                    s.happens(new Fault.StopStreaming("b"));
                    s.pass(CYCLES);
                    s.happens(new Fault.OverrideSyncNames("a"));
                    s.pass(CYCLES);
                    s.happens(new Fault.PowerOff("a"));
                    s.passTtls(2);
                },
                Mutants.named("override-unseen"),
                "NoConfirmedCommitLost");
    }

    @Test
    void half_rewound_data_is_not_started() {
        check(
                ASYNC,
                s -> {
                    s.happensFor(Duration.ofMinutes(1), new Fault.Isolate("a", false));
                    s.await("the rewind", () -> !s.data("a").isConsistent());
                    s.happensFor(CYCLES, new Fault.PowerOff("a"));
                    s.passTtls(2);
                },
                Mutants.named("rewind-unrecorded"),
                "BeliefsAreChecked");
    }

    @Test
    void a_clone_is_repeated_after_a_crash_at_any_step() {
        for (int second = 0; second < 20; second += 2) {
            Scenario s = cluster(Variant.PRODUCTION, ASYNC);
            s.happens(new Fault.Reinitialize("b"));
            s.pass(Duration.ofSeconds(second));
            s.happensFor(CYCLES, new Fault.PowerOff("b"));
            s.pass(CYCLES);

            assertThat(s.recovers()).isTrue();
            assertThat(s.broken()).isEmpty();
        }
    }

    /// The rule fires, and the engine does nothing.
    private static Variant skipping(Rule rule) {
        return TrustingMutants.replacing(
                "skips-" + rule.label(),
                "it does nothing",
                rule,
                (_, _) -> new Decision.Guard(rule, true));
    }

    private static Scenario unborn(Variant variant, Map<String, String> keys) {
        return Scenario.unborn(
                variant, Scenario.setup(List.of("a", "b"), ASYNC, Map.of(), false), keys);
    }

    @Test
    void the_history_of_an_earlier_cluster_does_not_bar_the_new_one_from_leading() {
        for (Variant variant : List.of(Variant.PRODUCTION, skipping(Rule.DELETE_LEFTOVER_KEY))) {
            Scenario s = unborn(variant, Map.of("history", "[[1, 100, \"x\"], [2, 200, \"x\"]]"));
            s.startAgent("a");
            s.await("the new cluster", () -> s.leaseHolder() != null);
            s.happensFor(Duration.ofMinutes(1), new Fault.PowerOff("a"));
            s.passTtls(3);

            assertThat(s.recovers())
                    .as(variant.name())
                    .isEqualTo(variant.equals(Variant.PRODUCTION));
        }
    }

    @Test
    void the_server_of_an_interrupted_bootstrap_is_stopped_and_replaced() {
        for (Variant variant :
                List.of(
                        Variant.PRODUCTION,
                        PolicyMutant.holding(
                                "bootstrap-left-running",
                                "its server is not stopped",
                                (_, d) -> d.rule() == Rule.STOP_INTERRUPTED_BOOTSTRAP))) {
            Scenario s = unborn(variant, Map.of());
            s.startAgent("a");
            s.awaitDecision("a", Rule.POST_BOOTSTRAP);
            s.happens(new Fault.KillAgent("a"));
            s.startAgent("b");
            s.await("the bootstrap of b", () -> "b".equals(s.leaseHolder()));

            s.heal();
            s.passTtls(3);

            assertThat(s.postgres("a").isStreaming())
                    .as(variant.name())
                    .isEqualTo(variant.equals(Variant.PRODUCTION));
        }
    }
}
