package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A query on a standby is ended only if the cluster cannot commit until it ends.
class RecoveryConflictRulesTest {
    /// `b` has been promoted, and a query keeps `a` on the first timeline.
    private static Given held() {
        Given member =
                given().config("synchronous_mode", "quorum")
                        .sync("b", "ac", 1)
                        .member("b", m -> m.timeline(Timeline.of(2)));
        member.recoveryConflict = true;
        return member;
    }

    private static CycleResult twoSecondsLater(Given member) {
        member.runCycle().never(Rule.END_CONFLICTS);
        return member.later(Duration.ofSeconds(2)).runCycle();
    }

    @Test
    void the_only_standby_ends_its_queries_even_in_a_pause() {
        assertThat(twoSecondsLater(held()).ordered(Rule.END_CONFLICTS))
                .isEqualTo(new PostgresOrder.ResumeReplay());
        twoSecondsLater(held().paused()).passes(Rule.END_CONFLICTS);
        twoSecondsLater(held().config("synchronous_mode_strict", true).sync("b", "", 0))
                .passes(Rule.END_CONFLICTS);
    }

    @Test
    void a_failed_cancellation_is_retried_in_the_next_cycle() {
        Given member =
                held().orderEnds(Rule.END_CONFLICTS, new OrderResult.Failed("no connection"));
        twoSecondsLater(member).holds(Rule.FOLLOWS);
        member.runCycle().passes(Rule.END_CONFLICTS);
    }

    @Test
    void queries_go_on_if_no_commit_waits_for_them() {
        for (Given member :
                List.of(
                        held().config("synchronous_mode", false),
                        held().sync("b", "", 0),
                        held().config("synchronous_node_count", 2)
                                .sync("b", "c", 0)
                                .member("c", m -> m.timeline(Timeline.of(2))),
                        held().member("c", m -> m.timeline(Timeline.of(2))),
                        held().member("a", m -> m.tags(new Tags(Map.of("nosync", true)))),
                        held().member("b", m -> m.timeline(Timeline.FIRST)))) {
            twoSecondsLater(member).never(Rule.END_CONFLICTS);
        }
    }

    @Test
    void a_restarted_voter_ends_its_queries_for_an_election() {
        LocalPostgres replaying =
                new LocalPostgres.Standby(
                        Given.server(1, List.of(), Map.of()),
                        Lsn.ZERO,
                        Lsn.of(900),
                        null,
                        false,
                        null,
                        Upstream.none(),
                        null);

        twoSecondsLater(held().nobodyLeads().postgres(replaying)).passes(Rule.END_CONFLICTS);
        twoSecondsLater(held().nobodyLeads()).never(Rule.END_CONFLICTS);
    }
}
