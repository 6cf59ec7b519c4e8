package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.sender;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.port.PostgresOrder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Without strict mode, a primary goes on alone only if its standbys are known to be lost.
class LateStandbyRulesTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final String BOTH = "ANY 1 (b,c)";

    private static Given quorum() {
        return given().config("synchronous_mode", "quorum")
                .iLead()
                .member("b", m -> m.role(MemberRole.REPLICA).replicationState("streaming"))
                .sync("a", "bc", 1);
    }

    private static Given pair() {
        return quorum().without("c").sync("a", "b", 0);
    }

    private static WalSender streams(String name, long position) {
        return sender(name, "quorum", position);
    }

    private static void changesNothing(CycleResult cycle) {
        cycle.never(Rule.SYNC_KEY).never(Rule.SYNC_NAMES).holds(Rule.LEADS);
    }

    private static void goesOnAlone(CycleResult cycle) {
        assertThat(cycle.wrote(Rule.SYNC_KEY))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, Set.of(), 0)));
    }

    @Test
    void standbys_have_fifteen_seconds_to_reconnect_to_a_new_primary() {
        Given a = quorum().primary(1, 1000, BOTH);
        changesNothing(a.runCycle());
        changesNothing(a.later(SECOND.multipliedBy(14)).runCycle());
        goesOnAlone(a.later(SECOND).runCycle());
    }

    @Test
    void a_standby_that_cannot_be_synchronous_is_not_waited_for() {
        for (String tag : Set.of("nosync", "nostream")) {
            goesOnAlone(
                    pair().member("b", m -> m.tags(new Tags(Map.of(tag, true))))
                            .primary(1, 1000, "ANY 1 (b)")
                            .runCycle());
        }
        goesOnAlone(pair().without("b").primary(1, 1000, "ANY 1 (b)").runCycle());
    }

    @Test
    void a_standby_whose_stream_ends_is_lost_at_once() {
        Given a = pair();
        changesNothing(a.primary(1, 1000, "ANY 1 (b)", streams("b", 1000)).runCycle());
        goesOnAlone(a.primary(1, 1000, "ANY 1 (b)").runCycle());
    }

    @Test
    void a_standby_that_reports_why_it_cannot_stream_is_not_waited_for() {
        for (AlarmCode code :
                List.of(
                        AlarmCode.STORAGE_FAULT,
                        AlarmCode.DATA_DIVERGED,
                        AlarmCode.DATA_ON_LATER_TIMELINE)) {
            Given a = pair();
            changesNothing(a.primary(1, 1000, "ANY 1 (b)", streams("b", 1000)).runCycle());
            goesOnAlone(reporting(a, code).primary(1, 1000, "ANY 1 (b)").runCycle());
            goesOnAlone(reporting(pair(), code).primary(1, 1000, "ANY 1 (b)").runCycle());
        }
    }

    @Test
    void an_alarm_that_does_not_prevent_streaming_does_not_end_the_wait() {
        changesNothing(
                reporting(pair(), AlarmCode.NO_LEADER).primary(1, 1000, "ANY 1 (b)").runCycle());
    }

    /// The server of `b` runs without a stream, and its agent has this alarm.
    private static Given reporting(Given a, AlarmCode code) {
        Map<String, Object> extra =
                Map.of(
                        "software",
                        "tamada",
                        "alarms",
                        List.of(code.finding("problem", "remedy").since(null).document()));
        return a.member("b", m -> m.replicationState(null).extra(MemberExtras.parse(extra)));
    }

    @Test
    void in_priority_mode_the_first_commit_waits_for_the_former_leader() {
        CycleResult cycle =
                given().config("synchronous_mode", true)
                        .sync("b", "a", 0)
                        .iLead()
                        .postgres(Given.streaming(1, 1000, Given.upstreamOf("b")))
                        .runCycle();
        assertThat(cycle.wrote(Rule.SYNC_KEY_BEFORE_PROMOTION))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, Set.of(Given.B), 0)));
        assertThat(cycle.ordered(Rule.SYNC_NAMES_BEFORE_PROMOTION))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("b"));
    }

    @Test
    void a_quorum_gains_a_standby_before_it_loses_the_last_one() {
        CycleResult cycle =
                quorum().sync("a", "b", 0)
                        .without("b")
                        .primary(1, 1000, "ANY 1 (b)", sender("c", "async", 1000))
                        .runCycle();
        assertThat(cycle.wrote(Rule.SYNC_KEY))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, Set.of(Given.B, Given.C), 1)));
        assertThat(cycle.ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys(BOTH));
    }

    @Test
    void a_member_that_may_not_lead_does_not_replace_one_that_is_late() {
        changesNothing(
                pair().member(
                                "c",
                                m ->
                                        m.tags(new Tags(Map.of("nofailover", true)))
                                                .replicationState("streaming"))
                        .primary(1, 1000, "ANY 1 (b)", sender("c", "async", 1000))
                        .runCycle());
    }

    @Test
    void after_an_outage_of_the_dcs_a_missing_key_changes_nothing() {
        Given a =
                quorum().config("failsafe_mode", "quorum")
                        .majorityOf("a", "b", "c")
                        .remember(m -> m.firstTurnNanos = Duration.ofHours(1).toNanos());
        CycleResult cycle =
                a.without("b")
                        .without("c")
                        .primary(1, 1000, BOTH, streams("b", 1000), streams("c", 1000))
                        .runCycle();
        changesNothing(cycle);
        assertThat(a.view.failsafe().value().members()).containsOnlyKeys(Given.A, Given.B, Given.C);
        assertThat(a.view.failsafe().value().needsVotes()).isTrue();
    }

    @Test
    void a_standby_without_a_key_stays_while_it_is_needed_and_acknowledges() {
        Given a = pair().without("b");
        for (long position = 1000; position < 1005; position++) {
            changesNothing(
                    a.later(SECOND)
                            .primary(1, position + 1, "ANY 1 (b)", streams("b", position))
                            .runCycle());
        }
        changesNothing(a.later(SECOND).runCycle());
        goesOnAlone(a.later(SECOND).runCycle());
    }

    @Test
    void a_standby_without_a_key_leaves_if_another_is_enough() {
        CycleResult cycle =
                quorum().without("b")
                        .primary(1, 1000, BOTH, streams("b", 1000), streams("c", 1000))
                        .runCycle();
        assertThat(cycle.ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("ANY 1 (c)"));
    }

    @Test
    void a_standby_keeps_streaming_from_a_leader_without_a_member_key() {
        given().without("b").runCycle().never(Rule.FOLLOW);
    }

    @Test
    void after_an_outage_of_the_dcs_a_spare_without_a_key_is_waited_for() {
        Given a =
                given().config("synchronous_mode", true)
                        .config("failsafe_mode", "quorum")
                        .iLead()
                        .sync("a", "b", 0)
                        .majorityOf("a", "b", "c")
                        .remember(m -> m.firstTurnNanos = Duration.ofHours(1).toNanos())
                        .without("b")
                        .without("c");
        WalSender spare = sender("c", "async", 1000);
        changesNothing(a.primary(1, 1000, "b", sender("b", "sync", 1000), spare).runCycle());
        changesNothing(a.later(SECOND.multipliedBy(16)).primary(1, 1000, "b", spare).runCycle());
    }

    @Test
    void a_lone_primary_checks_every_second_for_a_standby_that_catches_up() {
        Given a = pair().sync("a", "", 0).primary(1, 1000, "");
        a.runCycle();
        a.later(SECOND.multipliedBy(20)).runCycle().holdsFor(SECOND);
    }
}
