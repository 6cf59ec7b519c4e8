package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.standby;
import static io.tamada.ha.policy.Given.upstreamOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.LeaseRequest;
import io.tamada.ha.dcs.LeaseResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.StandbyCluster;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.state.BootstrapState;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the rules for a cluster that does not exist yet, and for a member without data.
class BootstrapRulesTest {

    private static Given unborn() {
        return given().noData()
                .leader(null)
                .initialization(new Initialization.Absent())
                .remember(m -> m.lastHealthy = null);
    }

    private static final Initialization CLAIMED = new Initialization.InProgress(Revision.of(7));

    private static final StandbyCluster SOURCE =
            new StandbyCluster("far", 5432, null, List.of(), null, null, null);

    // ---- the race

    @Test
    void the_first_member_acquires_the_initialize_key_and_bootstraps() {
        CycleResult cycle = unborn().runCycle();
        cycle.goes(Rule.WIN_BOOTSTRAP, Rule.BOOTSTRAP)
                .begins(Rule.BOOTSTRAP, new PostgresTask.Initialize());
        assertThat(cycle.coordinated(Rule.WIN_BOOTSTRAP))
                .isEqualTo(
                        new CoordinationStep.Write(
                                new DcsEntry.Initialize(null), Precondition.absent()));
        assertThat(cycle.memory().bootstrap().phase()).isEqualTo(BootstrapState.Phase.CREATING);
    }

    @Test
    void a_member_that_loses_the_bootstrap_race_waits() {
        unborn().refuses(Rule.WIN_BOOTSTRAP)
                .runCycle()
                .goes(Rule.WIN_BOOTSTRAP, Rule.WAIT_FOR_BOOTSTRAP);
    }

    @Test
    void the_leader_of_a_standby_cluster_is_copied_from_the_remote_source() {
        unborn().standbyCluster()
                .runCycle()
                .begins(
                        Rule.BOOTSTRAP_STANDBY_LEADER,
                        new PostgresTask.Clone(new Upstream.Remote(SOURCE), false));
    }

    @Test
    void a_member_that_may_not_bootstrap_waits() {
        unborn().tag("nofailover", true).runCycle().goes(Rule.WAIT_FOR_BOOTSTRAP);
        Given noSection = unborn();
        noSection
                .settings(s ->
                        new MemberSettings(
                                s.name(),
                                s.apiUrl(),
                                s.connUrl(),
                                s.tags(),
                                false,
                                true,
                                false,
                                false,
                                false,
                                false))
                .runCycle()
                .goes(Rule.WAIT_FOR_BOOTSTRAP);
    }

    @Test
    void members_wait_while_another_member_bootstraps() {
        unborn().initialization(CLAIMED).runCycle().goes(Rule.WAIT_FOR_BOOTSTRAP);
    }

    private static Given claimed() {
        return unborn().initialization(CLAIMED)
                .member("a", m -> m.state(PostgresState.STOPPED))
                .without("b")
                .without("c")
                .remember(m -> m.lastHealthy = null);
    }

    @Test
    void an_abandoned_bootstrap_can_be_taken_over_after_one_ttl() {
        CycleResult first = claimed().runCycle();
        first.goes(Rule.WAIT_FOR_BOOTSTRAP)
                .after()
                .later(Given.TTL.minusSeconds(1))
                .runCycle()
                .goes(Rule.WAIT_FOR_BOOTSTRAP)
                .after()
                .later(Duration.ofSeconds(1))
                .runCycle()
                .goes(Rule.BOOTSTRAP_ABANDONED, Rule.WIN_BOOTSTRAP, Rule.BOOTSTRAP);
    }

    @Test
    void a_bootstrap_is_left_alone_while_a_member_works_on_it() {
        Given busy =
                claimed().member("c", m -> m.state(PostgresState.INITIALIZING)).runCycle().after();
        busy.later(Given.TTL.multipliedBy(9)).runCycle().goes(Rule.WAIT_FOR_BOOTSTRAP);
    }

    @Test
    void a_new_bootstrap_attempt_restarts_the_timeout() {
        Given again =
                claimed()
                        .runCycle()
                        .after()
                        .later(Given.TTL)
                        .initialization(new Initialization.InProgress(Revision.of(8)));
        again.runCycle().goes(Rule.WAIT_FOR_BOOTSTRAP);
    }

    // ---- a copy

    @Test
    void an_empty_member_is_copied_from_the_leader() {
        given().noData()
                .runCycle()
                .begins(Rule.CLONE, new PostgresTask.Clone(upstreamOf("b"), false));
    }

    @Test
    void a_member_tagged_clonefrom_is_preferred_as_source() {
        given().noData()
                .member("c", m -> m.tags(new Tags(Map.of("clonefrom", true))))
                .runCycle()
                .begins(Rule.CLONE, new PostgresTask.Clone(upstreamOf("c"), false));
        given().noData()
                .member(
                        "c",
                        m ->
                                m.tags(new Tags(Map.of("clonefrom", true)))
                                        .state(PostgresState.STARTING))
                .runCycle()
                .begins(Rule.CLONE, new PostgresTask.Clone(upstreamOf("b"), false));
    }

    @Test
    void a_leader_that_does_not_run_or_publish_yet_is_no_source() {
        given().noData().without("b").runCycle().goes(Rule.WAIT_FOR_BOOTSTRAP);
        given().noData()
                .member("b", m -> m.state(PostgresState.STARTING))
                .runCycle()
                .goes(Rule.WAIT_FOR_BOOTSTRAP);
    }

    @Test
    void a_member_is_never_copied_from_itself() {
        given().noData()
                .leader("a")
                .deniesLease(Rule.LEASE_REGAINED)
                .runCycle()
                .goes(Rule.LEASE_REGAINED, Rule.WAIT_FOR_BOOTSTRAP);
    }

    @Test
    void a_clone_and_a_start_use_the_newest_configuration() {
        given().notConfigured().noData().runCycle().goes(Rule.CONFIGURE, Rule.CLONE);
        given().notConfigured().standbyDown().runCycle().passes(Rule.CONFIGURE);
    }

    @Test
    void a_copy_that_failed_is_tried_again_a_cycle_later() {
        given().noData()
                .ended(
                        new PostgresTask.Clone(upstreamOf("b"), false),
                        new TaskResult.Failed("no space", true))
                .runCycle()
                .goes(Rule.CLONE_FAILED)
                .because("no space");
    }

    @Test
    void some_replica_creation_methods_need_no_leader() {
        Given g = given().noData().leader(null);
        g.settings(s ->
                        new MemberSettings(
                                s.name(),
                                s.apiUrl(),
                                s.connUrl(),
                                s.tags(),
                                true,
                                true,
                                false,
                                false,
                                false,
                                true))
                .runCycle()
                .begins(Rule.CLONE_WITHOUT_LEADER, new PostgresTask.Clone(Upstream.none(), false));
    }

    @Test
    void no_replica_is_created_while_the_cluster_is_bootstrapped() {
        Given g = unborn().initialization(CLAIMED);
        g.settings(s ->
                        new MemberSettings(
                                s.name(),
                                s.apiUrl(),
                                s.connUrl(),
                                s.tags(),
                                true,
                                true,
                                false,
                                false,
                                false,
                                true))
                .runCycle()
                .goes(Rule.WAIT_FOR_BOOTSTRAP);
    }

    // ---- no data, and yet

    @Test
    void a_leader_without_data_releases_the_lease() {
        given().iLead().noData().runCycle().passes(Rule.RELEASE_WITHOUT_DATA);
    }

    @Test
    void unreadable_data_is_left_alone() {
        given().postgres(new LocalPostgres.NoData("permission denied"))
                .runCycle()
                .goes(Rule.DATA_UNREADABLE)
                .because("permission denied");
    }

    @Test
    void in_pause_an_empty_member_stays_empty() {
        unborn().paused().runCycle().goes(Rule.EMPTY_IN_PAUSE);
    }

    // ---- the winner's way

    private static Given making(BootstrapState.Phase phase) {
        return unborn().initialization(CLAIMED)
                .store(v -> v.config(null).status(ClusterStatus.UNKNOWN))
                .configMissing()
                .remember(m -> m.bootstrap = phase);
    }

    @Test
    void a_new_cluster_is_published_after_the_keys_of_an_earlier_one_are_deleted() {
        CycleResult cycle = making(BootstrapState.Phase.FINISHED).primary().history(500).runCycle();
        assertThat(cycle.rules())
                .containsSubsequence(Rule.DELETE_LEFTOVER_KEY, Rule.BOOTSTRAP_IDENTITY);
        assertThat(cycle.after().view.timeline()).isZero();
    }

    @Test
    void post_bootstrap_runs_once_the_new_server_is_up() {
        making(BootstrapState.Phase.CREATING)
                .primary()
                .ended(new PostgresTask.Initialize(), TaskResult.success())
                .runCycle()
                .begins(Rule.POST_BOOTSTRAP, new PostgresTask.FinishBootstrap());
    }

    @Test
    void the_end_of_a_point_in_time_recovery_is_waited_for() {
        making(BootstrapState.Phase.STARTED)
                .postgres(standby(1, 1000, Upstream.none(), null))
                .runCycle()
                .goes(Rule.WAIT_FOR_RECOVERY_END);
        making(BootstrapState.Phase.STARTED)
                .starting(false, Duration.ZERO)
                .runCycle()
                .goes(Rule.WAIT_FOR_RECOVERY_END);
        making(BootstrapState.Phase.CREATING)
                .starting(false, Duration.ofMinutes(1))
                .ended(new PostgresTask.Initialize(), new TaskResult.StillStarting())
                .runCycle()
                .goes(Rule.WAIT_FOR_RECOVERY_END);
    }

    @Test
    void a_bootstrap_fails_if_the_new_server_stays_unresponsive() {
        making(BootstrapState.Phase.STARTED)
                .unresponsive(true, Duration.ofSeconds(299))
                .runCycle()
                .goes(Rule.UNRESPONSIVE);
        making(BootstrapState.Phase.STARTED)
                .unresponsive(true, Duration.ofMinutes(5))
                .runCycle()
                .passes(Rule.BOOTSTRAP_CANCEL)
                .begins(Rule.BOOTSTRAP_DISCARD, new PostgresTask.DiscardBootstrap());
    }

    @Test
    void one_slow_response_does_not_fail_a_bootstrap_whatever_primary_start_timeout_is() {
        making(BootstrapState.Phase.STARTED)
                .config("primary_start_timeout", 0)
                .unresponsive(true, Duration.ZERO)
                .runCycle()
                .goes(Rule.UNRESPONSIVE);
    }

    @Test
    void a_new_cluster_publishes_its_identifier_then_its_configuration_then_its_leader() {
        CycleResult cycle =
                making(BootstrapState.Phase.CREATING)
                        .primary()
                        .remember(m -> m.bootstrap = BootstrapState.Phase.STARTED)
                        .ended(new PostgresTask.FinishBootstrap(), TaskResult.success())
                        .runCycle();
        cycle.goes(
                Rule.BOOTSTRAP_GUARD,
                Rule.BOOTSTRAP_IDENTITY,
                Rule.BOOTSTRAP_CONFIG,
                Rule.BOOTSTRAP_LEAD,
                Rule.BOOTSTRAPPED,
                Rule.LEADS);
        assertThat(cycle.coordinated(Rule.BOOTSTRAP_LEAD))
                .isEqualTo(new CoordinationStep.Acquire(LeaseRequest.Mode.TAKE));
        assertThat(cycle.ordered(Rule.BOOTSTRAPPED))
                .isEqualTo(new PostgresOrder.AssumeRole(MemberRole.PRIMARY));
        assertThat(cycle.memory().bootstrap().phase()).isEqualTo(BootstrapState.Phase.NONE);
    }

    @Test
    void a_failed_publication_of_the_new_cluster_is_retried() {
        Given g = making(BootstrapState.Phase.FINISHED).primary();
        g.refuses(Rule.BOOTSTRAP_CONFIG)
                .runCycle()
                .goes(
                        Rule.BOOTSTRAP_GUARD,
                        Rule.BOOTSTRAP_IDENTITY,
                        Rule.BOOTSTRAP_CONFIG,
                        Rule.BOOTSTRAP_TELL_AGAIN);
        making(BootstrapState.Phase.FINISHED)
                .primary()
                .leaseSays(Rule.BOOTSTRAP_LEAD, new LeaseResult.Unknown("timeout"))
                .runCycle()
                .ends(Rule.BOOTSTRAP_TELL_AGAIN);
    }

    @Test
    void a_new_standby_leader_is_started_and_published() {
        CycleResult cycle =
                making(BootstrapState.Phase.CREATING)
                        .standbyCluster()
                        .standbyDown()
                        .ended(
                                new PostgresTask.Clone(new Upstream.Remote(SOURCE), false),
                                TaskResult.success())
                        .runCycle();
        cycle.begins(
                Rule.START_STANDBY_LEADER,
                new PostgresTask.StartStandby(
                        new Upstream.Remote(SOURCE), true, Duration.ofMinutes(5)));
        CycleResult announced =
                cycle.after()
                        .postgres(standby(1, 1000, new Upstream.Remote(SOURCE), "streaming"))
                        .runCycle();
        announced.passes(Rule.BOOTSTRAP_LEAD).ends(Rule.LEADS_STANDBY_CLUSTER);
        assertThat(announced.ordered(Rule.BOOTSTRAPPED))
                .isEqualTo(new PostgresOrder.AssumeRole(MemberRole.STANDBY_LEADER));
    }

    @Test
    void a_bootstrap_that_failed_frees_the_key_and_moves_the_data_aside() {
        CycleResult cycle =
                making(BootstrapState.Phase.CREATING)
                        .ended(
                                new PostgresTask.Initialize(),
                                new TaskResult.Failed("no space", false))
                        .runCycle();
        cycle.goes(Rule.BOOTSTRAP_CANCEL, Rule.BOOTSTRAP_DISCARD);
        assertThat(cycle.after().view.initialization()).isEqualTo(new Initialization.Absent());
        cycle.after()
                .ended(new PostgresTask.DiscardBootstrap(), TaskResult.success())
                .runCycle()
                .exits(Rule.BOOTSTRAP_FAILED, 1);
    }

    @Test
    void a_bootstrap_fails_if_the_server_stops_before_it_completes() {
        making(BootstrapState.Phase.STARTED)
                .down(Given.shutDown())
                .runCycle()
                .passes(Rule.BOOTSTRAP_CANCEL);
        making(BootstrapState.Phase.FINISHED)
                .down(Given.shutDown())
                .runCycle()
                .passes(Rule.BOOTSTRAP_CANCEL);
        making(BootstrapState.Phase.CREATING).runCycle().passes(Rule.BOOTSTRAP_CANCEL);
    }

    @Test
    void no_cluster_is_published_without_the_required_watchdog() {
        making(BootstrapState.Phase.FINISHED)
                .primary()
                .watchdogFails()
                .runCycle()
                .goes(Rule.BOOTSTRAP_GUARD, Rule.BOOTSTRAP_CANCEL, Rule.BOOTSTRAP_DISCARD);
    }

    @Test
    void a_cluster_that_appeared_during_the_bootstrap_is_neither_overwritten_nor_deleted() {
        CycleResult claimed =
                making(BootstrapState.Phase.FINISHED)
                        .primary()
                        .initialization(new Initialization.Done(Given.FOREIGN))
                        .runCycle();
        claimed.goes(Rule.BOOTSTRAP_DISCARD);
        making(BootstrapState.Phase.FINISHED)
                .primary()
                .leader("b")
                .runCycle()
                .goes(Rule.BOOTSTRAP_DISCARD);
    }

    @Test
    void a_dcs_without_keys_means_that_the_cluster_does_not_exist_yet() {
        assertThat(ClusterView.EMPTY.isLeaderless()).isTrue();
        assertThat(ClusterView.EMPTY.initialization()).isEqualTo(new Initialization.Absent());
    }
}
