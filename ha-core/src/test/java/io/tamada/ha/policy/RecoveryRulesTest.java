package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.control;
import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.upstreamOf;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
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
import io.tamada.ha.policy.questions.recovery.LocalProblems;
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
        CycleResult cycle = crashedLeader().runCycle();
        cycle.begins(Rule.START_CRASHED_PRIMARY, new StartPrimary(START));
    }

    @Test
    void a_primary_that_was_shut_down_by_others_starts_again() {
        given().iLead().down(Given.shutDown()).runCycle().ends(Rule.START_CRASHED_PRIMARY);
    }

    @Test
    void data_with_a_standby_signal_is_started_as_a_standby_and_promoted_later() {
        given().iLead()
                .postgres(
                        new LocalPostgres.Stopped(
                                control(ControlData.State.IN_PRODUCTION, 1),
                                true,
                                true,
                                false,
                                null))
                .runCycle()
                .begins(Rule.START_TO_PROMOTE, new StartStandby(Upstream.none(), false, START));
    }

    @Test
    void a_standby_that_won_the_lease_and_crashed_is_started_as_one() {
        given().iLead().standbyDown().runCycle().ends(Rule.START_TO_PROMOTE);
    }

    @Test
    void a_primary_on_an_old_timeline_is_not_started_as_one() {
        crashedLeader().history(900).runCycle().ends(Rule.START_TO_PROMOTE);
    }

    @Test
    void with_a_start_timeout_of_0_a_healthy_member_takes_over_immediately() {
        CycleResult cycle =
                crashedLeader()
                        .config("primary_start_timeout", 0)
                        .peer("b", standbyAt(1000))
                        .runCycle();
        cycle.goes(Rule.ASK_SUCCESSORS, Rule.RELEASE_CRASHED, Rule.WAIT_FOR_SUCCESSOR);
        assertThat(cycle.memory().steppingDown()).isNotNull();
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
            given.runCycle()
                    .begins(
                            Rule.START_TO_PROMOTE,
                            new StartStandby(Upstream.none(), false, Duration.ofMinutes(5)))
                    .because("[feed] may be ahead");
        }

        Given waited = crashedPublisher();
        waited.slotsAhead = List.of();
        waited.runCycle().goes(Rule.ASK_SUCCESSORS, Rule.RELEASE_CRASHED, Rule.WAIT_FOR_SUCCESSOR);
    }

    @Test
    void a_crashed_primary_that_hands_over_runs_single_user_recovery_only_with_an_archive() {
        for (boolean archive : List.of(false, true)) {
            CycleResult cycle =
                    crashedLeader()
                            .data(
                                    new DataFacts(
                                            Set.of(), null, DataFacts.Interrupted.NOTHING, archive))
                            .config("primary_start_timeout", 0)
                            .peer("b", standbyAt(1000))
                            .runCycle();

            assertThat(cycle.memory().start().crashRecoveryTried()).isEqualTo(!archive);
        }
    }

    @Test
    void with_a_start_timeout_of_0_and_no_successor_the_server_is_started_and_promoted() {
        crashedLeader()
                .config("primary_start_timeout", 0)
                .runCycle()
                .begins(
                        Rule.START_TO_PROMOTE,
                        new StartStandby(Upstream.none(), false, Duration.ofMinutes(5)))
                .because("no immediate failover");
    }

    @Test
    void a_failed_start_releases_the_lease() {
        CycleResult cycle =
                crashedLeader()
                        .ended(new StartPrimary(START), new TaskResult.Failed("no space", true))
                        .runCycle();
        cycle.goes(Rule.RELEASE_CANNOT_START, Rule.READ_WAL_END, Rule.RECOVER_IN_SINGLE_USER_MODE);
        assertThat(cycle.memory().rewind()).isEqualTo(new RewindState.Check());
    }

    @Test
    void a_failed_start_is_not_retried_immediately_when_the_loop_is_woken() {
        Given soon = given().standbyDown();
        soon.remember(m -> m.startFailedNanos = soon.now - Duration.ofSeconds(1).toNanos());
        soon.runCycle().goes(Rule.START_FAILED);
        Given later = given().standbyDown();
        later.remember(m -> m.startFailedNanos = later.now - Duration.ofSeconds(2).toNanos());
        later.runCycle().passes(Rule.START_STANDBY);
        Given broken = given().standbyDown();
        broken.remember(m -> {
            m.startFailedNanos = broken.now - Duration.ofSeconds(9).toNanos();
            m.rewind = new RewindState.Failed("half-way");
        });
        broken.runCycle().goes(Rule.START_FAILED);
    }

    @Test
    void a_server_that_exits_right_after_its_start_releases_the_lease() {
        crashedLeader()
                .postgres(
                        new LocalPostgres.Stopped(
                                control(ControlData.State.IN_PRODUCTION, 1),
                                true,
                                false,
                                false,
                                "bad parameter"))
                .remember(m -> m.recovering = true)
                .runCycle()
                .passes(Rule.RELEASE_CANNOT_START);
    }

    // ---- after stepping down

    @Test
    void a_demoted_leader_releases_the_lease_with_its_last_position() {
        CycleResult cycle =
                given().iLead()
                        .steppingDown(
                                SteppingDown.Why.SWITCHOVER, "b", Duration.ofSeconds(1), false)
                        .peer("b", standbyAt(1100))
                        .down(Given.shutDown())
                        .runCycle();
        cycle.goes(Rule.ASK_SUCCESSORS, Rule.RELEASE_STEPPING_DOWN, Rule.WAIT_FOR_SUCCESSOR);
        assertThat(cycle.coordinated(Rule.RELEASE_STEPPING_DOWN))
                .isEqualTo(new CoordinationStep.Release(Lsn.of(990)));
    }

    @Test
    void a_demoted_leader_waits_only_briefly_for_a_successor() {
        CycleResult cycle =
                given().leader(null)
                        .steppingDown(SteppingDown.Why.SWITCHOVER, "b", Duration.ofSeconds(3), true)
                        .down(Given.shutDown())
                        .runCycle();
        cycle.begins(Rule.START_STANDBY, new StartStandby(Upstream.none(), false, START));
        assertThat(cycle.memory().steppingDown()).isNull();
    }

    @Test
    void a_demoted_leader_follows_its_successor_immediately() {
        given().steppingDown(SteppingDown.Why.SWITCHOVER, "b", Duration.ofSeconds(1), true)
                .down(Given.shutDown())
                .runCycle()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.START_STANDBY)
                .begins(Rule.START_STANDBY, new StartStandby(upstreamOf("b"), false, START));
    }

    // ---- without the lease

    @Test
    void a_stopped_standby_starts_once_it_is_known_not_to_have_diverged() {
        given().standbyDown()
                .runCycle()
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
                .runCycle()
                .goes(Rule.START_STANDBY);
    }

    @Test
    void without_a_leader_a_server_starts_as_a_standby_without_an_upstream() {
        given().leader(null)
                .standbyDown()
                .runCycle()
                .begins(Rule.START_STANDBY, new StartStandby(Upstream.none(), false, START));
    }

    @Test
    void a_crashed_primary_that_is_not_the_leader_runs_single_user_recovery_first() {
        CycleResult cycle = given().down(ControlData.State.IN_PRODUCTION).runCycle();
        cycle.begins(Rule.RECOVER_IN_SINGLE_USER_MODE, new PostgresTask.CrashRecovery());
        assertThat(cycle.memory().start().crashRecoveryTried()).isTrue();
        given().down(ControlData.State.SHUTTING_DOWN)
                .runCycle()
                .ends(Rule.RECOVER_IN_SINGLE_USER_MODE);
        given().down(ControlData.State.IN_CRASH_RECOVERY)
                .runCycle()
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
        CycleResult cycle = crashedBeforeFailover(Lsn.of(512), false, 1).runCycle();
        cycle.begins(Rule.START_STANDBY, new StartStandby(Upstream.none(), false, START));
        assertThat(cycle.memory().rewind()).isEqualTo(new RewindState.Check());
    }

    @Test
    void single_user_recovery_runs_if_the_data_could_diverge_or_leave_its_timeline() {
        for (Given given :
                List.of(
                        crashedBeforeFailover(Lsn.of(520), false, 1),
                        crashedBeforeFailover(null, false, 1),
                        crashedBeforeFailover(Lsn.of(512), true, 1),
                        crashedBeforeFailover(Lsn.of(512), false, 2))) {
            given.runCycle().ends(Rule.RECOVER_IN_SINGLE_USER_MODE);
        }
    }

    @Test
    void a_crashed_primary_waits_for_the_promotion_that_shows_the_fork_point() {
        crashedBeforeFailover(Lsn.of(512), false, 1)
                .member("b", m -> m.role(MemberRole.REPLICA))
                .runCycle()
                .holds(Rule.DIVERGENCE_UNKNOWN);
    }

    @Test
    void crash_recovery_is_tried_once_only() {
        given().down(ControlData.State.IN_PRODUCTION)
                .remember(m -> m.crashRecoveryTried = true)
                .runCycle()
                .ends(Rule.START_STANDBY);
    }

    @Test
    void single_user_recovery_runs_only_if_rewind_is_possible_or_there_is_no_leader() {
        Given noRewind = withoutRewind(given());
        noRewind.down(ControlData.State.IN_PRODUCTION).runCycle().ends(Rule.START_STANDBY);
        Given leaderless = withoutRewind(given()).leader(null);
        leaderless
                .down(ControlData.State.IN_PRODUCTION)
                .runCycle()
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
                .runCycle()
                .passes(Rule.COMPARE_WITH_LEADER);
    }

    @Test
    void a_start_that_failed_is_tried_again_after_a_while() {
        given().standbyDown()
                .ended(
                        new StartStandby(upstreamOf("b"), false, START),
                        new TaskResult.Failed("no space", true))
                .runCycle()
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
                .runCycle()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.REWIND)
                .begins(Rule.REWIND, new PostgresTask.Rewind(upstreamOf("b")));
    }

    @Test
    void rewinding_waits_for_the_leaders_first_checkpoint() {
        diverged()
                .member("b", m -> m.checkpointAfterPromote(false))
                .runCycle()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.WAIT_FOR_LEADER_CHECKPOINT);
    }

    @Test
    void a_voter_is_rewound_when_it_has_left_the_sync_key_or_after_ten_seconds() {
        Given voter = diverged().sync("b", "a,c", 1);
        voter.runCycle().ends(Rule.WAIT_TO_LEAVE_SYNC_KEY);
        voter.later(Duration.ofSeconds(10)).runCycle().ends(Rule.REWIND);

        diverged().sync("b", "a", 0).runCycle().ends(Rule.WAIT_TO_LEAVE_SYNC_KEY);
        diverged().sync("b", "c", 0).runCycle().ends(Rule.REWIND);
        diverged().sync("b", "a,c", 1).without("c").runCycle().ends(Rule.REWIND);
    }

    @Test
    void a_voter_waits_for_a_stopped_standby_whose_only_alarm_is_a_failed_callback() {
        besideStoppedStandby(AlarmCode.CALLBACK_FAILED)
                .runCycle()
                .ends(Rule.WAIT_TO_LEAVE_SYNC_KEY);
        besideStoppedStandby(AlarmCode.START_FAILED).runCycle().ends(Rule.REWIND);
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
                .runCycle()
                .goes(Rule.DIVERGENCE_UNKNOWN);
    }

    @Test
    void a_stopped_server_that_cannot_be_compared_yet_starts_without_an_upstream() {
        CycleResult cycle =
                given().down(Given.shutDown())
                        .compared(new Divergence.Undecided("no route"))
                        .runCycle();
        cycle.goes(Rule.COMPARE_WITH_LEADER, Rule.START_STANDBY).because("no route");
        assertThat(((PostgresTask.StartStandby) cycle.begun(Rule.START_STANDBY)).upstream())
                .isEqualTo(Upstream.none());
    }

    @Test
    void diverged_data_that_cannot_be_rewound_is_reinitialized_if_allowed() {
        Given g = withoutRewind(given());
        removing(g, false, true)
                .down(Given.shutDown())
                .compared(new Divergence.Diverged("beyond the fork"))
                .runCycle()
                .begins(Rule.CLONE_DIVERGED, new PostgresTask.Reinitialize(upstreamOf("b"), false));
    }

    @Test
    void diverged_data_that_can_be_neither_rewound_nor_removed_raises_an_alarm() {
        Given g = withoutRewind(given());
        g.down(Given.shutDown())
                .compared(new Divergence.Diverged("beyond the fork"))
                .runCycle()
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
    void a_failed_start_raises_an_alarm_with_its_cause() {
        String why = "could not access file \"postgis\": No such file or directory";
        Given broken = given().postgres(new LocalPostgres.Stopped(null, false, true, false, why));
        assertThat(alarm(broken, new RewindState.Unsuspected())).contains(why);
        assertThat(alarm(given().noData(), new RewindState.Unsuspected())).isNull();
    }

    private static @Nullable String alarm(Given given, RewindState state) {
        Observation seen = given.rewind(state).observation();
        return LocalProblems.of(seen, seen.memory()).stream()
                .map(Finding::text)
                .findFirst()
                .orElse(null);
    }

    @Test
    void a_rewind_that_failed_temporarily_is_retried() {
        CycleResult cycle =
                diverged()
                        .rewind(new RewindState.Needed("beyond the fork", true))
                        .ended(
                                new PostgresTask.Rewind(upstreamOf("b")),
                                new TaskResult.Failed("leader gone", true))
                        .runCycle();
        cycle.goes(Rule.START_FAILED);
        cycle.after().later(Duration.ofSeconds(2)).runCycle().ends(Rule.REWIND);
    }

    @Test
    void a_refused_rewind_is_tried_again_after_a_growing_pause() {
        PostgresTask rewind = new PostgresTask.Rewind(upstreamOf("b"));
        Given member = diverged().rewind(new RewindState.Needed("beyond the fork", true));
        member = member.ended(rewind, new TaskResult.Failed("no room", true)).runCycle().after();
        for (int seconds : List.of(4, 8, 16, 30, 30)) {
            member =
                    member.ended(rewind, new TaskResult.Failed("no room", true)).runCycle().after();
            member =
                    member.later(Duration.ofSeconds(seconds - 1))
                            .runCycle()
                            .ends(Rule.REWIND_FAILED)
                            .because("no room")
                            .after();
            member =
                    member.later(Duration.ofSeconds(1))
                            .runCycle()
                            .begins(Rule.REWIND, rewind)
                            .after();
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
            member = member.ended(copy, new TaskResult.Failed("no room", true)).runCycle().after();
        }
        member = member.later(Duration.ofSeconds(7)).runCycle().ends(Rule.CLONE_FAILED).after();
        member.request(new OperatorRequest.Reinitialize(false, false))
                .runCycle()
                .ends(Rule.REINITIALIZE);
    }

    @Test
    void a_rewind_from_another_source_is_not_delayed() {
        PostgresTask earlier = new PostgresTask.Rewind(upstreamOf("c"));
        Given member = diverged().rewind(new RewindState.Needed("beyond the fork", true));
        for (int i = 0; i < 5; i++) {
            member =
                    member.ended(earlier, new TaskResult.Failed("no room", true))
                            .runCycle()
                            .after();
        }
        member.later(Duration.ofSeconds(2)).runCycle().ends(Rule.REWIND);
    }

    @Test
    void after_a_rewind_the_server_starts_without_another_comparison() {
        given().down(Given.shutDown())
                .rewind(new RewindState.Needed("beyond the fork", true))
                .ended(new PostgresTask.Rewind(upstreamOf("b")), TaskResult.success())
                .runCycle()
                .goes(Rule.START_STANDBY);
    }

    @Test
    void a_permanently_failed_rewind_is_followed_by_a_reinitialization_if_allowed() {
        Given failed = given().down(Given.shutDown()).rewind(new RewindState.Failed("no space"));
        removing(failed, true, false)
                .runCycle()
                .begins(
                        Rule.CLONE_AFTER_REWIND_FAILED,
                        new PostgresTask.Reinitialize(upstreamOf("b"), false));
    }

    @Test
    void a_permanently_failed_rewind_raises_an_alarm_if_reinitialization_is_not_allowed() {
        given().down(Given.shutDown())
                .rewind(new RewindState.Failed("no space"))
                .runCycle()
                .goes(Rule.START_STANDBY)
                .because("ALARM");
    }

    @Test
    void the_rewind_state_is_reset_once_the_standby_streams() {
        CycleResult cycle = given().rewind(new RewindState.Rewound()).runCycle();
        assertThat(cycle.memory().rewind()).isEqualTo(new RewindState.Unsuspected());
    }

    @Test
    void unrewindable_data_is_neither_started_nor_rewound() {
        given().down(Given.shutDown())
                .compared(new Divergence.Diverged("two branches", false))
                .runCycle()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.DIVERGED_FOR_GOOD)
                .because("ALARM");
    }

    @Test
    void unrewindable_data_is_not_started_without_a_leader() {
        given().nobodyLeads()
                .down(Given.shutDown())
                .rewind(new RewindState.Needed("two branches", false))
                .runCycle()
                .goes(Rule.DIVERGED_FOR_GOOD)
                .because("ALARM");
    }

    @Test
    void unrewindable_data_is_reinitialized_if_allowed() {
        removing(given(), true, false)
                .down(Given.shutDown())
                .compared(new Divergence.Diverged("two branches", false))
                .runCycle()
                .ends(Rule.CLONE_DIVERGED);
    }

    /// The data is still there, and so is what was found out about it.
    @Test
    void a_refused_reinitialization_is_retried_in_a_later_cycle() {
        TaskResult refused = new TaskResult.Failed("no pg_hba.conf entry", true);
        removing(given(), true, false)
                .down(Given.shutDown())
                .rewind(new RewindState.Needed("two branches", false))
                .ended(new PostgresTask.Reinitialize(upstreamOf("b"), false), refused)
                .runCycle()
                .ends(Rule.CLONE_FAILED);
    }

    @Test
    void unrewindable_data_can_be_reinitialized_on_request() {
        given().rewind(new RewindState.Needed("two branches", false))
                .request(new OperatorRequest.Reinitialize(false, false))
                .runCycle()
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
                .runCycle()
                .begins(Rule.START_STANDBY_LEADER, new StartStandby(REMOTE, true, START));
    }

    @Test
    void a_standby_leader_that_crashed_as_a_primary_runs_crash_recovery_first() {
        given().standbyCluster()
                .iLead()
                .down(ControlData.State.IN_PRODUCTION)
                .runCycle()
                .begins(Rule.RECOVER_IN_SINGLE_USER_MODE, new PostgresTask.CrashRecovery());
    }

    @Test
    void without_a_leader_members_of_a_standby_cluster_start_as_standbys_of_the_remote_source() {
        given().standbyCluster()
                .leader(null)
                .standbyDown()
                .runCycle()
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
                .runCycle()
                .ends(Rule.START_STANDBY)
                .because("ALARM");
    }

    // ---- pause

    @Test
    void in_pause_a_server_that_is_down_stays_down() {
        given().paused().standbyDown().runCycle().goes(Rule.DOWN_IN_PAUSE);
    }

    @Test
    void in_pause_a_server_that_was_stopped_for_a_reinitialization_is_started() {
        given().paused()
                .standbyDown()
                .ended(new PostgresTask.Reinitialize(upstreamOf("b"), false), TaskResult.success())
                .runCycle()
                .begins(Rule.START_STANDBY, new StartStandby(upstreamOf("b"), false, START));
    }

    @Test
    void in_pause_a_leader_whose_server_is_down_releases_the_lease() {
        given().paused()
                .iLead()
                .down(Given.shutDown())
                .runCycle()
                .goes(Rule.RELEASE_DOWN_IN_PAUSE, Rule.DOWN_IN_PAUSE);
    }

    @Test
    void in_pause_a_former_leader_is_started_again_after_a_switchover() {
        Given demoted =
                given().paused()
                        .iLead()
                        .steppingDown(SteppingDown.Why.SWITCHOVER, "b", Duration.ZERO, false)
                        .rewind(new RewindState.Check())
                        .peer("b", standbyAt(1100))
                        .down(Given.shutDown());
        CycleResult released = demoted.runCycle();
        released.goes(Rule.ASK_SUCCESSORS, Rule.RELEASE_STEPPING_DOWN, Rule.WAIT_FOR_SUCCESSOR);
        released.after().leader("b").runCycle().ends(Rule.START_STANDBY);
    }

    @Test
    void in_pause_a_former_leader_is_started_again_even_if_nobody_takes_over() {
        given().paused()
                .leader(null)
                .steppingDown(SteppingDown.Why.SWITCHOVER, "b", Duration.ofSeconds(3), true)
                .down(Given.shutDown())
                .runCycle()
                .begins(Rule.START_STANDBY, new StartStandby(Upstream.none(), false, START));
    }

    @Test
    void in_pause_the_leader_keeps_the_lease_if_the_candidate_lacks_wal_after_the_maximum_gap() {
        given().paused()
                .iLead()
                .steppingDownWithin5s()
                .later(Duration.ofSeconds(5))
                .down(Given.shutDown())
                .peer("b", standbyAt(999))
                .runCycle()
                .ends(Rule.GO_ON_LEADING);
    }

    @Test
    void in_pause_a_start_that_failed_is_not_repeated_at_once() {
        CycleResult failed =
                given().paused()
                        .remember(m -> m.startOwed = true)
                        .standbyDown()
                        .rewind(new RewindState.Check())
                        .ended(
                                new StartStandby(upstreamOf("b"), false, START),
                                new TaskResult.Failed("bad parameter", true))
                        .runCycle();
        failed.holds(Rule.START_FAILED);
        failed.after().runCycle().holds(Rule.START_FAILED);
        failed.after().later(Duration.ofSeconds(2)).runCycle().ends(Rule.START_STANDBY);
    }

    @Test
    void in_pause_a_server_that_stopped_for_another_reason_stays_down() {
        given().paused()
                .iLead()
                .steppingDown(SteppingDown.Why.FAILED_POSTGRES, null, Duration.ZERO, false)
                .down(Given.shutDown())
                .runCycle()
                .goes(Rule.RELEASE_DOWN_IN_PAUSE, Rule.DOWN_IN_PAUSE);
    }

    @Test
    void in_pause_a_server_whose_rewind_failed_stays_down() {
        given().paused()
                .standbyDown()
                .rewind(new RewindState.Failed("no space"))
                .runCycle()
                .goes(Rule.DOWN_IN_PAUSE);
    }

    @Test
    void the_end_of_a_pause_forgets_what_was_known_of_divergence() {
        CycleResult cycle =
                given().remember(
                                m -> {
                                    m.wasPaused = true;
                                    m.rewind = new RewindState.Failed("no space");
                                })
                        .runCycle();
        assertThat(cycle.memory().rewind()).isEqualTo(new RewindState.Unsuspected());
        assertThat(cycle.memory().agent().wasPaused()).isFalse();
    }

    @Test
    void the_position_is_remembered_between_cycles() {
        CycleResult cycle =
                given().remember(
                                m -> m.wal = new StandbyState.WalProgress(Lsn.of(900), false, null))
                        .runCycle();
        assertThat(cycle.memory().standby().wal())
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
                            .runCycle()
                            .after()
                            .idle();
        }
        return member;
    }

    @Test
    void a_server_that_keeps_crashing_is_started_less_and_less_often() {
        crashedAfter(4).runCycle().ends(Rule.START_STANDBY);
        crashedAfter(5).later(Duration.ofSeconds(3)).runCycle().holds(Rule.START_FAILED);
        crashedAfter(5).later(Duration.ofSeconds(4)).runCycle().ends(Rule.START_STANDBY);
        crashedAfter(7).later(Duration.ofSeconds(15)).runCycle().holds(Rule.START_FAILED);
        crashedAfter(70).later(Duration.ofSeconds(30)).runCycle().ends(Rule.START_STANDBY);
    }

    @Test
    void a_server_that_has_stayed_up_is_started_at_once() {
        crashedAfter(9)
                .later(Duration.ofSeconds(10))
                .postgres(Given.streaming(1, 1000, upstreamOf("b")))
                .runCycle()
                .after()
                .standbyDown()
                .runCycle()
                .ends(Rule.START_STANDBY);
    }

    @Test
    void a_leader_that_keeps_crashing_hands_over_instead_of_waiting() {
        crashedAfter(5)
                .iLead()
                .peer("b", PeerAnswerBuilder.standbyAt(1000))
                .runCycle()
                .passes(Rule.RELEASE_CRASHED);
    }
}
