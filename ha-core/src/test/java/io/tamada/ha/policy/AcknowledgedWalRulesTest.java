package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.sender;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PromotionObstacle;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.ClusterRecord;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// An election refuses a candidate only for WAL that may hold acknowledged commits.
class AcknowledgedWalRulesTest {

    private static final long BULK = 60_000_000;

    /// `b` led, and is lost.
    private static Given race(long optime) {
        return given().config("synchronous_mode", "quorum")
                .sync("b", "ac", 1)
                .optime(optime)
                .nobodyLeads()
                .peer("c", standbyAt(1000));
    }

    private static Given acknowledged(Given given, long position) {
        return given.store(v -> v.status(given.view.status().withAcknowledged(Lsn.of(position))));
    }

    private static Given leader() {
        return given().config("synchronous_mode", "quorum")
                .iLead()
                .sync("a", "bc", 1)
                .primary(
                        1,
                        BULK,
                        "ANY 1 (b,c)",
                        sender("b", "quorum", 3000),
                        sender("c", "quorum", 2000));
    }

    @Test
    void the_leader_publishes_what_enough_standbys_have_confirmed() {
        Given a = leader();
        a.runCycle();
        assertThat(a.view.status().acknowledged()).isEqualTo(Lsn.of(3000));
        a.primary(1, BULK, "ANY 1 (b,c)", sender("c", "quorum", 2000)).runCycle();
        assertThat(a.view.status().acknowledged()).isEqualTo(Lsn.of(3000));
    }

    @Test
    void wal_of_commits_that_did_not_wait_stays_acknowledged() {
        Given a = leader();
        a.asynchronousDefaults = true;
        a.runCycle();
        assertThat(a.view.status().acknowledged()).isNull();
        a.asynchronousDefaults = false;
        a.runCycle();
        assertThat(a.view.status().acknowledged()).isEqualTo(Lsn.of(BULK));
    }

    @Test
    void wal_that_no_standby_has_confirmed_is_no_lag() {
        acknowledged(race(BULK), 1000).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void the_lag_limit_applies_to_all_wal_without_an_acknowledged_position() {
        race(BULK).runCycle().holds(Rule.NOT_THE_HEALTHIEST).because("maximum_lag_on_failover");
        acknowledged(race(BULK), 1000)
                .config("synchronous_mode", false)
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void a_voter_that_was_restored_from_an_old_backup_is_refused() {
        acknowledged(race(BULK), BULK)
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST)
                .because("maximum_lag_on_failover");
        acknowledged(race(1200), 1000)
                .history(900)
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST)
                .because("behind the cluster timeline");
    }

    @Test
    void no_lag_is_allowed_behind_what_was_confirmed() {
        acknowledged(race(1200), 1001)
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST)
                .because("have confirmed");
    }

    /// After a restart a standby reports the start of a record that it has received in part.
    @Test
    void the_limit_applies_behind_a_position_that_may_be_inside_a_record() {
        acknowledged(race(9000), 8192).runCycle().passes(Rule.WIN_RACE);
    }

    /// The former leader is back, and its standby has not shown all its WAL yet.
    private static Given besideAStandbyThatReplays(long acknowledged) {
        return acknowledged(race(9000), acknowledged)
                .config("synchronous_mode", true)
                .sync("a", "c", 0)
                .peer("c", standbyAt(900).replaying());
    }

    @Test
    void a_member_behind_a_mid_record_position_waits_for_a_standby_that_replays() {
        Given a = besideAStandbyThatReplays(8192);
        a.runCycle().holds(Rule.WAIT_FOR_LIVE_PEERS);
        a.peer("c", standbyAt(8192)).runCycle().holds(Rule.NOT_THE_HEALTHIEST);

        Given level = besideAStandbyThatReplays(8192);
        level.runCycle().holds(Rule.WAIT_FOR_LIVE_PEERS);
        level.peer("c", standbyAt(1000)).runCycle().passes(Rule.WIN_RACE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_former_leader_behind_its_own_position_waits_for_a_standby_that_replays(boolean sync) {
        Given a = besideAStandbyThatReplays(1000).config("synchronous_mode", sync);
        a.store(v -> v.status(a.view.status().withAuthor(MemberName.of("a"))));
        a.runCycle().holds(Rule.WAIT_FOR_LIVE_PEERS);
    }

    @Test
    void a_former_leader_behind_its_own_position_also_waits_during_a_switchover() {
        Given a = besideAStandbyThatReplays(8192);
        a.switchover("a", null).runCycle().holds(Rule.WAIT_FOR_LIVE_PEERS);
    }

    private static Given besideTheFormerLeader(long acknowledged) {
        return acknowledged(race(9000), acknowledged)
                .config("synchronous_mode", true)
                .sync("b", "a", 0)
                .peer("b", standbyAt(9000));
    }

    @Test
    void only_a_standby_behind_the_acknowledged_position_yields_to_the_former_leader() {
        besideTheFormerLeader(8192).runCycle().holds(Rule.NOT_THE_HEALTHIEST);
        besideTheFormerLeader(1000).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_member_with_all_confirmed_wal_waits_for_no_replay() {
        besideAStandbyThatReplays(1000).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void an_accepted_loss_does_not_exclude_the_member_from_the_next_election() {
        Given a = acknowledged(race(1200), 1100).failoverTo("a");
        a.runCycle().ends(Rule.PROMOTE);
        assertThat(a.view.status().acknowledged()).isEqualTo(Lsn.of(1000));
    }

    /// The winner ends at 1000. A position on a page boundary allows lag.
    @ParameterizedTest
    @CsvSource({
        "operator, 1100, 1000",
        "operator, 8192, 1000",
        "operator, 900, 900",
        "election, 8192, 8192",
        "election without a sync key, 1100, 1000",
        "own lease, 1100, 1100",
        "own lease and a request for another, 1100, 1100"
    })
    void the_acknowledged_position_is_lowered_only_for_an_accepted_loss(
            String how, long before, long after) {
        Given a = acknowledged(race(9000), before);
        switch (how) {
            case "operator" -> a.failoverTo("a");
            case "election without a sync key" -> a.store(v -> v.sync(SyncState.EMPTY));
            case "own lease" -> a.iLead();
            case "own lease and a request for another" -> a.iLead().failoverTo("c");
            default -> {}
        }
        a.runCycle().ends(Rule.PROMOTE);
        assertThat(a.view.status().acknowledged()).isEqualTo(Lsn.of(after));
    }

    private static Map<Timeline, Lsn> losslessEndsAfter(Given winner) {
        winner.runCycle().ends(Rule.PROMOTE);
        return winner.view.status().losslessEnds();
    }

    @Test
    void a_winner_with_every_acknowledged_commit_publishes_a_lossless_end() {
        Map<Timeline, Lsn> first = Map.of(Timeline.FIRST, Lsn.of(1000));
        Given elected = acknowledged(race(1200), 1000);
        assertThat(losslessEndsAfter(elected)).isEqualTo(first);
        elected.primary(2, 2000).runCycle();
        assertThat(elected.view.status().optime()).isEqualTo(Lsn.of(2000));
        assertThat(elected.view.status().losslessEnds()).isEqualTo(first);

        Given chosen = acknowledged(race(1200), 1000).sync("b", "a", 0).failoverTo("a");
        assertThat(losslessEndsAfter(chosen)).isEqualTo(first);
    }

    @Test
    void a_winner_that_may_lack_an_acknowledged_commit_publishes_no_lossless_end() {
        assertThat(losslessEndsAfter(race(1200))).as("commits did not wait").isEmpty();
        assertThat(losslessEndsAfter(acknowledged(race(1200), 1000).failoverTo("a")))
                .as("chosen without a quorum")
                .isEmpty();
        assertThat(
                        losslessEndsAfter(
                                acknowledged(race(1200), 1000).sync("b", "c", 0).failoverTo("a")))
                .as("chosen although not synchronous")
                .isEmpty();

        Given restored = acknowledged(race(1200), 1000).sync("b", "a", 0).failoverTo("a");
        restored.remember(m -> {
            m.record = ClusterRecord.of(given().optime(5000).view);
            m.lastHealthy = given().optime(5000).view;
        });
        assertThat(losslessEndsAfter(restored)).as("the DCS has gone back").isEmpty();

        Given heir = acknowledged(race(1200), 1000);
        var earlier = new ClusterStatus.Reservation(Timeline.of(2), Given.C);
        heir.store(v -> v.status(heir.view.status().withReservation(earlier)));
        assertThat(losslessEndsAfter(heir)).as("after a winner that did not").isEmpty();
    }

    @Test
    void a_timeline_that_continues_has_no_lossless_end() {
        Given a = leader();
        a.store(v ->
                        v.status(
                                a.view.status()
                                        .withLosslessEnds(Map.of(Timeline.FIRST, Lsn.of(900)))))
                .runCycle();
        assertThat(a.view.status().losslessEnds()).isEmpty();
    }

    @Test
    void a_timeline_without_acknowledged_commits_is_abandoned() {
        acknowledged(race(1200), 1000).history(1000).runCycle().passes(Rule.WIN_RACE);
        acknowledged(race(1200), 900).history(950).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_member_on_an_earlier_timeline_first_replays_all_of_its_wal() {
        Given a = given().optime(1000).history(1000).nobodyLeads().peer("c", standbyAt(800));
        LocalPostgres.Standby done = Given.standby(1, 900, Upstream.none(), null);
        a.postgres(
                        new LocalPostgres.Standby(
                                done.server(),
                                Lsn.ZERO,
                                Lsn.of(900),
                                null,
                                false,
                                null,
                                Upstream.none(),
                                null))
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST)
                .because("still replaying");
        a.postgres(done).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_voter_on_the_later_timeline_still_goes_first() {
        acknowledged(race(1200), 900)
                .history(950)
                .peer("c", standbyAt(980).timeline(2))
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void check_timeline_demands_the_latest_timeline() {
        acknowledged(race(1200), 1000)
                .config("check_timeline", true)
                .history(1000)
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void in_asynchronous_mode_an_earlier_timeline_is_lag_unless_it_has_diverged() {
        race(1200).config("synchronous_mode", false).history(1000).runCycle().passes(Rule.WIN_RACE);
        race(1200)
                .config("synchronous_mode", false)
                .history(950)
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void a_member_that_cannot_be_promoted_still_votes() {
        race(1000)
                .peer("c", standbyAt(1000).obstacle(PromotionObstacle.STORAGE))
                .runCycle()
                .passes(Rule.WIN_RACE);
        race(1000)
                .peer("c", standbyAt(1001).obstacle(PromotionObstacle.STORAGE))
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST);
    }

    @Test
    void a_member_whose_data_may_have_diverged_does_not_vote() {
        race(1000)
                .peer("c", standbyAt(1000).obstacle(PromotionObstacle.DIVERGED))
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST);
        race(1000)
                .peer("c", standbyAt(1000).watchdogFailed())
                .runCycle()
                .holds(Rule.NOT_THE_HEALTHIEST);
    }
}
