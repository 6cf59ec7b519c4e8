package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.PeerAnswerBuilder.primaryAt;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.questions.election.TimelineOrigins;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The DCS is from a backup, or from another incarnation of the cluster.
class RestoredDcsRulesTest {

    private static DataFacts timelines(long... ends) {
        return new DataFacts(
                Set.of(), given().history(ends).view.history(), DataFacts.Interrupted.NOTHING);
    }

    /// The leader key has this member's name, and its agent has just started.
    private static Given findsItsKey() {
        return given().leader("a").member("b", m -> m.role(MemberRole.REPLICA));
    }

    /// It follows timeline 2, which the DCS has never heard of.
    private static Given aheadOfTheDcs() {
        return given().config("synchronous_mode", true)
                .sync("c", "b", 0)
                .nobodyLeads()
                .postgres(Given.standby(2, 1000, Upstream.none(), null))
                .data(timelines(500));
    }

    private static MemberExtras stoppedOn(int timeline) {
        return MemberExtras.parse(Map.of("data_timeline", timeline));
    }

    @Test
    void a_standby_is_not_promoted_under_a_leader_key_that_it_did_not_win() {
        findsItsKey().runCycle().begins(Rule.RELEASE_FOR_ELECTION, PostgresTask.Stop.class);
        findsItsKey()
                .standbyDown()
                .runCycle()
                .passes(Rule.RELEASE_FOR_ELECTION)
                .ends(Rule.START_STANDBY);
    }

    @Test
    void a_standby_that_released_a_key_starts_at_once_for_the_election() {
        CycleResult stopping = findsItsKey().runCycle();
        stopping.after()
                .standbyDown()
                .runCycle()
                .passes(Rule.RELEASE_STEPPING_DOWN)
                .ends(Rule.START_STANDBY);
    }

    @Test
    void a_crashed_primary_does_not_start_when_a_peer_is_on_a_later_timeline() {
        findsItsKey()
                .down(ControlData.State.IN_PRODUCTION)
                .peer("b", standbyAt(2000).timeline(2))
                .runCycle()
                .passes(Rule.SUPERSEDED)
                .never(Rule.START_CRASHED_PRIMARY);
        findsItsKey()
                .down(ControlData.State.IN_PRODUCTION)
                .member("c", m -> m.state(PostgresState.STOPPED).extra(stoppedOn(2)))
                .runCycle()
                .passes(Rule.SUPERSEDED);
    }

    @Test
    void a_crashed_primary_starts_after_the_wait_for_its_peers() {
        Given primary =
                findsItsKey().down(ControlData.State.IN_PRODUCTION).peer("b", standbyAt(1000));

        primary.runCycle().holds(Rule.WAIT_FOR_LIVE_PEERS);
        primary.later(Duration.ofSeconds(6)).runCycle().ends(Rule.START_CRASHED_PRIMARY);
    }

    @Test
    void a_running_primary_keeps_its_key_unless_it_is_superseded() {
        findsItsKey().primary().runCycle().ends(Rule.LEADS);
        findsItsKey()
                .primary()
                .peer("b", primaryAt(2000).timeline(2))
                .runCycle()
                .begins(Rule.SUPERSEDED, PostgresTask.Stop.class);
    }

    @Test
    void a_synchronous_standby_yields_to_a_later_timeline_outside_the_sync_key() {
        Given candidate = given().config("synchronous_mode", true).sync("b", "a", 0).nobodyLeads();

        candidate
                .member("c", m -> m.state(PostgresState.STOPPED).extra(stoppedOn(2)))
                .runCycle()
                .holds(Rule.WAIT_FOR_LIVE_PEERS);
        candidate.peer("c", standbyAt(2000).timeline(2)).runCycle().holds(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void a_standby_ahead_of_the_dcs_needs_the_position_of_every_member() {
        aheadOfTheDcs()
                .peer("c", standbyAt(400))
                .runCycle()
                .holds(Rule.DCS_OUTDATED)
                .because("[b]");
        aheadOfTheDcs()
                .peer("c", standbyAt(400))
                .peer("b", standbyAt(900).timeline(2))
                .runCycle()
                .passes(Rule.WIN_RACE);
        aheadOfTheDcs().failoverTo("a").runCycle().passes(Rule.WIN_RACE);
    }

    private static final String SECOND = "2@0/1F4#7";

    private static Given wroteTheTimeline() {
        return aheadOfTheDcs()
                .data(
                        new DataFacts(
                                Set.of(),
                                timelines(500).history(),
                                DataFacts.Interrupted.NOTHING,
                                false,
                                Lineage.parse("1@0/0 " + SECOND),
                                2))
                .remember(m ->
                        m.record =
                                ClusterRecord.of(
                                        given().leader("a").sync("a", "b", 0).history(500).view))
                .later(Duration.ofMinutes(5));
    }

    @Test
    void the_member_that_wrote_the_timeline_under_the_lease_waits_for_nobody() {
        wroteTheTimeline().origin(SECOND, true).runCycle().passes(Rule.WIN_RACE);
        wroteTheTimeline().runCycle().holds(Rule.DCS_OUTDATED);
    }

    /// Its agent reads the keys of a successor on timeline 3, and then the DCS is restored.
    private static Given hasSeenASuccessor(Given formerLeader) {
        ClusterView restored = formerLeader.view;
        formerLeader.leader("b").sync("b", "c", 0).history(500, 1000).optime(2000).runCycle();
        return formerLeader.store(_ -> restored.toBuilder());
    }

    @Test
    void a_former_leader_that_has_seen_a_successor_needs_the_position_of_every_member() {
        Given candidate = hasSeenASuccessor(wroteTheTimeline().origin(SECOND, true));
        candidate.runCycle();

        candidate.later(Duration.ofMinutes(5)).runCycle().holds(Rule.DCS_OUTDATED);
        candidate.failoverTo("a").runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_former_primary_that_has_seen_a_successor_does_not_start_on_its_restored_key() {
        Given stopped = findsItsKey().down(ControlData.State.IN_PRODUCTION);

        hasSeenASuccessor(stopped).runCycle().passes(Rule.SUPERSEDED).ends(Rule.START_STANDBY);
    }

    @Test
    void only_an_election_abandons_the_wal_of_a_peer() {
        wroteTheTimeline()
                .peer("b", standbyAt(400))
                .peer("c", standbyAt(900))
                .runCycle()
                .holds(Rule.TWO_BRANCHES);
        wroteTheTimeline()
                .origin(SECOND, true)
                .peer("c", standbyAt(900))
                .runCycle()
                .passes(Rule.WIN_RACE);
    }

    @Test
    void a_promotion_without_the_lease_is_no_evidence_against_the_dcs() {
        wroteTheTimeline()
                .remember(m -> m.record = ClusterRecord.NONE)
                .origin(SECOND, false)
                .runCycle()
                .holds(Rule.NOT_SYNCHRONOUS);
        wroteTheTimeline()
                .origin(SECOND, false)
                .leader("c")
                .runCycle()
                .holds(Rule.UNAUTHORIZED_TIMELINE_KEPT);
    }

    @Test
    void a_server_that_was_promoted_by_hand_is_adopted_only_in_a_pause_or_by_an_empty_dcs() {
        wroteTheTimeline()
                .origin("1@0/0", true)
                .primary(2, 1000)
                .runCycle()
                .passes(Rule.FENCE_UNAUTHORIZED_PRIMARY);
        wroteTheTimeline()
                .origin("1@0/0", true)
                .primary(2, 1000)
                .paused()
                .runCycle()
                .passes(Rule.RETAKE_LEASE);
        wroteTheTimeline()
                .origin("1@0/0", true)
                .primary(2, 1000)
                .optime(0)
                .runCycle()
                .passes(Rule.RETAKE_LEASE);
    }

    @Test
    void a_promotion_by_hand_is_recorded_during_a_task_but_half_rewound_data_is_not_one() {
        Given a =
                wroteTheTimeline()
                        .origin("1@0/0", true)
                        .running(new PostgresTask.Rewind(Upstream.none()));
        assertThat(TimelineOrigins.toStore(a.primary(2, 1000).observation()))
                .extracting(TimelineOrigin::authorized)
                .isEqualTo(false);
        assertThat(TimelineOrigins.isUnauthorized(a.down(Given.shutDown()).observation()))
                .isFalse();
    }

    @Test
    void a_promotion_that_skipped_a_timeline_number_is_no_sign_of_a_backup() {
        aheadOfTheDcs()
                .history(500)
                .postgres(Given.standby(4, 1000, Upstream.none(), null))
                .runCycle()
                .holds(Rule.NOT_SYNCHRONOUS);
    }

    @Test
    void a_sync_key_from_a_restored_dcs_is_ignored() {
        Given standby = given().config("synchronous_mode", true).sync("b", "c", 0);
        standby.runCycle();

        standby.sync("b", "a", 0)
                .optime(900)
                .nobodyLeads()
                .peer("c", standbyAt(1000))
                .runCycle()
                .holds(Rule.DCS_OUTDATED);
    }

    @Test
    void data_on_a_later_timeline_than_the_leader_is_neither_rewound_nor_replaced() {
        MemberSettings removing =
                new MemberSettings(
                        Given.A,
                        Given.api("a"),
                        Given.conn("a"),
                        Tags.NONE,
                        true,
                        true,
                        true,
                        true,
                        false,
                        false);
        given().settings(_ -> removing)
                .down(Given.control(ControlData.State.SHUT_DOWN, 2))
                .compared(new Divergence.Diverged("later"))
                .runCycle()
                .holds(Rule.NEWER_TIMELINE_KEPT)
                .because("ALARM: the data is on a later timeline");
    }

    @Test
    void upgraded_data_starts_without_the_keys_of_the_old_cluster() {
        Given upgraded =
                given().without("b")
                        .without("c")
                        .leader(null)
                        .remember(m -> m.lastHealthy = null)
                        .initialization(new Initialization.Absent())
                        .history(500, 900)
                        .store(v -> v.sync(SyncState.of(Given.B, Set.of(Given.C), 0)))
                        .down(Given.shutDown());

        upgraded.runCycle()
                .goes(
                        Rule.DELETE_LEFTOVER_KEY,
                        Rule.DELETE_LEFTOVER_KEY,
                        Rule.DELETE_LEFTOVER_KEY,
                        Rule.CLAIM_CLUSTER,
                        Rule.START_STANDBY);
        assertThat(upgraded.view.timeline()).isZero();
        assertThat(upgraded.view.sync().value().isActive()).isFalse();
    }

    @Test
    void a_running_cluster_that_lost_initialize_keeps_its_keys() {
        given().iLead()
                .primary()
                .initialization(new Initialization.Absent())
                .runCycle()
                .never(Rule.DELETE_LEFTOVER_KEY)
                .passes(Rule.CLAIM_CLUSTER);
    }

    @Test
    void a_member_that_still_replays_its_local_wal_is_waited_for() {
        aheadOfTheDcs()
                .peer("c", standbyAt(400))
                .peer("b", standbyAt(900).timeline(2).replaying())
                .runCycle()
                .holds(Rule.DCS_OUTDATED)
                .because("[b]");
    }

    @Test
    void a_member_that_responds_without_data_is_waited_for_only_two_ttls() {
        Given candidate = aheadOfTheDcs().peer("c", standbyAt(400)).peerWithoutData("b");
        candidate.runCycle().holds(Rule.DCS_OUTDATED).because("[b]");
        candidate.later(Duration.ofMinutes(1)).runCycle().passes(Rule.WIN_RACE);
    }

    /// The key may come from the backup, and on Kubernetes it never expires.
    @Test
    void a_member_key_that_shows_no_data_does_not_replace_a_response() {
        aheadOfTheDcs()
                .peer("c", standbyAt(400))
                .member("b", m -> m.role(MemberRole.UNINITIALIZED).state(PostgresState.STOPPED))
                .later(Duration.ofMinutes(1))
                .runCycle()
                .holds(Rule.DCS_OUTDATED);
    }
}
