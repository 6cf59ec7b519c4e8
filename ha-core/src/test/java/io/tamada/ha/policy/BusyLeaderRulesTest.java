package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.sender;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.questions.standby.Upstreams;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.port.PostgresOrder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests switchovers, crashes and promotions on a busy database, and tags that disagree with the
/// actual replication.
class BusyLeaderRulesTest {
    private static final long MB = 1 << 20;
    private static final long END = 500 * MB;

    private static WalSender replays(String name, long position) {
        return new WalSender(
                name,
                "replicator",
                null,
                "streaming",
                "async",
                0,
                Lsn.of(END),
                Lsn.of(END),
                Lsn.of(position));
    }

    private static Given leader(long replayedByB, long replayedByC) {
        return given().iLead()
                .primary(1, END, "", replays("b", replayedByB), replays("c", replayedByC))
                .peer("b", standbyAt(END))
                .peer("c", standbyAt(END));
    }

    private static CycleResult after(Given a, int seconds) {
        return a.later(Duration.ofSeconds(seconds)).iLead().runCycle();
    }

    // ---- switchover

    @Test
    void the_primary_serves_until_the_candidate_has_replayed_one_round() {
        Given a = leader(100 * MB, END).switchover("a", "b");
        a.runCycle().holds(Rule.LEADS).because("postponing the switchover");

        a.primary(1, END + 20 * MB, "", replays("b", END)).peer("b", standbyAt(END + 20 * MB));

        after(a, 1).ends(Rule.HAND_OVER);
    }

    @Test
    void the_replay_wait_ends_with_the_switchover_or_with_its_refusal() {
        Given plain = leader(100 * MB, END).switchover("a", "b");
        plain.runCycle();
        after(plain, 59).holds(Rule.LEADS);
        after(plain, 1).ends(Rule.HAND_OVER);

        Given bounded =
                leader(100 * MB, END)
                        .store(v ->
                                v.failover(
                                        new FailoverRequest.Switchover(
                                                Given.A, Given.B, null, Duration.ofSeconds(5))));
        bounded.runCycle();
        after(bounded, 20).passes(Rule.CLEAR_REQUEST).never(Rule.HAND_OVER);
    }

    @Test
    void another_standby_is_waited_for_only_if_the_first_commit_needs_it() {
        leader(END, 100 * MB)
                .config("synchronous_mode", "quorum")
                .sync("a", "bc", 1)
                .switchover("a", "b")
                .runCycle()
                .ends(Rule.HAND_OVER);
        leader(END, 100 * MB)
                .config("synchronous_mode", "quorum")
                .config("synchronous_node_count", 2)
                .sync("a", "bc", 0)
                .switchover("a", "b")
                .runCycle()
                .never(Rule.HAND_OVER);
    }

    @Test
    void a_switchover_to_any_member_goes_to_one_without_a_backlog() {
        Given a = leader(100 * MB, END).switchover("a", null);
        a.runCycle().holds(Rule.LEADS);

        assertThat(after(a, 2).ends(Rule.HAND_OVER).wrote(Rule.NAME_READY_CANDIDATE))
                .isEqualTo(
                        new DcsEntry.Failover(
                                new FailoverRequest.Switchover(Given.A, Given.C, null, null)));
    }

    @Test
    void a_failover_and_a_stopping_agent_do_not_wait() {
        leader(100 * MB, 100 * MB).failoverTo("b").runCycle().ends(Rule.HAND_OVER);
        assertThat(
                        leader(100 * MB, 100 * MB)
                                .switchover("a", "b")
                                .leaving()
                                .runCycle()
                                .last()
                                .decision())
                .isInstanceOf(Decision.Begin.class);
    }

    // ---- crash

    private static Given strict() {
        return given().iLead()
                .config("primary_start_timeout", 0)
                .config("synchronous_mode", true)
                .config("synchronous_mode_strict", true)
                .sync("a", "b", 0)
                .peer("b", standbyAt(1000));
    }

    @Test
    void a_crash_fails_over_only_if_the_successor_would_have_a_standby() {
        strict().peer("c", standbyAt(1000))
                .down(ControlData.State.IN_PRODUCTION)
                .runCycle()
                .passes(Rule.RELEASE_CRASHED);
        strict().peer("c", standbyAt(1000))
                .starting(false, Duration.ofSeconds(1))
                .runCycle()
                .ends(Rule.START_TOO_SLOW);

        strict().down(ControlData.State.IN_PRODUCTION)
                .runCycle()
                .ends(Rule.START_TO_PROMOTE)
                .because("b would have no synchronous standby");
        strict().starting(false, Duration.ofSeconds(1)).runCycle().holds(Rule.NO_SUCCESSOR);
    }

    @Test
    void a_member_with_a_full_disk_is_not_counted_as_the_successors_standby() {
        strict().peer("c", standbyAt(1000).obstacle(PromotionObstacle.STORAGE))
                .down(ControlData.State.IN_PRODUCTION)
                .runCycle()
                .ends(Rule.START_TO_PROMOTE);
    }

    @Test
    void a_stalled_crash_recovery_fails_over_anyway() {
        strict().starting(false, Duration.ofMinutes(6))
                .stalledFor(Duration.ofMinutes(5))
                .runCycle()
                .ends(Rule.START_TOO_SLOW);
    }

    // ---- promotion

    @Test
    void a_lone_primary_stops_waiting_for_standbys_before_its_first_checkpoint() {
        Given a =
                given().iLead()
                        .without("b")
                        .without("c")
                        .config("synchronous_mode", true)
                        .sync("a", "b", 0)
                        .postgres(
                                new LocalPostgres.Primary(
                                        Given.server(1, List.of(), Map.of()),
                                        Lsn.of(1000),
                                        "b",
                                        "on",
                                        null,
                                        false));

        assertThat(a.runCycle().rules())
                .containsSubsequence(Rule.SYNC_NAMES, Rule.CHECKPOINT_AFTER_PROMOTE);
    }

    // ---- tags

    private static Tags from(String relay) {
        return new Tags(Map.of("replicatefrom", relay));
    }

    @Test
    void the_leaders_replicatefrom_tag_does_not_exclude_its_standby() {
        Given a =
                given().iLead()
                        .without("c")
                        .config("synchronous_mode", true)
                        .sync("a", "", 0)
                        .member("a", m -> m.tags(from("b")))
                        .member("b", m -> m.tags(from("a")))
                        .primary(1, 1000, "", sender("b", "async", 1000));

        assertThat(a.runCycle().ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("b"));
    }

    @Test
    void a_standby_that_receives_no_wal_is_no_source_of_a_copy() {
        Map<String, Object> tamada = Map.of("software", "tamada");
        Given a =
                given().member(
                                "c",
                                m ->
                                        m.tags(new Tags(Map.of("clonefrom", true)))
                                                .extra(MemberExtras.parse(tamada)));
        assertThat(Upstreams.cloneSource(new DecisionContext(a.observation()), a.view, Given.B))
                .isEqualTo(Given.upstreamOf("c"));

        a.member("c", m -> m.replicationState(null));
        assertThat(Upstreams.cloneSource(new DecisionContext(a.observation()), a.view, Given.B))
                .isEqualTo(Given.upstreamOf("b"));
    }
}
