package io.tamada.ha.policy;

import static io.tamada.ha.policy.Answers.standbyAt;
import static io.tamada.ha.policy.Given.control;
import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.upstreamOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.OperatorRequest;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.questions.recovery.Problems;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.policy.state.StandbyState;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.StartPrimary;
import io.tamada.ha.port.PostgresTask.StartStandby;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests the rules for a stopped server that has data.
class RecoveryRulesTest {

    private static final Duration START = Duration.ofMinutes(5);

    // ---- with the lease

    private static Given crashedLeader() {
        return given().iLead().down(ControlData.State.IN_PRODUCTION);
    }

    @Test
    void a_crashed_primary_with_the_lease_starts_again_on_its_timeline() {
        Turn turn = crashedLeader().turn();
        turn.begins(Rule.START_CRASHED_PRIMARY, new StartPrimary(START));
    }

    @Test
    void a_primary_that_was_shut_down_by_others_starts_again() {
        given().iLead().down(Given.shutDown()).turn().ends(Rule.START_CRASHED_PRIMARY);
    }

    @Test
    void data_marked_as_a_standbys_is_started_as_one_and_promoted_later() {
        given().iLead()
                .postgres(
                        new LocalPostgres.Stopped(
                                control(ControlData.State.IN_PRODUCTION, 1),
                                true,
                                true,
                                false,
                                null))
                .turn()
                .begins(Rule.START_TO_PROMOTE, new StartStandby(Upstream.none(), false, START));
    }

    @Test
    void a_standby_that_won_the_lease_and_crashed_is_started_as_one() {
        given().iLead().standbyDown().turn().ends(Rule.START_TO_PROMOTE);
    }

    @Test
    void a_primary_on_an_old_timeline_is_not_started_as_one() {
        crashedLeader().history(900).turn().ends(Rule.START_TO_PROMOTE);
    }

    @Test
    void with_a_start_timeout_of_0_whoever_is_well_takes_over_at_once() {
        Turn turn =
                crashedLeader()
                        .config("primary_start_timeout", 0)
                        .peer("b", standbyAt(1000))
                        .turn();
        turn.goes(Rule.ASK_SUCCESSORS, Rule.RELEASE_CRASHED, Rule.WAIT_FOR_SUCCESSOR);
        assertThat(turn.memory().steppingDown()).isNotNull();
    }

    private static Given crashedPublisher() {
        return crashedLeader()
                .config("primary_start_timeout", 0)
                .config("postgresql", Map.of("use_slots", true))
                .config("slots", Map.of("feed", Map.of("database", "app", "plugin", "pgoutput")))
                .peer("b", standbyAt(1000));
    }

    @Test
    void a_crashed_primary_recovers_in_place_unless_its_logical_consumers_were_seen_to_wait() {
        Given unknown = crashedPublisher();
        Given ahead = crashedPublisher();
        ahead.slotsAhead = List.of("feed");
        for (Given given : List.of(unknown, ahead)) {
            given.turn()
                    .begins(
                            Rule.START_TO_PROMOTE,
                            new StartStandby(Upstream.none(), false, Duration.ofMinutes(5)))
                    .because("[feed] may be ahead");
        }

        Given waited = crashedPublisher();
        waited.slotsAhead = List.of();
        waited.turn().goes(Rule.ASK_SUCCESSORS, Rule.RELEASE_CRASHED, Rule.WAIT_FOR_SUCCESSOR);
    }

    @Test
    void a_crashed_primary_that_hands_over_runs_single_user_recovery_only_with_an_archive() {
        for (boolean archive : List.of(false, true)) {
            Turn turn =
                    crashedLeader()
                            .data(
                                    new DataFacts(
                                            Set.of(), null, DataFacts.Interrupted.NOTHING, archive))
                            .config("primary_start_timeout", 0)
                            .peer("b", standbyAt(1000))
                            .turn();

            assertThat(turn.memory().start().crashRecoveryTried()).isEqualTo(!archive);
        }
    }

    @Test
    void with_a_start_timeout_of_0_and_nobody_else_it_is_started_and_promoted() {
        crashedLeader()
                .config("primary_start_timeout", 0)
                .turn()
                .begins(
                        Rule.START_TO_PROMOTE,
                        new StartStandby(Upstream.none(), false, Duration.ofMinutes(5)))
                .because("no immediate failover");
    }

    @Test
    void a_start_that_failed_gives_the_lease_away() {
        Turn turn =
                crashedLeader()
                        .ended(new StartPrimary(START), new TaskResult.Failed("no space", true))
                        .turn();
        turn.goes(Rule.RELEASE_CANNOT_START, Rule.READ_WAL_END, Rule.RECOVER_IN_SINGLE_USER_MODE);
        assertThat(turn.memory().rewind()).isEqualTo(new RewindState.Check());
    }

    @Test
    void a_start_that_failed_is_not_repeated_at_once_whatever_wakes_us() {
        Given soon = given().standbyDown();
        soon.remember(m -> m.startFailedNanos = soon.now - Duration.ofSeconds(1).toNanos());
        soon.turn().goes(Rule.START_FAILED);
        Given later = given().standbyDown();
        later.remember(m -> m.startFailedNanos = later.now - Duration.ofSeconds(2).toNanos());
        later.turn().passes(Rule.START_STANDBY);
        Given broken = given().standbyDown();
        broken.remember(m -> {
            m.startFailedNanos = broken.now - Duration.ofSeconds(9).toNanos();
            m.rewind = new RewindState.Failed("half-way");
        });
        broken.turn().goes(Rule.START_FAILED);
    }

    @Test
    void a_server_that_is_gone_right_after_its_start_gives_the_lease_away() {
        crashedLeader()
                .postgres(
                        new LocalPostgres.Stopped(
                                control(ControlData.State.IN_PRODUCTION, 1),
                                true,
                                false,
                                false,
                                "bad parameter"))
                .remember(m -> m.recovering = true)
                .turn()
                .passes(Rule.RELEASE_CANNOT_START);
    }

    // ---- after stepping down

    @Test
    void who_stepped_down_gives_the_lease_back_with_its_last_position() {
        Turn turn =
                given().iLead()
                        .steppingDown(
                                SteppingDown.Why.SWITCHOVER, "b", Duration.ofSeconds(1), false)
                        .peer("b", standbyAt(1100))
                        .down(Given.shutDown())
                        .turn();
        turn.goes(Rule.ASK_SUCCESSORS, Rule.RELEASE_STEPPING_DOWN, Rule.WAIT_FOR_SUCCESSOR);
        assertThat(turn.coordinated(Rule.RELEASE_STEPPING_DOWN))
                .isEqualTo(new CoordinationStep.Release(Lsn.of(990)));
    }

    @Test
    void who_stepped_down_waits_for_a_successor_for_a_moment_only() {
        Turn turn =
                given().leader(null)
                        .steppingDown(SteppingDown.Why.SWITCHOVER, "b", Duration.ofSeconds(3), true)
                        .down(Given.shutDown())
                        .turn();
        turn.begins(Rule.START_STANDBY, new StartStandby(Upstream.none(), false, START));
        assertThat(turn.memory().steppingDown()).isNull();
    }

    @Test
    void who_stepped_down_follows_its_successor_at_once() {
        given().steppingDown(SteppingDown.Why.SWITCHOVER, "b", Duration.ofSeconds(1), true)
                .down(Given.shutDown())
                .turn()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.START_STANDBY)
                .begins(Rule.START_STANDBY, new StartStandby(upstreamOf("b"), false, START));
    }

    // ---- without the lease

    @Test
    void a_stopped_standby_starts_once_it_is_known_not_to_have_diverged() {
        given().standbyDown()
                .turn()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.START_STANDBY)
                .begins(Rule.START_STANDBY, new StartStandby(upstreamOf("b"), false, START));
    }

    @Test
    void a_fresh_copy_is_not_compared() {
        given().rewind(new RewindState.Unsuspected())
                .postgres(
                        new LocalPostgres.Stopped(
                                control(ControlData.State.IN_PRODUCTION, 1),
                                false,
                                true,
                                true,
                                null))
                .turn()
                .goes(Rule.START_STANDBY);
    }

    @Test
    void with_nobody_to_follow_a_server_starts_as_a_standby_of_nobody() {
        given().leader(null)
                .standbyDown()
                .turn()
                .begins(Rule.START_STANDBY, new StartStandby(Upstream.none(), false, START));
    }

    @Test
    void a_crashed_primary_that_does_not_lead_recovers_by_itself_first() {
        Turn turn = given().down(ControlData.State.IN_PRODUCTION).turn();
        turn.begins(Rule.RECOVER_IN_SINGLE_USER_MODE, new PostgresTask.CrashRecovery());
        assertThat(turn.memory().start().crashRecoveryTried()).isTrue();
        given().down(ControlData.State.SHUTTING_DOWN).turn().ends(Rule.RECOVER_IN_SINGLE_USER_MODE);
        given().down(ControlData.State.IN_CRASH_RECOVERY)
                .turn()
                .ends(Rule.RECOVER_IN_SINGLE_USER_MODE);
    }

    /// The leader has left timeline 1 at position 512.
    private static Given crashedBeforeFailover(@Nullable Lsn walEnd, boolean archive, int newest) {
        Given given =
                given().down(ControlData.State.IN_PRODUCTION)
                        .data(
                                new DataFacts(
                                        Set.of(),
                                        null,
                                        DataFacts.Interrupted.NOTHING,
                                        archive,
                                        Lineage.parse("1@0/0"),
                                        newest))
                        .member(
                                "b",
                                m ->
                                        m.timeline(Timeline.of(2))
                                                .extra(
                                                        MemberExtras.parse(
                                                                Map.of(
                                                                        "lineage",
                                                                        "1@0/0 2@0/200#10"))))
                        .compared(new Divergence.Undecided("the data has crashed"));
        given.walEnd = walEnd;
        return given;
    }

    @Test
    void a_crashed_primary_whose_wal_the_leader_has_replays_it_and_is_compared_then() {
        Turn turn = crashedBeforeFailover(Lsn.of(512), false, 1).turn();
        turn.begins(Rule.START_STANDBY, new StartStandby(Upstream.none(), false, START));
        assertThat(turn.memory().rewind()).isEqualTo(new RewindState.Check());
    }

    @Test
    void a_crashed_primary_recovers_by_itself_if_it_could_diverge_or_leave_its_timeline() {
        for (Given given :
                List.of(
                        crashedBeforeFailover(Lsn.of(520), false, 1),
                        crashedBeforeFailover(null, false, 1),
                        crashedBeforeFailover(Lsn.of(512), true, 1),
                        crashedBeforeFailover(Lsn.of(512), false, 2))) {
            given.turn().ends(Rule.RECOVER_IN_SINGLE_USER_MODE);
        }
    }

    @Test
    void a_crashed_primary_waits_for_the_promotion_that_shows_the_fork_point() {
        crashedBeforeFailover(Lsn.of(512), false, 1)
                .member("b", m -> m.role(MemberRole.REPLICA))
                .turn()
                .holds(Rule.DIVERGENCE_UNKNOWN);
    }

    @Test
    void crash_recovery_is_tried_once_only() {
        given().down(ControlData.State.IN_PRODUCTION)
                .remember(m -> m.crashRecoveryTried = true)
                .turn()
                .ends(Rule.START_STANDBY);
    }

    @Test
    void crash_recovery_is_of_use_only_where_rewind_is_or_nobody_leads() {
        Given noRewind = withoutRewind(given());
        noRewind.down(ControlData.State.IN_PRODUCTION).turn().ends(Rule.START_STANDBY);
        Given leaderless = withoutRewind(given()).leader(null);
        leaderless
                .down(ControlData.State.IN_PRODUCTION)
                .turn()
                .ends(Rule.RECOVER_IN_SINGLE_USER_MODE);
    }

    private static Given withoutRewind(Given given) {
        return given.settings(s ->
                new MemberSettings(
                        s.name(),
                        s.apiUrl(),
                        s.connUrl(),
                        s.tags(),
                        true,
                        false,
                        false,
                        false,
                        false,
                        false));
    }

    private static Given removing(Given given, boolean onFailure, boolean onDivergence) {
        return given.settings(s ->
                new MemberSettings(
                        s.name(),
                        s.apiUrl(),
                        s.connUrl(),
                        s.tags(),
                        true,
                        s.useRewind(),
                        onFailure,
                        onDivergence,
                        false,
                        false));
    }

    @Test
    void after_crash_recovery_the_data_is_compared() {
        given().down(Given.shutDown())
                .remember(m -> m.crashRecoveryTried = true)
                .ended(new PostgresTask.CrashRecovery(), TaskResult.success())
                .turn()
                .passes(Rule.COMPARE_WITH_LEADER);
    }

    @Test
    void a_start_that_failed_is_tried_again_after_a_while() {
        given().standbyDown()
                .ended(
                        new StartStandby(upstreamOf("b"), false, START),
                        new TaskResult.Failed("no space", true))
                .turn()
                .goes(Rule.START_FAILED)
                .holdsFor(Duration.ofSeconds(2));
    }

    // ---- divergence

    private static Given diverged() {
        return given().down(Given.shutDown()).compared(new Divergence.Diverged("beyond the fork"));
    }

    @Test
    void diverged_data_is_rewound_before_it_starts() {
        diverged()
                .turn()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.REWIND)
                .begins(Rule.REWIND, new PostgresTask.Rewind(upstreamOf("b")));
    }

    @Test
    void rewinding_waits_for_the_leaders_first_checkpoint() {
        diverged()
                .member("b", m -> m.checkpointAfterPromote(false))
                .turn()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.WAIT_FOR_LEADER_CHECKPOINT);
    }

    @Test
    void a_voter_is_rewound_when_it_has_left_the_sync_key_or_after_ten_seconds() {
        Given voter = diverged().sync("b", "a,c", 1);
        voter.turn().ends(Rule.WAIT_TO_LEAVE_SYNC_KEY);
        voter.later(Duration.ofSeconds(10)).turn().ends(Rule.REWIND);

        diverged().sync("b", "a", 0).turn().ends(Rule.WAIT_TO_LEAVE_SYNC_KEY);
        diverged().sync("b", "c", 0).turn().ends(Rule.REWIND);
        diverged().sync("b", "a,c", 1).without("c").turn().ends(Rule.REWIND);
    }

    @Test
    void a_voter_waits_for_a_stopped_standby_whose_only_alarm_is_a_failed_callback() {
        besideStoppedStandby(AlarmCode.CALLBACK_FAILED).turn().ends(Rule.WAIT_TO_LEAVE_SYNC_KEY);
        besideStoppedStandby(AlarmCode.START_FAILED).turn().ends(Rule.REWIND);
    }

    private Given besideStoppedStandby(AlarmCode code) {
        Alarm alarm = code.finding("failed", "").since(null);
        MemberExtras extra =
                MemberExtras.parse(
                        Map.of("alarm", alarm.text(), "alarms", List.of(alarm.document())));
        return diverged()
                .sync("b", "a,c", 1)
                .member("c", m -> m.state(PostgresState.STOPPED).extra(extra));
    }

    @Test
    void nothing_is_compared_with_a_leader_that_is_no_primary_yet() {
        diverged()
                .member("b", m -> m.role(MemberRole.REPLICA))
                .turn()
                .goes(Rule.DIVERGENCE_UNKNOWN);
    }

    @Test
    void a_stopped_server_that_can_not_be_compared_yet_starts_and_follows_nobody() {
        Turn turn =
                given().down(Given.shutDown())
                        .compared(new Divergence.Undecided("no route"))
                        .turn();
        turn.goes(Rule.COMPARE_WITH_LEADER, Rule.START_STANDBY).because("no route");
        assertThat(((PostgresTask.StartStandby) turn.begun(Rule.START_STANDBY)).upstream())
                .isEqualTo(Upstream.none());
    }

    @Test
    void diverged_data_that_can_not_be_rewound_is_copied_anew_where_that_is_allowed() {
        Given g = withoutRewind(given());
        removing(g, false, true)
                .down(Given.shutDown())
                .compared(new Divergence.Diverged("beyond the fork"))
                .turn()
                .begins(Rule.CLONE_DIVERGED, new PostgresTask.Reinitialize(upstreamOf("b"), false));
    }

    @Test
    void diverged_data_that_can_neither_be_rewound_nor_removed_is_an_alarm() {
        Given g = withoutRewind(given());
        g.down(Given.shutDown())
                .compared(new Divergence.Diverged("beyond the fork"))
                .turn()
                .ends(Rule.START_STANDBY)
                .because("ALARM");
    }

    @Test
    void an_alarm_lasts_as_long_as_its_cause_and_says_what_to_do() {
        RewindState diverged = new RewindState.Needed("beyond the fork", true);
        assertThat(alarm(withoutRewind(given()), diverged))
                .contains("beyond the fork", "use_pg_rewind is off", "tamadactl reinit CLUSTER a");
        assertThat(alarm(given(), diverged)).isNull();
        assertThat(alarm(removing(withoutRewind(given()), false, true), diverged)).isNull();
        assertThat(alarm(given(), new RewindState.Needed("two branches", false)))
                .contains("two branches", "cannot detect the divergence");
        assertThat(alarm(given(), new RewindState.Failed("no space")))
                .contains("pg_rewind failed (no space)");
        assertThat(alarm(removing(given(), true, false), new RewindState.Failed("no space")))
                .isNull();
        assertThat(alarm(given().iLead(), new RewindState.Failed("no space"))).isNull();
        assertThat(alarm(given(), new RewindState.Unsuspected())).isNull();
    }

    @Test
    void why_postgresql_does_not_start_is_an_alarm() {
        String why = "could not access file \"postgis\": No such file or directory";
        Given broken = given().postgres(new LocalPostgres.Stopped(null, false, true, false, why));
        assertThat(alarm(broken, new RewindState.Unsuspected())).contains(why);
        assertThat(alarm(given().noData(), new RewindState.Unsuspected())).isNull();
    }

    private static @Nullable String alarm(Given given, RewindState state) {
        Observation seen = given.rewind(state).observation();
        return Problems.of(seen, seen.memory()).stream()
                .map(Finding::text)
                .findFirst()
                .orElse(null);
    }

    @Test
    void a_rewind_that_may_work_yet_is_tried_again() {
        Turn turn =
                diverged()
                        .rewind(new RewindState.Needed("beyond the fork", true))
                        .ended(
                                new PostgresTask.Rewind(upstreamOf("b")),
                                new TaskResult.Failed("leader gone", true))
                        .turn();
        turn.goes(Rule.START_FAILED);
        turn.after().later(Duration.ofSeconds(2)).turn().ends(Rule.REWIND);
    }

    @Test
    void a_refused_rewind_is_tried_again_after_a_growing_pause() {
        PostgresTask rewind = new PostgresTask.Rewind(upstreamOf("b"));
        Given member = diverged().rewind(new RewindState.Needed("beyond the fork", true));
        member = member.ended(rewind, new TaskResult.Failed("no room", true)).turn().after();
        for (int seconds : List.of(4, 8, 16, 30, 30)) {
            member = member.ended(rewind, new TaskResult.Failed("no room", true)).turn().after();
            member =
                    member.later(Duration.ofSeconds(seconds - 1))
                            .turn()
                            .ends(Rule.REWIND_FAILED)
                            .because("no room")
                            .after();
            member = member.later(Duration.ofSeconds(1)).turn().begins(Rule.REWIND, rewind).after();
        }
    }

    @Test
    void a_refused_copy_delays_the_next_one_but_not_a_request() {
        PostgresTask copy = new PostgresTask.Reinitialize(upstreamOf("b"), false);
        Given member =
                removing(given(), true, false)
                        .down(Given.shutDown())
                        .rewind(new RewindState.Needed("two branches", false));
        for (int i = 0; i < 3; i++) {
            member = member.ended(copy, new TaskResult.Failed("no room", true)).turn().after();
        }
        member = member.later(Duration.ofSeconds(7)).turn().ends(Rule.CLONE_FAILED).after();
        member.request(new OperatorRequest.Reinitialize(false, false))
                .turn()
                .ends(Rule.REINITIALIZE);
    }

    @Test
    void a_rewind_from_another_source_is_not_delayed() {
        PostgresTask earlier = new PostgresTask.Rewind(upstreamOf("c"));
        Given member = diverged().rewind(new RewindState.Needed("beyond the fork", true));
        for (int i = 0; i < 5; i++) {
            member = member.ended(earlier, new TaskResult.Failed("no room", true)).turn().after();
        }
        member.later(Duration.ofSeconds(2)).turn().ends(Rule.REWIND);
    }

    @Test
    void after_a_rewind_the_server_starts_without_another_comparison() {
        given().down(Given.shutDown())
                .rewind(new RewindState.Needed("beyond the fork", true))
                .ended(new PostgresTask.Rewind(upstreamOf("b")), TaskResult.success())
                .turn()
                .goes(Rule.START_STANDBY);
    }

    @Test
    void a_rewind_that_failed_for_good_is_followed_by_a_copy_where_that_is_allowed() {
        Given failed = given().down(Given.shutDown()).rewind(new RewindState.Failed("no space"));
        removing(failed, true, false)
                .turn()
                .begins(
                        Rule.CLONE_AFTER_REWIND_FAILED,
                        new PostgresTask.Reinitialize(upstreamOf("b"), false));
    }

    @Test
    void a_rewind_that_failed_for_good_is_an_alarm_otherwise() {
        given().down(Given.shutDown())
                .rewind(new RewindState.Failed("no space"))
                .turn()
                .goes(Rule.START_STANDBY)
                .because("ALARM");
    }

    @Test
    void a_stream_that_comes_ends_the_story_of_a_rewind() {
        Turn turn = given().rewind(new RewindState.Rewound()).turn();
        assertThat(turn.memory().rewind()).isEqualTo(new RewindState.Unsuspected());
    }

    @Test
    void data_that_no_rewind_mends_is_neither_started_nor_rewound() {
        given().down(Given.shutDown())
                .compared(new Divergence.Diverged("two branches", false))
                .turn()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.DIVERGED_FOR_GOOD)
                .because("ALARM");
    }

    @Test
    void nor_is_it_started_when_nobody_leads() {
        given().nobodyLeads()
                .down(Given.shutDown())
                .rewind(new RewindState.Needed("two branches", false))
                .turn()
                .goes(Rule.DIVERGED_FOR_GOOD)
                .because("ALARM");
    }

    @Test
    void data_that_no_rewind_mends_is_copied_anew_where_that_is_allowed() {
        removing(given(), true, false)
                .down(Given.shutDown())
                .compared(new Divergence.Diverged("two branches", false))
                .turn()
                .ends(Rule.CLONE_DIVERGED);
    }

    /// The data is still there, and so is what was found out about it.
    @Test
    void a_copy_that_the_source_refuses_is_tried_again_in_another_turn() {
        TaskResult refused = new TaskResult.Failed("no pg_hba.conf entry", true);
        removing(given(), true, false)
                .down(Given.shutDown())
                .rewind(new RewindState.Needed("two branches", false))
                .ended(new PostgresTask.Reinitialize(upstreamOf("b"), false), refused)
                .turn()
                .ends(Rule.CLONE_FAILED);
    }

    @Test
    void data_that_no_rewind_mends_can_be_made_anew_on_request() {
        given().rewind(new RewindState.Needed("two branches", false))
                .request(new OperatorRequest.Reinitialize(false, false))
                .turn()
                .ends(Rule.REINITIALIZE);
    }

    // ---- a standby cluster

    private static final Upstream REMOTE =
            new Upstream.Remote(new StandbyCluster("far", 5432, null, List.of(), null, null, null));

    @Test
    void the_leader_of_a_standby_cluster_starts_as_a_standby_of_the_remote_source() {
        given().standbyCluster()
                .iLead()
                .down(Given.shutDown())
                .turn()
                .begins(Rule.START_STANDBY_LEADER, new StartStandby(REMOTE, true, START));
    }

    @Test
    void the_leader_of_a_standby_cluster_that_crashed_as_a_primary_is_made_comparable_first() {
        given().standbyCluster()
                .iLead()
                .down(ControlData.State.IN_PRODUCTION)
                .turn()
                .begins(Rule.RECOVER_IN_SINGLE_USER_MODE, new PostgresTask.CrashRecovery());
    }

    @Test
    void without_a_leader_members_of_a_standby_cluster_start_as_standbys_of_the_remote_source() {
        given().standbyCluster()
                .leader(null)
                .standbyDown()
                .turn()
                .begins(Rule.START_STANDBY, new StartStandby(REMOTE, false, START))
                .because("upstream: the remote source");
    }

    @Test
    void in_a_standby_cluster_data_is_compared_with_the_remote_source_and_never_removed() {
        Given g = withoutRewind(given());
        removing(g, false, true)
                .standbyCluster()
                .down(Given.shutDown())
                .compared(new Divergence.Diverged("beyond the fork"))
                .turn()
                .ends(Rule.START_STANDBY)
                .because("ALARM");
    }

    // ---- pause

    @Test
    void in_pause_a_server_that_is_down_stays_down() {
        given().paused().standbyDown().turn().goes(Rule.DOWN_IN_PAUSE);
    }

    @Test
    void in_pause_a_server_that_was_stopped_to_be_copied_anew_starts() {
        given().paused()
                .standbyDown()
                .ended(new PostgresTask.Reinitialize(upstreamOf("b"), false), TaskResult.success())
                .turn()
                .begins(Rule.START_STANDBY, new StartStandby(upstreamOf("b"), false, START));
    }

    @Test
    void in_pause_a_leader_that_is_down_gives_the_lease_back() {
        given().paused()
                .iLead()
                .down(Given.shutDown())
                .turn()
                .goes(Rule.RELEASE_DOWN_IN_PAUSE, Rule.DOWN_IN_PAUSE);
    }

    @Test
    void in_pause_a_member_that_handed_over_comes_back() {
        Given demoted =
                given().paused()
                        .iLead()
                        .steppingDown(SteppingDown.Why.SWITCHOVER, "b", Duration.ZERO, false)
                        .rewind(new RewindState.Check())
                        .peer("b", standbyAt(1100))
                        .down(Given.shutDown());
        Turn released = demoted.turn();
        released.goes(Rule.ASK_SUCCESSORS, Rule.RELEASE_STEPPING_DOWN, Rule.WAIT_FOR_SUCCESSOR);
        released.after().leader("b").turn().ends(Rule.START_STANDBY);
    }

    @Test
    void in_pause_a_member_that_handed_over_comes_back_when_nobody_takes_over_too() {
        given().paused()
                .leader(null)
                .steppingDown(SteppingDown.Why.SWITCHOVER, "b", Duration.ofSeconds(3), true)
                .down(Given.shutDown())
                .turn()
                .begins(Rule.START_STANDBY, new StartStandby(Upstream.none(), false, START));
    }

    @Test
    void in_pause_the_lease_is_kept_from_a_candidate_that_lacks_something_after_a_bounded_gap() {
        given().paused()
                .iLead()
                .steppingDownWithin5s()
                .later(Duration.ofSeconds(5))
                .down(Given.shutDown())
                .peer("b", standbyAt(999))
                .turn()
                .ends(Rule.GO_ON_LEADING);
    }

    @Test
    void in_pause_a_start_that_failed_is_not_repeated_at_once() {
        Turn failed =
                given().paused()
                        .remember(m -> m.startOwed = true)
                        .standbyDown()
                        .rewind(new RewindState.Check())
                        .ended(
                                new StartStandby(upstreamOf("b"), false, START),
                                new TaskResult.Failed("bad parameter", true))
                        .turn();
        failed.holds(Rule.START_FAILED);
        failed.after().turn().holds(Rule.START_FAILED);
        failed.after().later(Duration.ofSeconds(2)).turn().ends(Rule.START_STANDBY);
    }

    @Test
    void in_pause_a_server_that_stopped_for_another_reason_stays_down() {
        given().paused()
                .iLead()
                .steppingDown(SteppingDown.Why.FAILED_POSTGRES, null, Duration.ZERO, false)
                .down(Given.shutDown())
                .turn()
                .goes(Rule.RELEASE_DOWN_IN_PAUSE, Rule.DOWN_IN_PAUSE);
    }

    @Test
    void in_pause_a_server_whose_rewind_failed_stays_down() {
        given().paused()
                .standbyDown()
                .rewind(new RewindState.Failed("no space"))
                .turn()
                .goes(Rule.DOWN_IN_PAUSE);
    }

    @Test
    void the_end_of_a_pause_forgets_what_was_known_of_divergence() {
        Turn turn =
                given().remember(
                                m -> {
                                    m.wasPaused = true;
                                    m.rewind = new RewindState.Failed("no space");
                                })
                        .turn();
        assertThat(turn.memory().rewind()).isEqualTo(new RewindState.Unsuspected());
        assertThat(turn.memory().agent().wasPaused()).isFalse();
    }

    @Test
    void a_position_is_remembered_from_turn_to_turn() {
        Turn turn =
                given().remember(
                                m -> m.wal = new StandbyState.WalProgress(Lsn.of(900), false, null))
                        .turn();
        assertThat(turn.memory().standby().wal())
                .isEqualTo(new StandbyState.WalProgress(Lsn.of(1000), true, given().now));
    }

    /// A standby that was started so often, and has crashed each time.
    private static Given crashedAfter(int starts) {
        Given member = given().standbyDown();
        for (int i = 0; i < starts; i++) {
            member =
                    member.ended(
                                    new StartStandby(upstreamOf("b"), false, START),
                                    TaskResult.success())
                            .turn()
                            .after()
                            .idle();
        }
        return member;
    }

    @Test
    void a_server_that_keeps_crashing_is_started_less_and_less_often() {
        crashedAfter(4).turn().ends(Rule.START_STANDBY);
        crashedAfter(5).later(Duration.ofSeconds(3)).turn().holds(Rule.START_FAILED);
        crashedAfter(5).later(Duration.ofSeconds(4)).turn().ends(Rule.START_STANDBY);
        crashedAfter(7).later(Duration.ofSeconds(15)).turn().holds(Rule.START_FAILED);
        crashedAfter(70).later(Duration.ofSeconds(30)).turn().ends(Rule.START_STANDBY);
    }

    @Test
    void a_server_that_has_stayed_up_is_started_at_once() {
        crashedAfter(9)
                .later(Duration.ofSeconds(10))
                .postgres(Given.streaming(1, 1000, upstreamOf("b")))
                .turn()
                .after()
                .standbyDown()
                .turn()
                .ends(Rule.START_STANDBY);
    }

    @Test
    void a_leader_that_keeps_crashing_makes_way_instead_of_waiting() {
        crashedAfter(5)
                .iLead()
                .peer("b", Answers.standbyAt(1000))
                .turn()
                .passes(Rule.RELEASE_CRASHED);
    }
}
