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
    void a_standby_waits_for_the_store() {
        given().storeSilent().turn().goes(Rule.STORE_SILENT);
    }

    @Test
    void a_stopped_server_is_started_to_serve_reads() {
        given().storeSilent().standbyDown().turn().goes(Rule.START_READ_ONLY);
        given().storeSilent()
                .down(ControlData.State.IN_PRODUCTION)
                .turn()
                .goes(Rule.START_READ_ONLY);
    }

    @Test
    void data_that_is_known_to_be_another_branch_serves_nobody() {
        given().storeSilent()
                .standbyDown()
                .rewind(new RewindState.Needed("two branches", false))
                .turn()
                .goes(Rule.STORE_SILENT);
    }

    @Test
    void after_the_start_the_store_is_waited_for_first() {
        Given started = given().storeSilent().standbyDown();
        started.remember(m -> m.firstTurnNanos = started.now).turn().goes(Rule.STORE_SILENT);
        started.later(Given.TTL).turn().goes(Rule.START_READ_ONLY);
    }

    @Test
    void a_server_that_crashed_under_the_lease_waits_to_be_primary_again() {
        given().iLead()
                .storeSilent()
                .down(ControlData.State.IN_PRODUCTION)
                .turn()
                .goes(Rule.STORE_SILENT);
    }

    @Test
    void a_primary_goes_on_while_its_lease_lasts() {
        leader(Duration.ofSeconds(6)).turn().goes(Rule.STORE_SILENT_LEASE_LASTS);
    }

    @Test
    void a_primary_looks_again_before_its_lease_is_about_to_end() {
        leader(Duration.ofMillis(5400))
                .turn()
                .goes(Rule.STORE_SILENT_LEASE_LASTS)
                .holdsFor(Duration.ofMillis(400));
    }

    @Test
    void a_primary_stops_before_its_lease_ends() {
        Turn turn = leader(Duration.ofSeconds(5)).turn();
        turn.begins(
                Rule.STOP_BEFORE_EDGE,
                new Stop(Stop.Mode.FAST, false, Duration.ofMillis(2250), Stop.Reason.STORE_SILENT));
        assertThat(turn.memory().rewind()).isEqualTo(new RewindState.Check());
        assertThat(turn.memory().steppingDown()).isNotNull();
    }

    @Test
    void a_watchdog_margin_shortens_the_stop_and_the_consent() {
        Given renewing = leader(Duration.ofSeconds(4));
        Given late = leader(Duration.ofMillis(1500));
        Given consented = failsafe(Duration.ofSeconds(4)).consents("b").consents("c");
        List.of(renewing, late, consented)
                .forEach(each -> each.watchdogMargin = Duration.ofSeconds(15));

        renewing.turn().goes(Rule.STORE_SILENT_LEASE_LASTS);
        late.turn()
                .begins(
                        Rule.STOP_BEFORE_EDGE,
                        new Stop(
                                Stop.Mode.FAST,
                                false,
                                Duration.ofMillis(500),
                                Stop.Reason.STORE_SILENT));
        assertThat(consented.turn().memory().lease().consentUntilNanos())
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
        stopping.turn().goes(Rule.STOPS_BEFORE_EDGE);
    }

    @Test
    void a_slow_shutdown_for_a_switchover_is_not_left_to_the_lease_guard() {
        Stop slow = new Stop(Stop.Mode.FAST, true, Duration.ofMinutes(1), Stop.Reason.SWITCHOVER);
        leader(Duration.ofSeconds(4)).running(slow).turn().goes(Rule.STOPS_BEFORE_EDGE);
        leader(Duration.ofSeconds(2)).running(slow).turn().fences(Rule.FENCE_AT_EDGE);
    }

    @Test
    void a_primary_that_still_runs_at_the_last_moment_is_stopped_by_force() {
        leader(Duration.ofMillis(500)).turn().fences(Rule.FENCE_AT_EDGE);
    }

    @Test
    void a_primary_without_a_lease_is_stopped_by_force() {
        given().leader("a").primary().storeSilent().turn().fences(Rule.FENCE_AT_EDGE);
    }

    private static Given promoting(Duration left) {
        Given g = leader(left);
        HeldLease lease = Objects.requireNonNull(g.observation().lease());
        return g.postgres(Given.standby(1, 1000, null, null))
                .running(new PostgresTask.Promote(lease, Duration.ofMinutes(1)));
    }

    @Test
    void a_promotion_under_way_is_looked_at_again_when_its_stop_is_due() {
        promoting(Duration.ofMillis(5300)).turn().holdsFor(Duration.ofMillis(300));
    }

    @Test
    void a_promotion_under_way_is_stopped_by_force() {
        promoting(Duration.ofSeconds(5)).turn().fences(Rule.FENCE_AT_EDGE);
    }

    @Test
    void in_pause_a_primary_runs_on() {
        leader(Duration.ZERO).paused().turn().goes(Rule.STORE_SILENT);
    }

    @Test
    void a_new_cluster_waits_for_the_store() {
        given().primary()
                .storeSilent()
                .remember(m -> m.bootstrap = BootstrapState.Phase.FINISHED)
                .turn()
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
    void a_primary_that_stopped_for_want_of_the_store_is_started_to_serve_reads() {
        stopped()
                .turn()
                .begins(
                        Rule.START_READ_ONLY,
                        new PostgresTask.StartStandby(
                                Upstream.none(), false, Duration.ofMinutes(5)));
    }

    @Test
    void a_server_that_was_stopped_for_another_reason_stays_down_while_the_store_is_silent() {
        stopped()
                .steppingDown(SteppingDown.Why.SWITCHOVER, "b", Duration.ofSeconds(9), true)
                .turn()
                .goes(Rule.STORE_SILENT);
    }

    @Test
    void in_pause_a_server_that_stopped_stays_down() {
        stopped().paused().turn().goes(Rule.STORE_SILENT);
    }

    @Test
    void a_start_to_serve_reads_that_failed_is_tried_again_after_a_while() {
        Given failed =
                stopped()
                        .ended(
                                new PostgresTask.StartStandby(
                                        Upstream.none(), false, Duration.ofMinutes(5)),
                                new TaskResult.Failed("no space", true));
        Turn turn = failed.turn();
        turn.goes(Rule.START_FAILED).holdsFor(Duration.ofSeconds(2));
        turn.after().turn().goes(Rule.START_READ_ONLY);
    }

    @Test
    void a_server_that_serves_reads_has_stepped_down() {
        Turn turn = stopped().postgres(Given.standby(1, 1000, Upstream.none(), null)).turn();
        turn.goes(Rule.STORE_SILENT);
        assertThat(turn.memory().steppingDown()).isNull();
    }

    // ---- with failsafe mode

    private static Given failsafe(Duration left) {
        return leader(left).config("failsafe_mode", true).failsafe("a", "b", "c");
    }

    @Test
    void the_others_are_asked_from_the_first_silence_on() {
        Turn turn = failsafe(Duration.ofSeconds(25)).consents("b").consents("c").turn();
        turn.goes(Rule.ASK_CONSENT, Rule.LEADS_BY_CONSENT);
        assertThat(turn.memory().lease().consentUntilNanos())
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
    void who_is_perhaps_in_the_list_has_to_consent_too() {
        Given silent = unsure().turn().passes(Rule.PUBLISH_FAILSAFE).after().storeSilent();

        silent.consents("b").turn().goes(Rule.ASK_CONSENT, Rule.STORE_SILENT_LEASE_LASTS);
        silent.consents("c").turn().goes(Rule.ASK_CONSENT, Rule.LEADS_BY_CONSENT);
    }

    @Test
    void what_was_in_doubt_is_certain_with_the_next_write_that_is_applied() {
        Turn doubted = unsure().turn();
        assertThat(doubted.memory().failsafeList().listInDoubt()).isNotNull();

        Given next =
                doubted.after()
                        .storeSays(Rule.PUBLISH_FAILSAFE, new WriteResult.Applied(Revision.of(2)));
        Turn written = next.turn().passes(Rule.PUBLISH_FAILSAFE);
        assertThat(written.memory().failsafeList().listInDoubt()).isNull();
        assertThat(written.memory().failsafeList().listIsOurs()).isTrue();
    }

    @Test
    void a_list_that_another_leader_wrote_is_not_relied_on() {
        failsafe(Duration.ofSeconds(5))
                .remember(m -> m.listIsOurs = false)
                .consents("b")
                .consents("c")
                .turn()
                .goes(Rule.STOP_BEFORE_EDGE)
                .because("the list is not confirmed");
    }

    @Test
    void a_promotion_is_not_carried_on_by_consent() {
        failsafe(Duration.ofSeconds(5))
                .postgres(Given.standby(1, 1000, null, null))
                .running(
                        new PostgresTask.Promote(
                                Objects.requireNonNull(given().iLead().observation().lease()),
                                Duration.ofMinutes(1)))
                .consents("b")
                .consents("c")
                .turn()
                .fences(Rule.FENCE_AT_EDGE);
    }

    @Test
    void consent_carries_a_primary_over_the_end_of_its_lease() {
        Turn first = failsafe(Duration.ofSeconds(1)).consents("b").consents("c").turn();
        Turn second = first.after().noLease().later(Duration.ofSeconds(7)).turn();
        second.goes(Rule.ASK_CONSENT, Rule.LEADS_BY_CONSENT);
        assertThat(second.memory().lease().consentUntilNanos())
                .isEqualTo(given().now + Duration.ofSeconds(37).toNanos());
    }

    @Test
    void one_member_that_does_not_consent_is_enough_to_stop() {
        failsafe(Duration.ofSeconds(5))
                .consents("b")
                .turn()
                .goes(Rule.ASK_CONSENT, Rule.STOP_BEFORE_EDGE)
                .because("c did not consent");
    }

    @Test
    void one_member_that_does_not_consent_changes_nothing_while_the_lease_lasts() {
        failsafe(Duration.ofSeconds(25))
                .consents("b")
                .turn()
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
        Turn stops = later.turn().goes(Rule.ASK_CONSENT, Rule.STOP_BEFORE_EDGE);

        Given stopping =
                stops.after()
                        .running(
                                new Stop(
                                        Stop.Mode.FAST,
                                        false,
                                        Duration.ofMillis(2250),
                                        Stop.Reason.STORE_SILENT));
        stopping.turn().goes(Rule.STOPS_BEFORE_EDGE);
        stopping.later(Duration.ofMillis(4500)).turn().fences(Rule.FENCE_AT_EDGE);
    }

    @Test
    void consent_ends_with_the_primary_that_it_was_given_to() {
        Turn turn =
                failsafe(Duration.ofSeconds(5))
                        .noLease()
                        .down(ControlData.State.IN_PRODUCTION)
                        .remember(m -> m.consentUntilNanos = given().now + Given.TTL.toNanos())
                        .turn();
        assertThat(turn.memory().lease().consentUntilNanos()).isZero();
    }

    @Test
    void consent_is_not_asked_for_after_a_gap() {
        failsafe(Duration.ofSeconds(5))
                .noLease()
                .consents("b")
                .consents("c")
                .turn()
                .fences(Rule.FENCE_AT_EDGE);
    }

    @Test
    void a_lease_that_the_store_refused_is_not_replaced_by_consent() {
        failsafe(Duration.ofSeconds(5))
                .leaseRefused()
                .remember(m -> m.consentUntilNanos = given().now + Given.TTL.toNanos())
                .consents("b")
                .consents("c")
                .turn()
                .never(Rule.ASK_CONSENT);
    }

    @Test
    void consent_is_not_asked_for_where_another_was_seen_leading() {
        failsafe(Duration.ofSeconds(5))
                .knownStore(v -> v.leader(Given.B))
                .consents("b")
                .consents("c")
                .turn()
                .goes(Rule.STOP_BEFORE_EDGE);
    }

    @Test
    void who_is_not_in_the_list_does_not_ask() {
        leader(Duration.ofSeconds(5))
                .config("failsafe_mode", true)
                .turn()
                .goes(Rule.STOP_BEFORE_EDGE)
                .because("not in the failsafe list");
    }

    @Test
    void who_is_alone_in_the_list_consents_to_itself() {
        leader(Duration.ofSeconds(5))
                .config("failsafe_mode", true)
                .failsafe("a")
                .turn()
                .goes(Rule.LEADS_BY_CONSENT);
    }

    @Test
    void a_list_that_names_a_silent_stranger_stops_the_primary() {
        failsafe(Duration.ofSeconds(5))
                .failsafe("a", "b", "x")
                .consents("b")
                .turn()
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
                .turn()
                .goes(Rule.ASK_CONSENT, Rule.LEADS_BY_CONSENT);
        majority(Duration.ofSeconds(5))
                .turn()
                .goes(Rule.ASK_CONSENT, Rule.STOP_BEFORE_EDGE)
                .because("c did not consent");
    }

    @Test
    void who_has_just_voted_for_another_has_no_consent_for_itself() {
        majority(Duration.ofSeconds(5))
                .iAmBound()
                .consents("b")
                .turn()
                .goes(Rule.ASK_CONSENT, Rule.STOP_BEFORE_EDGE);
        majority(Duration.ofSeconds(5))
                .iAmBound()
                .consents("b")
                .consents("c")
                .turn()
                .goes(Rule.ASK_CONSENT, Rule.LEADS_BY_CONSENT);
    }

    @Test
    void while_a_list_is_in_doubt_a_majority_is_not_enough() {
        majority(Duration.ofSeconds(5))
                .remember(m -> m.listInDoubt = FailsafeList.ofAll(Given.urls("a", "b", "x")))
                .consents("b")
                .consents("c")
                .turn()
                .goes(Rule.ASK_CONSENT, Rule.STOP_BEFORE_EDGE)
                .because("x did not consent");
    }

    @Test
    void consent_that_took_half_its_time_to_come_does_not_count() {
        majority(Duration.ofSeconds(25))
                .consents("b")
                .answersTake(Duration.ofSeconds(15))
                .turn()
                .goes(Rule.ASK_CONSENT, Rule.STORE_SILENT_LEASE_LASTS)
                .because("too late");
    }

    @Test
    void consent_is_counted_on_for_no_longer_than_the_list_says() {
        Turn turn =
                leader(Duration.ofSeconds(5))
                        .config("failsafe_mode", "quorum")
                        .knownStore(v ->
                                v.failsafe(
                                        new FailsafeList(
                                                Given.urls("a", "b", "c"), Duration.ofSeconds(7))))
                        .consents("b")
                        .turn();
        assertThat(turn.memory().lease().consentUntilNanos())
                .isEqualTo(given().now + Duration.ofSeconds(7).toNanos());
    }

    @Test
    void consent_ends_when_the_store_is_back() {
        Turn turn =
                given().iLead()
                        .primary()
                        .remember(m -> m.consentUntilNanos = given().now + 1)
                        .turn();
        assertThat(turn.memory().lease().consentUntilNanos()).isZero();
    }
}
