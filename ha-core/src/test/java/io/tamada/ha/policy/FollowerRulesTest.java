package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.standby;
import static io.tamada.ha.policy.Given.streaming;
import static io.tamada.ha.policy.Given.upstreamOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.OperatorRequest;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.RestartFilter;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests the rules for when another member is the leader.
class FollowerRulesTest {

    // ---- nothing to do

    @Test
    void a_standby_that_streams_from_the_leader_has_nothing_to_do() {
        given().runCycle().goes(Rule.FOLLOWS).holdsFor(Duration.ofSeconds(10));
    }

    @Test
    void a_standby_that_does_not_stream_yet_is_checked_again_soon() {
        Given member = given().postgres(standby(1, 1000, upstreamOf("b"), null));

        member.runCycle().holds(Rule.FOLLOWS).holdsFor(Duration.ofMillis(200));
        member.later(Duration.ofSeconds(5)).runCycle().holdsFor(Duration.ofSeconds(1));
    }

    // ---- logical slots

    static Given logicalSlot() {
        return given().config(
                        "slots",
                        Map.of(
                                "cdc",
                                Map.of(
                                        "type", "logical",
                                        "database", "app",
                                        "plugin", "pgoutput")))
                .config("postgresql", Map.of())
                .store(v ->
                        v.status(
                                new ClusterStatus(
                                        Lsn.of(1000), Map.of("cdc", Lsn.of(900)), Set.of())));
    }

    @Test
    void a_logical_slot_that_the_leader_has_is_copied() {
        CycleResult cycle = logicalSlot().without("c").runCycle();
        cycle.goes(Rule.SYNC_SLOTS, Rule.CHECK_LOGICAL_SLOTS, Rule.COPY_LOGICAL_SLOTS)
                .begins(
                        Rule.COPY_LOGICAL_SLOTS,
                        new PostgresTask.CopyLogicalSlots(upstreamOf("b"), Set.of("cdc")));
        cycle.after().runCycle().goes(Rule.SYNC_SLOTS, Rule.FOLLOWS).because("not due yet");
        cycle.after().later(Duration.ofSeconds(10)).runCycle().ends(Rule.COPY_LOGICAL_SLOTS);
    }

    @Test
    void a_standby_that_gets_no_wal_copies_no_slot() {
        logicalSlot()
                .without("c")
                .postgres(standby(1, 800, upstreamOf("b"), null))
                .runCycle()
                .ends(Rule.FOLLOWS)
                .because("lacks the WAL of their consumers");
    }

    @Test
    void a_standby_that_has_the_wal_from_the_archive_copies_the_slot() {
        logicalSlot()
                .without("c")
                .postgres(standby(1, 1000, upstreamOf("b"), null))
                .runCycle()
                .ends(Rule.COPY_LOGICAL_SLOTS);
    }

    private static Given copied(boolean unproven) {
        SlotFacts slot =
                new SlotFacts(
                        true,
                        false,
                        Lsn.of(900),
                        "app",
                        "pgoutput",
                        false,
                        false,
                        false,
                        false,
                        unproven);
        return logicalSlot()
                .postgres(
                        new LocalPostgres.Standby(
                                Given.server(1, List.of(), Map.of("cdc", slot)),
                                Lsn.of(1000),
                                Lsn.of(1000),
                                null,
                                false,
                                "streaming",
                                upstreamOf("b"),
                                null));
    }

    @Test
    void a_logical_slot_that_already_exists_is_not_copied() {
        copied(false).runCycle().ends(Rule.FOLLOWS).never(Rule.PROVE_LOGICAL_SLOTS);
    }

    @Test
    void the_leader_is_asked_until_a_copied_slot_is_known_to_work() {
        CycleResult cycle = copied(true).runCycle();
        cycle.ends(Rule.FOLLOWS);
        assertThat(cycle.ordered(Rule.PROVE_LOGICAL_SLOTS))
                .isEqualTo(new PostgresOrder.ProveSlots(upstreamOf("b"), "a"));
        assertThat(
                        copied(true)
                                .tag("replicatefrom", "c")
                                .runCycle()
                                .ordered(Rule.PROVE_LOGICAL_SLOTS))
                .isEqualTo(new PostgresOrder.ProveSlots(upstreamOf("b"), "c"));
        copied(true)
                .member("b", m -> m.role(MemberRole.REPLICA))
                .runCycle()
                .never(Rule.PROVE_LOGICAL_SLOTS);
    }

    @Test
    void a_logical_slot_that_the_leader_does_not_have_yet_is_waited_for() {
        logicalSlot()
                .store(v -> v.status(new ClusterStatus(Lsn.of(1000), Map.of(), Set.of())))
                .runCycle()
                .ends(Rule.FOLLOWS);
    }

    @Test
    void nothing_is_copied_from_a_leader_that_is_no_primary_yet() {
        logicalSlot().member("b", m -> m.role(MemberRole.REPLICA)).runCycle().ends(Rule.FOLLOWS);
    }

    // ---- starting

    @Test
    void a_starting_standby_that_waits_for_a_former_leader_is_pointed_at_the_new_one() {
        CycleResult cycle = given().startingFrom(upstreamOf("c")).runCycle();
        cycle.goes(Rule.COMPARE_WITH_LEADER, Rule.FOLLOW, Rule.NOT_READY_TO_FOLLOW);
        assertThat(cycle.memory().rewind()).isEqualTo(new RewindState.Check());
    }

    @Test
    void a_starting_standby_is_restarted_if_a_reload_cannot_change_its_upstream() {
        given().startingFrom(upstreamOf("c"))
                .orderEnds(Rule.FOLLOW, new OrderResult.NeedsRestart("old version"))
                .runCycle()
                .ends(Rule.FOLLOW_BY_RESTART);
    }

    @Test
    void a_starting_standby_that_follows_the_leader_is_left_alone() {
        given().startingFrom(upstreamOf("b")).runCycle().goes(Rule.NOT_READY_TO_FOLLOW);
    }

    @Test
    void in_a_standby_cluster_the_leader_that_is_followed_is_called_a_standby_leader() {
        given().standbyCluster().runCycle().holds(Rule.FOLLOWS_STANDBY_LEADER);
    }

    @Test
    void a_new_configuration_is_applied_first() {
        given().notConfigured().runCycle().goes(Rule.CONFIGURE, Rule.FOLLOWS);
    }

    @Test
    void a_failed_configuration_change_is_retried_in_the_next_cycle() {
        CycleResult cycle =
                given().notConfigured()
                        .orderEnds(Rule.CONFIGURE, new OrderResult.Failed("disk full"))
                        .runCycle();
        cycle.goes(Rule.CONFIGURE, Rule.FOLLOWS).because("disk full");
        assertThat(cycle.memory().agent().configured()).isNull();
    }

    @Test
    void slots_that_differ_from_the_plan_are_synchronized() {
        given().config("postgresql", Map.of()).runCycle().goes(Rule.SYNC_SLOTS, Rule.FOLLOWS);
    }

    /// A standby with these slots, while the leader says that the one of `c` has come to 800.
    private static Decision slotsLookedAfter(Map<String, SlotFacts> slots) {
        LocalPostgres.Standby s = streaming(1, 1000, upstreamOf("b"));
        LocalPostgres.Standby standby =
                new LocalPostgres.Standby(
                        Given.server(1, List.of(), slots),
                        s.received(),
                        s.replayed(),
                        null,
                        false,
                        "streaming",
                        s.upstream(),
                        null);
        ClusterStatus status = new ClusterStatus(Lsn.of(1000), Map.of("c", Lsn.of(800)), Set.of());
        return given().config("postgresql", Map.of())
                .store(v -> v.status(status))
                .postgres(standby)
                .runCycle()
                .decision(Rule.SYNC_SLOTS);
    }

    @Test
    void slots_that_are_only_behind_are_advanced_without_reading_the_dcs_again() {
        SlotFacts behind = SlotFacts.physical(false, Lsn.of(700));
        assertThat(slotsLookedAfter(Map.of("b", behind, "c", behind)).allowsCachedView()).isTrue();
        assertThat(slotsLookedAfter(Map.of("b", behind, "c", behind, "x", behind)))
                .as("x is to be dropped")
                .matches(decision -> !decision.allowsCachedView());
    }

    @Test
    void replay_that_was_paused_for_a_parameter_change_is_resumed() {
        given().postgres(replayPaused()).runCycle().goes(Rule.RESUME_REPLAY, Rule.FOLLOWS);
    }

    @Test
    void manually_paused_replay_is_not_resumed_while_the_cluster_is_paused() {
        given().paused().postgres(replayPaused()).runCycle().goes(Rule.FOLLOWS);
    }

    @Test
    void the_paused_replay_of_a_delayed_standby_stays_paused() {
        Given delayed = given().postgres(replayPaused());
        delayed.delaysReplay = true;

        delayed.runCycle().goes(Rule.FOLLOWS);
    }

    @Test
    void a_delayed_standby_is_not_restarted_for_a_slot_while_its_replay_is_paused() {
        Given delayed =
                given().postgres(replayPaused())
                        .without("c")
                        .config("postgresql", Map.of("use_slots", true))
                        .config(
                                "slots",
                                Map.of("feed", Map.of("database", "shop", "plugin", "pgoutput")))
                        .store(v ->
                                v.status(
                                        new ClusterStatus(
                                                Lsn.of(1000),
                                                Map.of("feed", Lsn.of(500)),
                                                Set.of())));
        delayed.delaysReplay = true;

        delayed.runCycle().never(Rule.COPY_LOGICAL_SLOTS);
    }

    private static LocalPostgres replayPaused() {
        LocalPostgres.Standby s = streaming(1, 1000, upstreamOf("b"));
        return new LocalPostgres.Standby(
                s.server(),
                s.received(),
                s.replayed(),
                null,
                true,
                "streaming",
                s.upstream(),
                null);
    }

    // ---- whom to follow

    private static Given cHasWon() {
        return given().member("c", m -> m.timeline(Timeline.FIRST).position(Lsn.of(1000)))
                .leader("c");
    }

    @Test
    void a_new_leader_is_followed() {
        CycleResult cycle = cHasWon().runCycle();
        cycle.passes(Rule.FOLLOW);
        assertThat(cycle.ordered(Rule.FOLLOW))
                .isEqualTo(new PostgresOrder.Follow(upstreamOf("c"), false));
        assertThat(cycle.memory().rewind().isPending()).isTrue();
    }

    @Test
    void a_new_leader_is_followed_in_pause_too() {
        cHasWon().paused().runCycle().passes(Rule.FOLLOW);
    }

    @Test
    void where_a_reload_is_not_enough_the_server_is_restarted() {
        cHasWon()
                .orderEnds(Rule.FOLLOW, new OrderResult.NeedsRestart("version 11"))
                .runCycle()
                .begins(
                        Rule.FOLLOW_BY_RESTART,
                        new PostgresTask.Restart(upstreamOf("c"), Duration.ofMinutes(5)))
                .because("version 11");
    }

    @Test
    void a_failed_change_of_the_upstream_is_retried_in_the_next_cycle() {
        cHasWon()
                .orderEnds(Rule.FOLLOW, new OrderResult.Failed("disk full"))
                .runCycle()
                .goes(Rule.FOLLOW, Rule.FOLLOWS);
    }

    @Test
    void replicatefrom_names_the_member_to_follow() {
        CycleResult cycle = given().tag("replicatefrom", "c").runCycle();
        assertThat(cycle.ordered(Rule.FOLLOW))
                .isEqualTo(new PostgresOrder.Follow(upstreamOf("c"), false));
    }

    @Test
    void replicatefrom_an_absent_member_falls_back_to_the_leader() {
        given().tag("replicatefrom", "gone").runCycle().goes(Rule.FOLLOWS);
    }

    @Test
    void replicatefrom_the_member_itself_falls_back_to_the_leader() {
        given().tag("replicatefrom", "a").runCycle().goes(Rule.FOLLOWS);
    }

    /// Neither would get any WAL.
    @Test
    void a_replicatefrom_cycle_falls_back_to_the_leader() {
        given().tag("replicatefrom", "c")
                .member("c", m -> m.tags(new Tags(Map.of("replicatefrom", "a"))))
                .runCycle()
                .goes(Rule.FOLLOWS);
    }

    /// One of two that name each other leads.
    @Test
    void replicatefrom_the_leader_ignores_the_leaders_own_tag() {
        given().tag("replicatefrom", "b")
                .member("b", m -> m.tags(new Tags(Map.of("replicatefrom", "a"))))
                .runCycle()
                .goes(Rule.FOLLOWS);
    }

    @Test
    void nostream_follows_nobody() {
        CycleResult cycle = given().tag("nostream", true).runCycle();
        assertThat(cycle.ordered(Rule.FOLLOW))
                .isEqualTo(new PostgresOrder.Follow(Upstream.none(), false));
    }

    @Test
    void a_leader_without_a_member_key_cannot_be_followed_yet() {
        CycleResult cycle =
                given().postgres(Given.streaming(1, 1000, Given.upstreamOf("c")))
                        .without("b")
                        .runCycle();
        assertThat(cycle.ordered(Rule.FOLLOW))
                .isEqualTo(new PostgresOrder.Follow(Upstream.none(), false));
    }

    @Test
    void in_pause_the_upstream_is_kept_if_the_leader_has_no_member_key() {
        given().paused().without("b").runCycle().goes(Rule.FOLLOWS);
    }

    // ---- divergence

    @Test
    void timelines_are_compared_if_streaming_does_not_start() {
        given().rewind(new RewindState.Unsuspected())
                .postgres(standby(1, 1000, upstreamOf("b"), null))
                .runCycle()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.FOLLOWS);
    }

    @Test
    void timelines_are_compared_if_streaming_from_a_newer_timeline_does_not_start() {
        given().member("b", m -> m.timeline(Timeline.of(2)))
                .postgres(standby(1, 1000, upstreamOf("b"), null))
                .runCycle()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.FOLLOWS);
    }

    @Test
    void diverged_data_is_rewound() {
        given().rewind(new RewindState.Check())
                .compared(new Divergence.Diverged("beyond the fork"))
                .runCycle()
                .begins(Rule.REWIND, new PostgresTask.Rewind(upstreamOf("b")))
                .because("beyond the fork");
    }

    @Test
    void a_running_standby_continues_while_timelines_cannot_be_compared() {
        CycleResult cycle =
                given().rewind(new RewindState.Check())
                        .compared(new Divergence.Undecided("no route"))
                        .runCycle();
        cycle.goes(Rule.COMPARE_WITH_LEADER, Rule.FOLLOWS);
        assertThat(cycle.memory().rewind()).isEqualTo(new RewindState.Check());
    }

    @Test
    void a_standby_does_not_stream_before_timelines_are_compared() {
        given().rewind(new RewindState.Check())
                .postgres(standby(1, 1000, Upstream.none(), null))
                .compared(new Divergence.Undecided("no route"))
                .runCycle()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.DIVERGENCE_UNKNOWN);
    }

    /// There never will be anybody to compare with.
    @Test
    void a_standby_cluster_fed_only_by_an_archive_compares_no_timelines() {
        Given archive =
                given().config("standby_cluster", Map.of("restore_command", "cp /archive/%f %p"))
                        .compared(new Divergence.Undecided("there is no source to compare with"));
        archive.rewind(new RewindState.Check())
                .postgres(standby(1, 1000, Upstream.none(), null))
                .runCycle()
                .goes(Rule.FOLLOW, Rule.FOLLOWS_STANDBY_LEADER);
        archive.standbyDown()
                .runCycle()
                .begins(
                        Rule.START_STANDBY,
                        new PostgresTask.StartStandby(
                                upstreamOf("b"), false, Duration.ofMinutes(5)));
    }

    /// The other cluster's server may be a standby itself, and never answer.
    @Test
    void the_standby_leader_is_followed_even_if_the_remote_source_does_not_respond() {
        Given silent =
                given().standbyCluster()
                        .rewind(new RewindState.Check())
                        .compared(new Divergence.Undecided("it is in recovery"));
        silent.postgres(standby(1, 1000, Upstream.none(), null))
                .runCycle()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.FOLLOW, Rule.FOLLOWS_STANDBY_LEADER);
        silent.standbyDown()
                .runCycle()
                .begins(
                        Rule.START_STANDBY,
                        new PostgresTask.StartStandby(
                                upstreamOf("b"), false, Duration.ofMinutes(5)));
    }

    @Test
    void a_standby_streams_after_timelines_are_compared() {
        given().rewind(new RewindState.Check())
                .postgres(standby(1, 1000, Upstream.none(), null))
                .runCycle()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.FOLLOW, Rule.FOLLOWS);
    }

    // ---- two primaries

    @Test
    void a_primary_that_does_not_lead_is_stopped() {
        CycleResult cycle = given().primary().runCycle();
        cycle.fences(Rule.FENCE_STALE_PRIMARY).because("the leader is b");
        assertThat(cycle.memory().rewind()).isEqualTo(new RewindState.Check());
    }

    @Test
    void an_unresponsive_primary_that_is_not_the_leader_is_stopped() {
        given().unresponsive(true, Duration.ZERO).runCycle().fences(Rule.FENCE_STALE_PRIMARY);
    }

    @Test
    void a_primary_that_is_starting_and_does_not_lead_is_stopped() {
        given().starting(false, Duration.ZERO).runCycle().fences(Rule.FENCE_STALE_PRIMARY);
    }

    @Test
    void a_primary_that_waits_for_its_clients_to_leave_and_does_not_lead_is_stopped() {
        given().stoppingPrimary(null).runCycle().fences(Rule.FENCE_STALE_PRIMARY);
    }

    @Test
    void a_primary_that_learns_of_another_leader_is_stopped() {
        given().leader(null)
                .primary()
                .promised("b", Duration.ofSeconds(10))
                .runCycle()
                .fences(Rule.FENCE_STALE_PRIMARY);
    }

    @Test
    void in_pause_a_primary_that_is_not_the_leader_keeps_running() {
        given().paused().primary().runCycle().goes(Rule.PRIMARY_WITHOUT_LEASE_IN_PAUSE);
    }

    @Test
    void in_pause_a_primary_that_does_not_lead_is_restarted_on_request() {
        given().paused()
                .primary()
                .request(new OperatorRequest.Restart(RestartFilter.NONE))
                .runCycle()
                .begins(Rule.RESTART, PostgresTask.Restart.class);
    }

    // ---- not ready

    @Test
    void a_starting_standby_is_waited_for() {
        given().starting(true, Duration.ofHours(1)).runCycle().goes(Rule.NOT_READY_TO_FOLLOW);
    }

    @Test
    void an_unresponsive_standby_is_waited_for() {
        given().unresponsive(false, Duration.ofHours(1)).runCycle().goes(Rule.NOT_READY_TO_FOLLOW);
    }

    @Test
    void a_standby_that_never_finishes_starting_can_be_reinitialized() {
        given().starting(true, Duration.ofHours(1))
                .request(new OperatorRequest.Reinitialize(false, false))
                .runCycle()
                .begins(Rule.REINITIALIZE, PostgresTask.Reinitialize.class);
    }

    // ---- a promise

    @Test
    void a_primary_is_followed_without_the_dcs_until_the_consent_expires() {
        given().leader(null).promised("b", Duration.ofSeconds(29)).runCycle().goes(Rule.FOLLOWS);
    }

    @Test
    void failsafe_consent_expires_after_one_ttl() {
        given().nobodyLeads()
                .promised("b", Duration.ofSeconds(30))
                .peer("b", PeerAnswerBuilder.standbyAt(1000))
                .peer("c", PeerAnswerBuilder.standbyAt(1000))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }
}
