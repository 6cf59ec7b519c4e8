package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Finding;
import io.tamada.ha.policy.questions.WaitAlarms;
import io.tamada.ha.policy.state.AbandonedWal;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The former leader `b` answers and has more WAL than the candidates, but cannot reach the DCS.
class AbandonedWalRulesTest {

    private static final Duration TTL = Duration.ofSeconds(5);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final long LAG_MAX = 1_048_576;

    private static Given race() {
        return given().config("ttl", TTL.toSeconds())
                .config("loop_wait", 1)
                .config("retry_timeout", 2)
                .nobodyLeads()
                .peer("c", standbyAt(1000));
    }

    private static Given behindBy(long bytes) {
        return race().peer("b", standbyAt(1000 + bytes).withoutDcs());
    }

    @Test
    void a_member_that_is_far_ahead_is_awaited_for_thirty_seconds_in_every_mode() {
        for (Given a :
                new Given[] {
                    behindBy(LAG_MAX + 1),
                    behindBy(LAG_MAX + 1).config("synchronous_mode", true).sync("b", "a", 0),
                    behindBy(LAG_MAX + 1).config("synchronous_mode", "quorum").sync("b", "ac", 1)
                }) {
            a.later(SECOND.multipliedBy(29)).runCycle().ends(Rule.WAIT_FOR_MEMBER_AHEAD);
            a.later(SECOND).runCycle().passes(Rule.WIN_RACE);
        }
    }

    @Test
    void the_alarm_during_the_wait_for_a_member_ahead_does_not_advise_a_failover() {
        Given a = behindBy(LAG_MAX + 1).runCycle().after().later(SECOND.multipliedBy(20));

        Finding alarm = WaitAlarms.problem(a.observation(), a.runCycle().last());

        assertThat(Objects.requireNonNull(alarm).text())
                .contains("waiting a limited time for b")
                .doesNotContain("tamadactl failover");
    }

    @Test
    void the_new_primary_reports_for_an_hour_what_was_given_up() {
        Given a = behindBy(2 * LAG_MAX).later(SECOND.multipliedBy(30));

        assertThat(a.runCycle().decided(Rule.WIN_RACE).because())
                .anyMatch(reason -> reason.startsWith("giving up 2097152 bytes"));
        assertThat(Objects.requireNonNull(alarm(a.primary(2, 1000))).message())
                .contains("2097152 bytes of WAL, from 0/3E8 to 0/2003E8, that b had");
        assertThat(alarm(a.later(Duration.ofHours(1)))).isNull();
    }

    private static @Nullable Finding alarm(Given a) {
        Observation seen = a.observation();
        return AbandonedWal.problem(seen, seen.memory().election().abandoned());
    }

    @Test
    void a_ttl_above_thirty_seconds_extends_the_wait_for_a_member_ahead() {
        Given a = behindBy(LAG_MAX + 1).config("ttl", 60).config("retry_timeout", 10);
        a.later(SECOND.multipliedBy(59)).runCycle().ends(Rule.WAIT_FOR_MEMBER_AHEAD);
        a.later(SECOND).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void the_wait_for_a_member_ahead_restarts_after_a_dcs_outage() {
        Given a = behindBy(LAG_MAX + 1);
        a.later(Duration.ofMinutes(1)).storeSilent().runCycle();
        a.storeReturns().runCycle();
        a.later(SECOND.multipliedBy(29)).runCycle().ends(Rule.WAIT_FOR_MEMBER_AHEAD);
    }

    @Test
    void a_member_within_the_lag_limit_is_awaited_for_one_ttl() {
        Given a = behindBy(LAG_MAX).later(TTL);

        a.runCycle().passes(Rule.WIN_RACE);
        assertThat(alarm(a.primary(2, 1000))).isNull();
    }

    @Test
    void a_lost_host_and_a_member_that_may_not_lead_are_not_awaited() {
        race().runCycle().passes(Rule.WIN_RACE);
        race().peer("b", standbyAt(2 * LAG_MAX).withoutDcs().tag("nofailover", true))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void a_standby_cluster_waits_for_one_ttl_because_its_source_has_the_wal() {
        behindBy(LAG_MAX + 1).standbyCluster().later(TTL).runCycle().passes(Rule.WIN_RACE);
    }
}
