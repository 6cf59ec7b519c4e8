package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The agent of a standby starts, and finds the DCS empty.
class UnseenLeaderRulesTest {

    private static final Upstream B = Given.upstreamOf("b");
    private static final Duration ALMOST_TTL = Given.TTL.minusSeconds(1);

    private static Given stopped(boolean upstreamInService) {
        Given standby =
                given().standbyDown()
                        .store(_ -> ClusterView.builder().member(Given.member("a").build()));
        standby.lastUpstream = B;
        standby.upstreamInService = upstreamInService;
        return standby.remember(m -> {
            m.lastHealthy = null;
            m.firstTurnNanos = standby.now;
        });
    }

    private static Upstream startsFrom(Given standby) {
        return ((PostgresTask.StartStandby)
                        standby.turn().never(Rule.CLAIM_CLUSTER).begun(Rule.START_STANDBY))
                .upstream();
    }

    /// It has been started, and streams from its upstream.
    private static Given streaming() {
        Given standby = stopped(true);
        assertThat(startsFrom(standby)).isEqualTo(B);
        return standby.postgres(Given.streaming(1, 1000, B));
    }

    @Test
    void it_streams_from_its_upstream_for_as_long_as_that_is_in_service() {
        streaming()
                .later(Duration.ofHours(1))
                .turn()
                .goes(Rule.ASK_UPSTREAM, Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void it_takes_over_when_the_upstream_has_been_gone_for_one_ttl() {
        Given standby = streaming();
        standby.later(Duration.ofHours(1)).turn();
        standby.upstreamInService = false;
        standby.later(ALMOST_TTL).turn().holds(Rule.LEADER_IN_OTHER_DCS);
        standby.later(Duration.ofSeconds(1))
                .turn()
                .passes(Rule.CLAIM_CLUSTER)
                .passes(Rule.STOP_RECEIVER);
    }

    @Test
    void it_does_not_take_over_while_a_third_member_may_have_done_so_in_the_other_dcs() {
        SlotFacts slot = SlotFacts.physical(false, Lsn.of(1000));
        var server = Given.server(1, List.of(), Map.of("b", slot, "c", slot));
        Given standby =
                streaming()
                        .postgres(
                                new LocalPostgres.Standby(
                                        server,
                                        Lsn.of(1000),
                                        Lsn.of(1000),
                                        null,
                                        false,
                                        null,
                                        B,
                                        null));
        standby.upstreamInService = false;
        standby.later(Duration.ofHours(1)).turn().holds(Rule.LEADER_IN_OTHER_DCS);

        standby.member("c", m -> m).turn().passes(Rule.CLAIM_CLUSTER);
    }

    @Test
    void an_upstream_that_does_not_respond_is_awaited_for_one_ttl() {
        Given standby = stopped(false);
        assertThat(startsFrom(standby)).isEqualTo(Upstream.none());
        standby.postgres(Given.standby(1, 1000, Upstream.none(), null));
        standby.later(ALMOST_TTL).turn().holds(Rule.WAIT_FOR_UPSTREAM);
        standby.later(Duration.ofSeconds(1)).turn().passes(Rule.CLAIM_CLUSTER);
    }

    @Test
    void a_standby_that_was_started_without_the_dcs_connects_again() {
        Turn turn =
                stopped(true)
                        .postgres(Given.standby(1, 1000, Upstream.none(), null))
                        .remember(m -> m.startedWithoutStore = true)
                        .turn();
        assertThat(turn.holds(Rule.LEADER_IN_OTHER_DCS).ordered(Rule.FOLLOW))
                .isEqualTo(new PostgresOrder.Follow(B, false));
    }

    @Test
    void diverged_data_does_not_connect() {
        assertThat(startsFrom(stopped(true).compared(new Divergence.Diverged("forked"))))
                .isEqualTo(Upstream.none());
    }

    @Test
    void another_members_claim_does_not_end_the_wait() {
        streaming().store(v -> v.initialized(Given.SYSTEM)).turn().holds(Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void a_leader_in_this_dcs_or_an_operator_ends_the_wait() {
        streaming().member("b", m -> m).leader("b").turn().never(Rule.ASK_UPSTREAM);
        streaming().failoverTo("a").turn().ends(Rule.PROMOTE);
    }

    @Test
    void a_standby_cluster_and_a_paused_one_do_not_ask() {
        stopped(true).standbyCluster().turn().never(Rule.ASK_UPSTREAM).passes(Rule.CLAIM_CLUSTER);
        stopped(true).paused().turn().never(Rule.ASK_UPSTREAM).passes(Rule.CLAIM_CLUSTER);
    }
}
