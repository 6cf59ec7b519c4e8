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
        given().turn().goes(Rule.FOLLOWS).holdsFor(Duration.ofSeconds(10));
    }

    @Test
    void a_standby_that_does_not_stream_yet_looks_again_soon() {
        Given member = given().postgres(standby(1, 1000, upstreamOf("b"), null));

        member.turn().holds(Rule.FOLLOWS).holdsFor(Duration.ofMillis(200));
        member.later(Duration.ofSeconds(5)).turn().holdsFor(Duration.ofSeconds(1));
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
        Turn turn = logicalSlot().without("c").turn();
        turn.goes(Rule.SYNC_SLOTS, Rule.CHECK_LOGICAL_SLOTS, Rule.COPY_LOGICAL_SLOTS)
                .begins(
                        Rule.COPY_LOGICAL_SLOTS,
                        new PostgresTask.CopyLogicalSlots(upstreamOf("b"), Set.of("cdc")));
        turn.after().turn().goes(Rule.SYNC_SLOTS, Rule.FOLLOWS).because("not due yet");
        turn.after().later(Duration.ofSeconds(10)).turn().ends(Rule.COPY_LOGICAL_SLOTS);
    }

    @Test
    void a_standby_that_gets_no_wal_copies_no_slot() {
        logicalSlot()
                .without("c")
                .postgres(standby(1, 800, upstreamOf("b"), null))
                .turn()
                .ends(Rule.FOLLOWS)
                .because("lacks the WAL of their consumers");
    }

    @Test
    void a_standby_that_has_the_wal_from_the_archive_copies_the_slot() {
        logicalSlot()
                .without("c")
                .postgres(standby(1, 1000, upstreamOf("b"), null))
                .turn()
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
    void a_logical_slot_that_is_here_is_not_copied() {
        copied(false).turn().ends(Rule.FOLLOWS).never(Rule.PROVE_LOGICAL_SLOTS);
    }

    @Test
    void the_leader_is_asked_until_a_copied_slot_is_known_to_work() {
        Turn turn = copied(true).turn();
        turn.ends(Rule.FOLLOWS);
        assertThat(turn.ordered(Rule.PROVE_LOGICAL_SLOTS))
                .isEqualTo(new PostgresOrder.ProveSlots(upstreamOf("b"), "a"));
        assertThat(copied(true).tag("replicatefrom", "c").turn().ordered(Rule.PROVE_LOGICAL_SLOTS))
                .isEqualTo(new PostgresOrder.ProveSlots(upstreamOf("b"), "c"));
        copied(true)
                .member("b", m -> m.role(MemberRole.REPLICA))
                .turn()
                .never(Rule.PROVE_LOGICAL_SLOTS);
    }

    @Test
    void a_logical_slot_that_the_leader_does_not_have_yet_is_waited_for() {
        logicalSlot()
                .store(v -> v.status(new ClusterStatus(Lsn.of(1000), Map.of(), Set.of())))
                .turn()
                .ends(Rule.FOLLOWS);
    }

    @Test
    void nothing_is_copied_from_a_leader_that_is_no_primary_yet() {
        logicalSlot().member("b", m -> m.role(MemberRole.REPLICA)).turn().ends(Rule.FOLLOWS);
    }

    // ---- starting

    @Test
    void a_standby_that_starts_and_waits_for_wal_of_a_former_leader_is_pointed_at_the_new_one() {
        Turn turn = given().startingFrom(upstreamOf("c")).turn();
        turn.goes(Rule.COMPARE_WITH_LEADER, Rule.FOLLOW, Rule.NOT_READY_TO_FOLLOW);
        assertThat(turn.memory().rewind()).isEqualTo(new RewindState.Check());
    }

    @Test
    void a_standby_that_starts_is_restarted_where_a_signal_does_not_change_its_source() {
        given().startingFrom(upstreamOf("c"))
                .orderEnds(Rule.FOLLOW, new OrderResult.NeedsRestart("old version"))
                .turn()
                .ends(Rule.FOLLOW_BY_RESTART);
    }

    @Test
    void a_standby_that_starts_from_the_leader_is_left_alone() {
        given().startingFrom(upstreamOf("b")).turn().goes(Rule.NOT_READY_TO_FOLLOW);
    }

    @Test
    void in_a_standby_cluster_the_leader_that_is_followed_is_called_a_standby_leader() {
        given().standbyCluster().turn().holds(Rule.FOLLOWS_STANDBY_LEADER);
    }

    @Test
    void a_new_configuration_is_applied_first() {
        given().notConfigured().turn().goes(Rule.CONFIGURE, Rule.FOLLOWS);
    }

    @Test
    void a_configuration_that_could_not_be_applied_is_tried_again_in_the_next_turn() {
        Turn turn =
                given().notConfigured()
                        .orderEnds(Rule.CONFIGURE, new OrderResult.Failed("disk full"))
                        .turn();
        turn.goes(Rule.CONFIGURE, Rule.FOLLOWS).because("disk full");
        assertThat(turn.memory().agent().configured()).isNull();
    }

    @Test
    void slots_are_brought_in_line_when_they_are_not() {
        given().config("postgresql", Map.of()).turn().goes(Rule.SYNC_SLOTS, Rule.FOLLOWS);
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
                .turn()
                .decision(Rule.SYNC_SLOTS);
    }

    @Test
    void slots_that_are_merely_behind_are_advanced_without_asking_the_store_anew() {
        SlotFacts behind = SlotFacts.physical(false, Lsn.of(700));
        assertThat(slotsLookedAfter(Map.of("b", behind, "c", behind)).suitsRecentView()).isTrue();
        assertThat(slotsLookedAfter(Map.of("b", behind, "c", behind, "x", behind)))
                .as("x is to be dropped")
                .matches(decision -> !decision.suitsRecentView());
    }

    @Test
    void a_replay_that_waits_for_parameters_goes_on() {
        given().postgres(replayPaused()).turn().goes(Rule.RESUME_REPLAY, Rule.FOLLOWS);
    }

    @Test
    void a_replay_that_was_paused_by_hand_stays_so_while_the_cluster_is_paused() {
        given().paused().postgres(replayPaused()).turn().goes(Rule.FOLLOWS);
    }

    @Test
    void the_paused_replay_of_a_delayed_standby_stays_paused() {
        Given delayed = given().postgres(replayPaused());
        delayed.delaysReplay = true;

        delayed.turn().goes(Rule.FOLLOWS);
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

        delayed.turn().never(Rule.COPY_LOGICAL_SLOTS);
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
        Turn turn = cHasWon().turn();
        turn.passes(Rule.FOLLOW);
        assertThat(turn.ordered(Rule.FOLLOW))
                .isEqualTo(new PostgresOrder.Follow(upstreamOf("c"), false));
        assertThat(turn.memory().rewind().isPending()).isTrue();
    }

    @Test
    void a_new_leader_is_followed_in_pause_too() {
        cHasWon().paused().turn().passes(Rule.FOLLOW);
    }

    @Test
    void where_a_reload_is_not_enough_the_server_is_restarted() {
        cHasWon()
                .orderEnds(Rule.FOLLOW, new OrderResult.NeedsRestart("version 11"))
                .turn()
                .begins(
                        Rule.FOLLOW_BY_RESTART,
                        new PostgresTask.Restart(upstreamOf("c"), Duration.ofMinutes(5)))
                .because("version 11");
    }

    @Test
    void an_order_to_follow_that_failed_is_given_again_in_the_next_turn() {
        cHasWon()
                .orderEnds(Rule.FOLLOW, new OrderResult.Failed("disk full"))
                .turn()
                .goes(Rule.FOLLOW, Rule.FOLLOWS);
    }

    @Test
    void replicatefrom_names_the_member_to_follow() {
        Turn turn = given().tag("replicatefrom", "c").turn();
        assertThat(turn.ordered(Rule.FOLLOW))
                .isEqualTo(new PostgresOrder.Follow(upstreamOf("c"), false));
    }

    @Test
    void replicatefrom_a_member_that_is_gone_means_the_leader() {
        given().tag("replicatefrom", "gone").turn().goes(Rule.FOLLOWS);
    }

    @Test
    void replicatefrom_myself_means_the_leader() {
        given().tag("replicatefrom", "a").turn().goes(Rule.FOLLOWS);
    }

    /// Neither would get any WAL.
    @Test
    void replicatefrom_a_member_that_is_to_follow_me_means_the_leader() {
        given().tag("replicatefrom", "c")
                .member("c", m -> m.tags(new Tags(Map.of("replicatefrom", "a"))))
                .turn()
                .goes(Rule.FOLLOWS);
    }

    /// One of two that name each other leads.
    @Test
    void replicatefrom_the_leader_means_the_leader_whomever_that_one_names() {
        given().tag("replicatefrom", "b")
                .member("b", m -> m.tags(new Tags(Map.of("replicatefrom", "a"))))
                .turn()
                .goes(Rule.FOLLOWS);
    }

    @Test
    void nostream_follows_nobody() {
        Turn turn = given().tag("nostream", true).turn();
        assertThat(turn.ordered(Rule.FOLLOW))
                .isEqualTo(new PostgresOrder.Follow(Upstream.none(), false));
    }

    @Test
    void a_leader_that_publishes_nothing_can_not_be_followed_yet() {
        Turn turn =
                given().postgres(Given.streaming(1, 1000, Given.upstreamOf("c")))
                        .without("b")
                        .turn();
        assertThat(turn.ordered(Rule.FOLLOW))
                .isEqualTo(new PostgresOrder.Follow(Upstream.none(), false));
    }

    @Test
    void in_pause_a_leader_that_publishes_nothing_changes_nothing() {
        given().paused().without("b").turn().goes(Rule.FOLLOWS);
    }

    // ---- divergence

    @Test
    void a_stream_that_does_not_come_is_a_reason_to_compare() {
        given().rewind(new RewindState.Unsuspected())
                .postgres(standby(1, 1000, upstreamOf("b"), null))
                .turn()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.FOLLOWS);
    }

    @Test
    void a_leader_on_a_newer_timeline_whose_stream_does_not_come_is_compared_with() {
        given().member("b", m -> m.timeline(Timeline.of(2)))
                .postgres(standby(1, 1000, upstreamOf("b"), null))
                .turn()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.FOLLOWS);
    }

    @Test
    void diverged_data_is_rewound() {
        given().rewind(new RewindState.Check())
                .compared(new Divergence.Diverged("beyond the fork"))
                .turn()
                .begins(Rule.REWIND, new PostgresTask.Rewind(upstreamOf("b")))
                .because("beyond the fork");
    }

    @Test
    void what_can_not_be_compared_yet_does_not_keep_a_running_standby_from_going_on() {
        Turn turn =
                given().rewind(new RewindState.Check())
                        .compared(new Divergence.Undecided("no route"))
                        .turn();
        turn.goes(Rule.COMPARE_WITH_LEADER, Rule.FOLLOWS);
        assertThat(turn.memory().rewind()).isEqualTo(new RewindState.Check());
    }

    @Test
    void what_has_not_been_compared_yet_does_not_stream() {
        given().rewind(new RewindState.Check())
                .postgres(standby(1, 1000, Upstream.none(), null))
                .compared(new Divergence.Undecided("no route"))
                .turn()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.DIVERGENCE_UNKNOWN);
    }

    /// There never will be anybody to compare with.
    @Test
    void in_a_standby_cluster_that_lives_on_an_archive_nothing_is_compared() {
        Given archive =
                given().config("standby_cluster", Map.of("restore_command", "cp /archive/%f %p"))
                        .compared(new Divergence.Undecided("there is no source to compare with"));
        archive.rewind(new RewindState.Check())
                .postgres(standby(1, 1000, Upstream.none(), null))
                .turn()
                .goes(Rule.FOLLOW, Rule.FOLLOWS_STANDBY_LEADER);
        archive.standbyDown()
                .turn()
                .begins(
                        Rule.START_STANDBY,
                        new PostgresTask.StartStandby(
                                upstreamOf("b"), false, Duration.ofMinutes(5)));
    }

    /// The other cluster's server may be a standby itself, and never answer.
    @Test
    void in_a_standby_cluster_the_local_leader_is_followed_without_an_answer_from_the_other() {
        Given silent =
                given().standbyCluster()
                        .rewind(new RewindState.Check())
                        .compared(new Divergence.Undecided("it is in recovery"));
        silent.postgres(standby(1, 1000, Upstream.none(), null))
                .turn()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.FOLLOW, Rule.FOLLOWS_STANDBY_LEADER);
        silent.standbyDown()
                .turn()
                .begins(
                        Rule.START_STANDBY,
                        new PostgresTask.StartStandby(
                                upstreamOf("b"), false, Duration.ofMinutes(5)));
    }

    @Test
    void what_was_compared_streams() {
        given().rewind(new RewindState.Check())
                .postgres(standby(1, 1000, Upstream.none(), null))
                .turn()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.FOLLOW, Rule.FOLLOWS);
    }

    // ---- two primaries

    @Test
    void a_primary_that_does_not_lead_is_stopped() {
        Turn turn = given().primary().turn();
        turn.fences(Rule.FENCE_STALE_PRIMARY).because("the leader is b");
        assertThat(turn.memory().rewind()).isEqualTo(new RewindState.Check());
    }

    @Test
    void a_primary_that_can_not_be_asked_and_does_not_lead_is_stopped() {
        given().unresponsive(true, Duration.ZERO).turn().fences(Rule.FENCE_STALE_PRIMARY);
    }

    @Test
    void a_primary_that_is_starting_and_does_not_lead_is_stopped() {
        given().starting(false, Duration.ZERO).turn().fences(Rule.FENCE_STALE_PRIMARY);
    }

    @Test
    void a_primary_that_waits_for_its_clients_to_leave_and_does_not_lead_is_stopped() {
        given().stoppingPrimary(null).turn().fences(Rule.FENCE_STALE_PRIMARY);
    }

    @Test
    void a_primary_that_was_told_of_another_leader_is_stopped() {
        given().leader(null)
                .primary()
                .promised("b", Duration.ofSeconds(10))
                .turn()
                .fences(Rule.FENCE_STALE_PRIMARY);
    }

    @Test
    void in_pause_a_primary_that_does_not_lead_runs_on() {
        given().paused().primary().turn().goes(Rule.PRIMARY_WITHOUT_LEASE_IN_PAUSE);
    }

    @Test
    void in_pause_a_primary_that_does_not_lead_is_restarted_on_request() {
        given().paused()
                .primary()
                .request(new OperatorRequest.Restart(RestartFilter.NONE))
                .turn()
                .begins(Rule.RESTART, PostgresTask.Restart.class);
    }

    // ---- not ready

    @Test
    void a_standby_that_starts_is_waited_for() {
        given().starting(true, Duration.ofHours(1)).turn().goes(Rule.NOT_READY_TO_FOLLOW);
    }

    @Test
    void a_standby_that_can_not_be_asked_is_waited_for() {
        given().unresponsive(false, Duration.ofHours(1)).turn().goes(Rule.NOT_READY_TO_FOLLOW);
    }

    @Test
    void a_standby_that_never_ends_starting_can_be_made_anew() {
        given().starting(true, Duration.ofHours(1))
                .request(new OperatorRequest.Reinitialize(false, false))
                .turn()
                .begins(Rule.REINITIALIZE, PostgresTask.Reinitialize.class);
    }

    // ---- a promise

    @Test
    void a_primary_that_goes_on_without_the_store_leads_as_long_as_the_promise_runs() {
        given().leader(null).promised("b", Duration.ofSeconds(29)).turn().goes(Rule.FOLLOWS);
    }

    @Test
    void a_promise_ends_with_the_ttl() {
        given().nobodyLeads()
                .promised("b", Duration.ofSeconds(30))
                .peer("b", Answers.standbyAt(1000))
                .peer("c", Answers.standbyAt(1000))
                .turn()
                .passes(Rule.WIN_RACE);
    }
}
