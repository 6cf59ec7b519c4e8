package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.policy.questions.standby.CopiedData;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A member's data was replaced with a copy while `/sync` names it.
class CopiedDataRulesTest {

    private static Given copy() {
        Given standby = given().config("synchronous_mode", "quorum").sync("b", "a", 0);
        standby.copied = true;
        return standby;
    }

    private static boolean isBehind(Given copy, String source, long position, long sourceEnd) {
        Lsn at = Lsn.of(position);
        copy.postgres(
                new LocalPostgres.Standby(
                        Given.server(1, List.of(), Map.of()),
                        at,
                        at,
                        null,
                        false,
                        "streaming",
                        Given.upstreamOf(source),
                        Lsn.of(sourceEnd)));
        copy.runCycle();
        return CopiedData.isBehind(copy.observation());
    }

    @Test
    void a_copy_is_promoted_only_on_an_operators_request() {
        copy().nobodyLeads().runCycle().holds(Rule.NOT_THE_HEALTHIEST).because("has not caught up");
        copy().nobodyLeads().failoverTo("a").runCycle().ends(Rule.PROMOTE);
    }

    @Test
    void a_standby_with_a_gap_in_its_wal_is_promoted_only_on_request() {
        Given standby = given().config("synchronous_mode", "quorum").sync("b", "a", 0);
        standby.walGap = true;
        standby.nobodyLeads()
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST)
                .because("copied or lost WAL");
        standby.failoverTo("a").runCycle().ends(Rule.PROMOTE);
    }

    @Test
    void a_copy_has_no_vote() {
        given().config("synchronous_mode", "quorum")
                .sync("b", "ac", 1)
                .nobodyLeads()
                .peer("c", standbyAt(900).obstacle(PromotionObstacle.NOT_CAUGHT_UP))
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST)
                .because("0 of 1");
    }

    @Test
    void a_copy_has_caught_up_at_the_first_position_that_a_busy_leader_reports() {
        Given copy = copy();
        assertThat(isBehind(copy, "b", 500, 1000)).isTrue();
        assertThat(isBehind(copy, "b", 999, 2000)).isTrue();
        assertThat(isBehind(copy, "b", 1000, 3000)).isFalse();
    }

    @Test
    void a_copy_must_catch_up_with_the_leader_and_not_with_another_standby() {
        assertThat(isBehind(copy(), "c", 1000, 1000)).isTrue();
    }

    @Test
    void a_copy_outside_the_sync_key_is_treated_like_any_standby() {
        assertThat(CopiedData.isBehind(copy().sync("b", "c", 0).observation())).isFalse();
    }
}
