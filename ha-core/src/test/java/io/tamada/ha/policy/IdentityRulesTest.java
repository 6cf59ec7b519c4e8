package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.FOREIGN;
import static io.tamada.ha.policy.Given.SYSTEM;
import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.standby;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.OperatorRequest;
import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import org.junit.jupiter.api.Test;

/// Tests the check that the local data belongs to this cluster.
class IdentityRulesTest {

    private static Given foreign() {
        return given().initialization(new Initialization.Done(FOREIGN));
    }

    private static final PostgresTask.Stop STOP =
            new PostgresTask.Stop(
                    PostgresTask.Stop.Mode.FAST, false, null, PostgresTask.Stop.Reason.SHUTDOWN);

    @Test
    void a_server_of_another_cluster_is_stopped_and_the_agent_exits() {
        foreign().primary().runCycle().begins(Rule.STOP_FOREIGN, STOP);
        foreign().down(Given.shutDown()).runCycle().exits(Rule.FOREIGN_DATA, 1);
    }

    @Test
    void the_agent_exits_even_if_a_server_of_another_cluster_cannot_be_stopped() {
        foreign()
                .primary()
                .ended(STOP, new TaskResult.Failed("hangs", true))
                .runCycle()
                .exits(Rule.FOREIGN_DATA, 1);
    }

    @Test
    void a_leader_with_data_of_another_cluster_stops_and_releases_the_lease() {
        foreign().iLead().primary().runCycle().ends(Rule.STOP_FOREIGN);
        foreign()
                .iLead()
                .down(Given.shutDown())
                .runCycle()
                .goes(Rule.FOREIGN_LEADER, Rule.FOREIGN_DATA);
    }

    @Test
    void in_pause_a_leader_with_data_of_another_cluster_only_releases_the_lease() {
        foreign()
                .paused()
                .iLead()
                .primary()
                .runCycle()
                .goes(Rule.FOREIGN_LEADER, Rule.PRIMARY_WITHOUT_LEASE_IN_PAUSE);
    }

    @Test
    void in_pause_a_standby_with_data_of_another_cluster_is_only_reported() {
        foreign().paused().runCycle().goes(Rule.FOLLOWS).because("does not match the cluster");
    }

    @Test
    void broken_data_waits_for_an_operator() {
        given().down((ControlData) null).runCycle().goes(Rule.DATA_BROKEN);
    }

    @Test
    void a_leader_with_a_damaged_control_file_releases_the_lease() {
        given().iLead()
                .down((ControlData) null)
                .runCycle()
                .goes(Rule.RELEASE_BROKEN_DATA, Rule.DATA_BROKEN);
    }

    @Test
    void broken_data_can_be_replaced_on_request() {
        given().down((ControlData) null)
                .request(new OperatorRequest.Reinitialize(false, false))
                .runCycle()
                .ends(Rule.REINITIALIZE);
    }

    @Test
    void a_primary_writes_its_system_identifier_to_an_empty_dcs() {
        CycleResult cycle =
                given().initialization(new Initialization.Absent())
                        .leader(null)
                        .primary()
                        .runCycle();
        assertThat(cycle.coordinated(Rule.CLAIM_CLUSTER))
                .isEqualTo(
                        new CoordinationStep.Write(
                                new DcsEntry.Initialize(SYSTEM), Precondition.absent()));
        cycle.passes(Rule.RETAKE_LEASE);
    }

    @Test
    void a_leader_rewrites_an_unreadable_initialize_key() {
        CycleResult cycle =
                given().initialization(new Initialization.Unreadable("?"))
                        .iLead()
                        .primary()
                        .runCycle();
        assertThat(cycle.coordinated(Rule.CLAIM_CLUSTER))
                .isEqualTo(
                        new CoordinationStep.Write(
                                new DcsEntry.Initialize(SYSTEM), Precondition.whatever()));
    }

    @Test
    void a_stopped_server_claims_an_unclaimed_cluster() {
        given().initialization(new Initialization.Absent())
                .leader(null)
                .down(Given.shutDown())
                .runCycle()
                .passes(Rule.CLAIM_CLUSTER);
    }

    @Test
    void an_agent_that_starts_on_a_standby_before_the_primarys_exits_and_leaves_it_running() {
        given().initialization(new Initialization.Absent())
                .leader(null)
                .postgres(standby(1, 1000, Upstream.none(), null))
                .remember(m -> m.lastHealthy = null)
                .runCycle()
                .exits(Rule.PRIMARY_FIRST, 1);
    }

    @Test
    void a_standby_started_during_a_dcs_outage_claims_the_cluster() {
        given().initialization(new Initialization.Absent())
                .leader(null)
                .postgres(standby(1, 1000, Upstream.none(), null))
                .remember(m -> {
                    m.lastHealthy = null;
                    m.startedWithoutStore = true;
                })
                .runCycle()
                .passes(Rule.CLAIM_CLUSTER);
    }

    @Test
    void a_standby_that_has_seen_a_leader_claims_the_cluster() {
        given().nobodyLeads()
                .initialization(new Initialization.Absent())
                .runCycle()
                .passes(Rule.CLAIM_CLUSTER);
    }

    @Test
    void a_follower_leaves_the_claim_to_the_leader() {
        given().initialization(new Initialization.Absent()).runCycle().goes(Rule.FOLLOWS);
    }
}
