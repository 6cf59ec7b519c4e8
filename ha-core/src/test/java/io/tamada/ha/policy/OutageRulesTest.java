package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.HeldLease;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.policy.state.BootstrapState;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.policy.state.SteppingDown;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.PostgresTask.Stop;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Tests the rules for an unreachable DCS.
class OutageRulesTest {

    private static Given leader(Duration left) {
        return given().iLeadFor(left).primary().storeSilent();
    }

    // ---- without failsafe mode

    @Test
    void a_standby_waits_for_the_dcs() {
        given().storeSilent().runCycle().goes(Rule.STORE_SILENT);
    }

    @Test
    void a_stopped_server_is_started_to_serve_reads() {
        given().storeSilent().standbyDown().runCycle().goes(Rule.START_READ_ONLY);
        given().storeSilent()
                .down(ControlData.State.IN_PRODUCTION)
                .runCycle()
                .goes(Rule.START_READ_ONLY);
    }

    @Test
    void data_from_another_branch_is_not_started_to_serve_reads() {
        given().storeSilent()
                .standbyDown()
                .rewind(new RewindState.Needed("two branches", false))
                .runCycle()
                .goes(Rule.STORE_SILENT);
    }

    @Test
    void a_new_agent_waits_for_the_dcs_before_it_starts_the_server() {
        Given started = given().storeSilent().standbyDown();
        started.remember(m -> m.firstTurnNanos = started.now).runCycle().goes(Rule.STORE_SILENT);
        started.later(Given.TTL).runCycle().goes(Rule.START_READ_ONLY);
    }

    @Test
    void a_server_that_crashed_under_the_lease_waits_to_be_primary_again() {
        given().iLead()
                .storeSilent()
                .down(ControlData.State.IN_PRODUCTION)
                .runCycle()
                .goes(Rule.STORE_SILENT);
    }

    @Test
    void a_primary_keeps_running_while_its_lease_lasts() {
        leader(Duration.ofSeconds(6)).runCycle().goes(Rule.STORE_SILENT_LEASE_LASTS);
    }

    @Test
    void a_primary_runs_another_cycle_before_its_lease_expires() {
        leader(Duration.ofMillis(5400))
                .runCycle()
                .goes(Rule.STORE_SILENT_LEASE_LASTS)
                .holdsFor(Duration.ofMillis(400));
    }

    @Test
    void a_primary_stops_before_its_lease_ends() {
        CycleResult cycle = leader(Duration.ofSeconds(5)).runCycle();
        cycle.begins(
                Rule.STOP_BEFORE_EDGE,
                new Stop(Stop.Mode.FAST, false, Duration.ofMillis(2250), Stop.Reason.STORE_SILENT));
        assertThat(cycle.memory().rewind()).isEqualTo(new RewindState.Check());
        assertThat(cycle.memory().steppingDown()).isNotNull();
    }

    @Test
    void a_watchdog_margin_shortens_the_stop_and_the_consent() {
        Given renewing = leader(Duration.ofSeconds(4));
        Given late = leader(Duration.ofMillis(1500));
        Given consented = failsafe(Duration.ofSeconds(4)).consents("b").consents("c");
        List.of(renewing, late, consented)
                .forEach(each -> each.watchdogMargin = Duration.ofSeconds(15));

        renewing.runCycle().goes(Rule.STORE_SILENT_LEASE_LASTS);
        late.runCycle()
                .begins(
                        Rule.STOP_BEFORE_EDGE,
                        new Stop(
                                Stop.Mode.FAST,
                                false,
                                Duration.ofMillis(500),
                                Stop.Reason.STORE_SILENT));
        assertThat(consented.runCycle().memory().lease().consentUntilNanos())
                .isEqualTo(given().now + Duration.ofSeconds(15).toNanos());
    }

    @Test
    void a_primary_that_stops_is_waited_for_until_the_last_moment() {
        Given stopping =
                leader(Duration.ofSeconds(1))
                        .running(
                                new Stop(
                                        Stop.Mode.FAST,
                                        false,
                                        Duration.ofMillis(2250),
                                        Stop.Reason.STORE_SILENT));
        stopping.runCycle().goes(Rule.STOPS_BEFORE_EDGE);
    }

    @Test
    void a_slow_shutdown_for_a_switchover_is_not_left_to_the_lease_guard() {
        Stop slow = new Stop(Stop.Mode.FAST, true, Duration.ofMinutes(1), Stop.Reason.SWITCHOVER);
        leader(Duration.ofSeconds(4)).running(slow).runCycle().goes(Rule.STOPS_BEFORE_EDGE);
        leader(Duration.ofSeconds(2)).running(slow).runCycle().fences(Rule.FENCE_AT_EDGE);
    }

    @Test
    void a_primary_that_still_runs_at_the_last_moment_is_stopped_by_force() {
        leader(Duration.ofMillis(500)).runCycle().fences(Rule.FENCE_AT_EDGE);
    }

    @Test
    void a_primary_without_a_lease_is_stopped_by_force() {
        given().leader("a").primary().storeSilent().runCycle().fences(Rule.FENCE_AT_EDGE);
    }

    private static Given promoting(Duration left) {
        Given g = leader(left);
        HeldLease lease = Objects.requireNonNull(g.observation().lease());
        return g.postgres(Given.standby(1, 1000, null, null))
                .running(new PostgresTask.Promote(lease, Duration.ofMinutes(1)));
    }

    @Test
    void a_running_promotion_is_checked_again_when_its_stop_is_due() {
        promoting(Duration.ofMillis(5300)).runCycle().holdsFor(Duration.ofMillis(300));
    }

    @Test
    void a_promotion_under_way_is_stopped_by_force() {
        promoting(Duration.ofSeconds(5)).runCycle().fences(Rule.FENCE_AT_EDGE);
    }

    @Test
    void in_pause_a_primary_keeps_running() {
        leader(Duration.ZERO).paused().runCycle().goes(Rule.STORE_SILENT);
    }

    @Test
    void a_bootstrap_waits_for_the_dcs() {
        given().primary()
                .storeSilent()
                .remember(m -> m.bootstrap = BootstrapState.Phase.FINISHED)
                .runCycle()
                .goes(Rule.STORE_SILENT_DURING_BOOTSTRAP);
    }

    // ---- after stopping

    private static Given stopped() {
        return given().leader("a")
                .storeSilent()
                .down(Given.shutDown())
                .steppingDown(SteppingDown.Why.STORE_SILENT, null, Duration.ofSeconds(9), false);
    }

    @Test
    void a_primary_stopped_by_a_dcs_outage_is_started_to_serve_reads() {
        stopped()
                .runCycle()
                .begins(
                        Rule.START_READ_ONLY,
                        new PostgresTask.StartStandby(
                                Upstream.none(), false, Duration.ofMinutes(5)));
    }

    @Test
    void a_server_stopped_for_another_reason_stays_down_while_the_dcs_is_unreachable() {
        stopped()
                .steppingDown(SteppingDown.Why.SWITCHOVER, "b", Duration.ofSeconds(9), true)
                .runCycle()
                .goes(Rule.STORE_SILENT);
    }

    @Test
    void in_pause_a_server_that_stopped_stays_down() {
        stopped().paused().runCycle().goes(Rule.STORE_SILENT);
    }

    @Test
    void a_start_to_serve_reads_that_failed_is_tried_again_after_a_while() {
        Given failed =
                stopped()
                        .ended(
                                new PostgresTask.StartStandby(
                                        Upstream.none(), false, Duration.ofMinutes(5)),
                                new TaskResult.Failed("no space", true));
        CycleResult cycle = failed.runCycle();
        cycle.goes(Rule.START_FAILED).holdsFor(Duration.ofSeconds(2));
        cycle.after().runCycle().goes(Rule.START_READ_ONLY);
    }

    @Test
    void stepping_down_is_complete_once_the_server_serves_reads() {
        CycleResult cycle =
                stopped().postgres(Given.standby(1, 1000, Upstream.none(), null)).runCycle();
        cycle.goes(Rule.STORE_SILENT);
        assertThat(cycle.memory().steppingDown()).isNull();
    }

    // ---- with failsafe mode

    private static Given failsafe(Duration left) {
        return leader(left).config("failsafe_mode", true).failsafe("a", "b", "c");
    }

    @Test
    void consent_is_requested_from_the_first_failed_dcs_call() {
        CycleResult cycle = failsafe(Duration.ofSeconds(25)).consents("b").consents("c").runCycle();
        cycle.goes(Rule.ASK_CONSENT, Rule.LEADS_BY_CONSENT);
        assertThat(cycle.memory().lease().consentUntilNanos())
                .isEqualTo(given().now + Given.TTL.toNanos());
    }

    /// Leads with a list of its own alone; the one that names the others is on its way.
    private static Given unsure() {
        return given().leader("a")
                .iLeadFor(Duration.ofSeconds(25))
                .primary()
                .config("failsafe_mode", true)
                .failsafe("a")
                .storeSays(Rule.PUBLISH_FAILSAFE, new WriteResult.Unknown("no answer"));
    }

    @Test
    void members_of_an_unconfirmed_failsafe_list_must_consent_too() {
        Given silent = unsure().runCycle().passes(Rule.PUBLISH_FAILSAFE).after().storeSilent();

        silent.consents("b").runCycle().goes(Rule.ASK_CONSENT, Rule.STORE_SILENT_LEASE_LASTS);
        silent.consents("c").runCycle().goes(Rule.ASK_CONSENT, Rule.LEADS_BY_CONSENT);
    }

    @Test
    void an_applied_write_resolves_earlier_unconfirmed_failsafe_lists() {
        CycleResult doubted = unsure().runCycle();
        assertThat(doubted.memory().failsafeList().listInDoubt()).isNotNull();

        Given next =
                doubted.after()
                        .storeSays(Rule.PUBLISH_FAILSAFE, new WriteResult.Applied(Revision.of(2)));
        CycleResult written = next.runCycle().passes(Rule.PUBLISH_FAILSAFE);
        assertThat(written.memory().failsafeList().listInDoubt()).isNull();
        assertThat(written.memory().failsafeList().listIsOurs()).isTrue();
    }

    @Test
    void a_list_that_another_leader_wrote_is_not_relied_on() {
        failsafe(Duration.ofSeconds(5))
                .remember(m -> m.listIsOurs = false)
                .consents("b")
                .consents("c")
                .runCycle()
                .goes(Rule.STOP_BEFORE_EDGE)
                .because("the list is not confirmed");
    }

    @Test
    void failsafe_consent_does_not_cover_a_promotion() {
        failsafe(Duration.ofSeconds(5))
                .postgres(Given.standby(1, 1000, null, null))
                .running(
                        new PostgresTask.Promote(
                                Objects.requireNonNull(given().iLead().observation().lease()),
                                Duration.ofMinutes(1)))
                .consents("b")
                .consents("c")
                .runCycle()
                .fences(Rule.FENCE_AT_EDGE);
    }

    @Test
    void failsafe_consent_keeps_a_primary_running_after_its_lease_expires() {
        CycleResult first = failsafe(Duration.ofSeconds(1)).consents("b").consents("c").runCycle();
        CycleResult second = first.after().noLease().later(Duration.ofSeconds(7)).runCycle();
        second.goes(Rule.ASK_CONSENT, Rule.LEADS_BY_CONSENT);
        assertThat(second.memory().lease().consentUntilNanos())
                .isEqualTo(given().now + Duration.ofSeconds(37).toNanos());
    }

    @Test
    void one_member_that_does_not_consent_is_enough_to_stop() {
        failsafe(Duration.ofSeconds(5))
                .consents("b")
                .runCycle()
                .goes(Rule.ASK_CONSENT, Rule.STOP_BEFORE_EDGE)
                .because("c did not consent");
    }

    @Test
    void one_member_that_does_not_consent_changes_nothing_while_the_lease_lasts() {
        failsafe(Duration.ofSeconds(25))
                .consents("b")
                .runCycle()
                .goes(Rule.ASK_CONSENT, Rule.STORE_SILENT_LEASE_LASTS);
    }

    @Test
    void consent_that_is_refused_later_still_leaves_time_to_stop() {
        Given later =
                failsafe(Duration.ofSeconds(5))
                        .noLease()
                        .remember(m ->
                                m.consentUntilNanos =
                                        given().now + Duration.ofSeconds(5).toNanos());
        CycleResult stops = later.runCycle().goes(Rule.ASK_CONSENT, Rule.STOP_BEFORE_EDGE);

        Given stopping =
                stops.after()
                        .running(
                                new Stop(
                                        Stop.Mode.FAST,
                                        false,
                                        Duration.ofMillis(2250),
                                        Stop.Reason.STORE_SILENT));
        stopping.runCycle().goes(Rule.STOPS_BEFORE_EDGE);
        stopping.later(Duration.ofMillis(4500)).runCycle().fences(Rule.FENCE_AT_EDGE);
    }

    @Test
    void consent_ends_with_the_primary_that_it_was_given_to() {
        CycleResult cycle =
                failsafe(Duration.ofSeconds(5))
                        .noLease()
                        .down(ControlData.State.IN_PRODUCTION)
                        .remember(m -> m.consentUntilNanos = given().now + Given.TTL.toNanos())
                        .runCycle();
        assertThat(cycle.memory().lease().consentUntilNanos()).isZero();
    }

    @Test
    void consent_is_not_asked_for_after_a_gap() {
        failsafe(Duration.ofSeconds(5))
                .noLease()
                .consents("b")
                .consents("c")
                .runCycle()
                .fences(Rule.FENCE_AT_EDGE);
    }

    @Test
    void consent_does_not_replace_a_lease_that_the_dcs_refused() {
        failsafe(Duration.ofSeconds(5))
                .leaseRefused()
                .remember(m -> m.consentUntilNanos = given().now + Given.TTL.toNanos())
                .consents("b")
                .consents("c")
                .runCycle()
                .never(Rule.ASK_CONSENT);
    }

    @Test
    void consent_is_not_requested_after_another_leader_was_seen() {
        failsafe(Duration.ofSeconds(5))
                .knownStore(v -> v.leader(Given.B))
                .consents("b")
                .consents("c")
                .runCycle()
                .goes(Rule.STOP_BEFORE_EDGE);
    }

    @Test
    void a_primary_outside_the_failsafe_list_requests_no_consent() {
        leader(Duration.ofSeconds(5))
                .config("failsafe_mode", true)
                .runCycle()
                .goes(Rule.STOP_BEFORE_EDGE)
                .because("not in the failsafe list");
    }

    @Test
    void the_only_member_of_the_failsafe_list_needs_no_consent() {
        leader(Duration.ofSeconds(5))
                .config("failsafe_mode", true)
                .failsafe("a")
                .runCycle()
                .goes(Rule.LEADS_BY_CONSENT);
    }

    @Test
    void an_unreachable_unknown_member_in_the_failsafe_list_stops_the_primary() {
        failsafe(Duration.ofSeconds(5))
                .failsafe("a", "b", "x")
                .consents("b")
                .runCycle()
                .ends(Rule.STOP_BEFORE_EDGE);
    }

    // ---- with a majority

    private static Given majority(Duration left) {
        return leader(left).config("failsafe_mode", "quorum").majorityOf("a", "b", "c");
    }

    @Test
    void the_consent_of_a_majority_is_enough_where_promotion_needs_one_too() {
        majority(Duration.ofSeconds(5))
                .consents("b")
                .runCycle()
                .goes(Rule.ASK_CONSENT, Rule.LEADS_BY_CONSENT);
        majority(Duration.ofSeconds(5))
                .runCycle()
                .goes(Rule.ASK_CONSENT, Rule.STOP_BEFORE_EDGE)
                .because("c did not consent");
    }

    @Test
    void a_primary_that_has_just_voted_for_another_member_cannot_consent_to_itself() {
        majority(Duration.ofSeconds(5))
                .iAmBound()
                .consents("b")
                .runCycle()
                .goes(Rule.ASK_CONSENT, Rule.STOP_BEFORE_EDGE);
        majority(Duration.ofSeconds(5))
                .iAmBound()
                .consents("b")
                .consents("c")
                .runCycle()
                .goes(Rule.ASK_CONSENT, Rule.LEADS_BY_CONSENT);
    }

    @Test
    void a_majority_is_not_enough_while_a_list_write_is_unconfirmed() {
        majority(Duration.ofSeconds(5))
                .remember(m -> m.listInDoubt = FailsafeList.ofAll(Given.urls("a", "b", "x")))
                .consents("b")
                .consents("c")
                .runCycle()
                .goes(Rule.ASK_CONSENT, Rule.STOP_BEFORE_EDGE)
                .because("x did not consent");
    }

    @Test
    void consent_that_arrives_after_half_of_its_validity_is_ignored() {
        majority(Duration.ofSeconds(25))
                .consents("b")
                .answersTake(Duration.ofSeconds(15))
                .runCycle()
                .goes(Rule.ASK_CONSENT, Rule.STORE_SILENT_LEASE_LASTS)
                .because("too late");
    }

    @Test
    void consent_lasts_no_longer_than_the_failsafe_list_allows() {
        CycleResult cycle =
                leader(Duration.ofSeconds(5))
                        .config("failsafe_mode", "quorum")
                        .knownStore(v ->
                                v.failsafe(
                                        new FailsafeList(
                                                Given.urls("a", "b", "c"), Duration.ofSeconds(7))))
                        .consents("b")
                        .runCycle();
        assertThat(cycle.memory().lease().consentUntilNanos())
                .isEqualTo(given().now + Duration.ofSeconds(7).toNanos());
    }

    @Test
    void consent_ends_when_the_dcs_is_reachable_again() {
        CycleResult cycle =
                given().iLead()
                        .primary()
                        .remember(m -> m.consentUntilNanos = given().now + 1)
                        .runCycle();
        assertThat(cycle.memory().lease().consentUntilNanos()).isZero();
    }
}
