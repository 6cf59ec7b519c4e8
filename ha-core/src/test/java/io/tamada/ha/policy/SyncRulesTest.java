package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.sender;
import static io.tamada.ha.policy.Given.standby;
import static io.tamada.ha.policy.QuorumWorld.members;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.DcsEntry;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.WalSender;
import io.tamada.ha.policy.questions.sync.SyncCandidates;
import io.tamada.ha.policy.rules.DecisionContext;
import io.tamada.ha.policy.state.SyncMemory;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests how the leader maintains `/sync` and `synchronous_standby_names`.
class SyncRulesTest {

    private static Given priority() {
        return given().config("synchronous_mode", true).iLead();
    }

    private static Given quorum() {
        return given().config("synchronous_mode", "quorum").iLead();
    }

    private static final WalSender B_SYNC = sender("b", "sync", 1000);

    // ---- priority mode

    @Test
    void the_first_key_already_lists_a_standby() {
        priority()
                .primary(1, 1000, "", sender("b", "async", 1000))
                .turn()
                .passes(Rule.SYNC_NAMES)
                .never(Rule.SYNC_KEY);
        assertThat(priority().primary(1, 1000, "b", B_SYNC).turn().coordinated(Rule.SYNC_KEY))
                .isEqualTo(
                        new CoordinationStep.Write(
                                new DcsEntry.Sync(SyncState.of(Given.A, Set.of(Given.B), 0)),
                                Precondition.absent()));
    }

    @Test
    void a_standby_that_has_confirmed_is_written_to_the_key_as_last_seen() {
        Turn turn =
                priority()
                        .sync("a", "", 0)
                        .primary(1, 1000, "b", B_SYNC)
                        .remember(m -> m.sync = new SyncMemory("b", Lsn.of(900), Set.of()))
                        .turn();
        turn.goes(Rule.SYNC_KEY, Rule.LEADS);
        assertThat(turn.coordinated(Rule.SYNC_KEY))
                .isEqualTo(
                        new CoordinationStep.Write(
                                new DcsEntry.Sync(SyncState.of(Given.A, members("b"), 0)),
                                Precondition.at(Revision.of(1))));
    }

    @Test
    void a_standby_that_has_not_confirmed_is_waited_for() {
        priority()
                .sync("a", "", 0)
                .primary(1, 1000, "b", sender("b", "sync", 999))
                .turn()
                .goes(Rule.LEADS)
                .holdsFor(Duration.ofMillis(100))
                .after()
                .later(Duration.ofSeconds(2))
                .turn()
                .holdsFor(Duration.ofSeconds(1));
    }

    @Test
    void a_key_that_somebody_else_changed_ends_the_work_of_this_turn() {
        priority()
                .primary(1, 1000, "b", B_SYNC)
                .refuses(Rule.SYNC_KEY)
                .turn()
                .goes(Rule.SYNC_KEY, Rule.LEADS);
    }

    @Test
    void a_setting_that_could_not_be_written_ends_the_work_of_this_turn() {
        priority()
                .sync("a", "", 0)
                .primary(1, 1000, "", B_SYNC)
                .orderEnds(Rule.SYNC_NAMES, new OrderResult.Failed("disk full"))
                .turn()
                .goes(Rule.SYNC_NAMES, Rule.LEADS);
    }

    @Test
    void all_in_order_is_all_there_is() {
        priority()
                .sync("a", "b", 0)
                .primary(1, 1000, "b", B_SYNC)
                .turn()
                .goes(Rule.LEADS)
                .holdsFor(Duration.ofSeconds(10));
    }

    @Test
    void strict_mode_says_that_commits_wait() {
        priority()
                .config("synchronous_mode_strict", true)
                .sync("a", "b", 0)
                .primary(1, 1000, "b")
                .turn()
                .goes(Rule.LEADS)
                .because("synchronous_mode_strict");
    }

    // ---- quorum mode

    @Test
    void in_quorum_mode_standbys_that_confirm_are_voters() {
        Turn turn =
                quorum().sync("a", "", 0)
                        .primary(
                                1,
                                1000,
                                "ANY 1 (b,c)",
                                sender("b", "quorum", 1000),
                                sender("c", "quorum", 1000))
                        .turn();
        assertThat(turn.wrote(Rule.SYNC_KEY))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, members("bc"), 1)));
    }

    @Test
    void after_a_change_of_the_setting_all_confirm_anew() {
        Turn turn =
                quorum().config("synchronous_node_count", 2)
                        .sync("a", "bc", 1)
                        .primary(
                                1,
                                1000,
                                "ANY 2 (b,c)",
                                sender("b", "quorum", 1000),
                                sender("c", "quorum", 900))
                        .remember(m ->
                                m.sync = new SyncMemory("ANY 1 (b,c)", Lsn.of(500), members("bc")))
                        .turn();
        turn.never(Rule.SYNC_KEY).holdsFor(Duration.ofMillis(100));
        assertThat(turn.memory().replication().sync().ready()).containsExactly(Given.B);
    }

    /// One of two that confirmed may have been the other one.
    @Test
    void after_quorum_mode_a_single_standby_confirms_anew() {
        priority()
                .sync("a", "", 0)
                .primary(1, 1000, "b", sender("b", "sync", 900))
                .remember(m -> m.sync = new SyncMemory("ANY 1 (b,c)", Lsn.of(500), members("bc")))
                .turn()
                .never(Rule.SYNC_KEY);
    }

    @Test
    void a_standby_that_was_not_in_the_key_yet_can_confirm_for_a_quorum() {
        Turn turn = quorum().sync("a", "", 0).primary(1, 1000, "b", B_SYNC).turn();
        assertThat(turn.ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("ANY 1 (b)"));
    }

    @Test
    void after_quorum_mode_no_votes_are_needed_once_all_have_confirmed() {
        Turn turn =
                priority()
                        .config("synchronous_node_count", 2)
                        .sync("a", "bc", 1)
                        .primary(1, 1000, "2 (b,c)", B_SYNC, sender("c", "sync", 1000))
                        .turn();
        assertThat(turn.wrote(Rule.SYNC_KEY))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, members("bc"), 0)));
    }

    /// The key must not say of anybody that he has everything when only a quorum had.
    @Test
    void after_quorum_mode_a_new_leader_in_strict_mode_names_no_heirs() {
        Turn turn =
                given().config("synchronous_mode", true)
                        .config("synchronous_mode_strict", true)
                        .sync("b", "ac", 1)
                        .iLead()
                        .turn();
        assertThat(turn.wrote(Rule.SYNC_KEY_BEFORE_PROMOTION))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, Set.of(), 0)));
    }

    /// It would not start again with `ANY` in its configuration.
    @Test
    void postgresql_9_6_has_one_synchronous_standby_in_quorum_mode_too() {
        LocalPostgres.Server now = Given.server(1, List.of(B_SYNC), Map.of());
        LocalPostgres.Server old =
                new LocalPostgres.Server(
                        now.systemId(),
                        90_624,
                        now.postmasterStart(),
                        now.timeline(),
                        now.rewindable(),
                        now.pendingRestart(),
                        now.senders(),
                        now.slots());
        Turn turn =
                quorum().sync("a", "", 0)
                        .postgres(
                                new LocalPostgres.Primary(old, Lsn.of(1000), "", "on", null, true))
                        .turn();
        assertThat(turn.ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("b"));
    }

    // ---- off

    @Test
    void switching_off_removes_the_key_and_then_the_setting() {
        Turn turn = given().iLead().sync("a", "b", 0).primary(1, 1000, "b", B_SYNC).turn();
        turn.goes(Rule.SYNC_OFF, Rule.SYNC_NAMES_OFF, Rule.LEADS);
        assertThat(turn.ordered(Rule.SYNC_NAMES_OFF))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys(""));
    }

    private static Given switchedOff() {
        return given().iLead()
                .sync("a", "b", 0)
                .primary(1, 1000, "b", B_SYNC)
                .remember(m -> m.sync = new SyncMemory("b", Lsn.of(900), Set.of(Given.B)));
    }

    @Test
    void a_key_that_was_removed_unheard_leaves_no_standby_for_commits_to_wait_for() {
        Turn turn =
                switchedOff().storeSays(Rule.SYNC_OFF, new WriteResult.Unknown("timeout")).turn();
        turn.passes(Rule.SYNC_OFF).never(Rule.SYNC_NAMES_OFF);
        turn = turn.after().store(v -> v.sync(SyncState.EMPTY)).turn();
        turn.goes(Rule.SYNC_NAMES_OFF, Rule.LEADS);
        turn.after().turn().goes(Rule.LEADS);
    }

    @Test
    void names_that_could_not_be_cleared_are_cleared_in_the_next_turn() {
        Turn turn =
                switchedOff()
                        .orderEnds(Rule.SYNC_NAMES_OFF, new OrderResult.Failed("disk full"))
                        .turn();
        turn.goes(Rule.SYNC_OFF, Rule.SYNC_NAMES_OFF, Rule.LEADS);
        turn.after()
                .orderEnds(Rule.SYNC_NAMES_OFF, OrderResult.DONE)
                .turn()
                .goes(Rule.SYNC_NAMES_OFF, Rule.LEADS);
    }

    @Test
    void switching_off_leaves_what_the_user_set() {
        Turn turn =
                given().config(
                                "postgresql",
                                Map.of(
                                        "use_slots",
                                        false,
                                        "parameters",
                                        Map.of("synchronous_standby_names", "mine")))
                        .iLead()
                        .sync("a", "b", 0)
                        .primary(1, 1000, "b", B_SYNC)
                        .turn();
        assertThat(turn.ordered(Rule.SYNC_NAMES_OFF))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("mine"));
    }

    // ---- before promotion

    private static Given heir(Given given) {
        return given.postgres(standby(1, 1000, Upstream.none(), null));
    }

    @Test
    void without_other_members_the_key_names_the_new_leader_alone() {
        Turn turn = heir(priority().sync("b", "ac", 0)).without("b").without("c").turn();
        turn.goes(Rule.SYNC_KEY_BEFORE_PROMOTION, Rule.SYNC_NAMES_BEFORE_PROMOTION, Rule.PROMOTE);
        assertThat(turn.wrote(Rule.SYNC_KEY_BEFORE_PROMOTION))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, Set.of(), 0)));
        assertThat(turn.ordered(Rule.SYNC_NAMES_BEFORE_PROMOTION))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys(""));
    }

    @Test
    void in_strict_mode_commits_wait_for_the_others_from_the_first_on() {
        Turn turn =
                heir(priority().config("synchronous_mode_strict", true).sync("b", "ac", 0)).turn();
        assertThat(turn.wrote(Rule.SYNC_KEY_BEFORE_PROMOTION))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, members("bc"), 0)));
        assertThat(turn.ordered(Rule.SYNC_NAMES_BEFORE_PROMOTION))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("2 (b,c)"));
    }

    @Test
    void in_strict_mode_without_others_commits_wait_for_a_name_that_nobody_has() {
        Turn turn =
                heir(priority().config("synchronous_mode_strict", true).sync("a", "", 0)).turn();
        assertThat(turn.ordered(Rule.SYNC_NAMES_BEFORE_PROMOTION))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys(MemberName.RESERVED));
    }

    @Test
    void a_key_that_somebody_else_changed_postpones_the_promotion() {
        heir(priority().sync("b", "a", 0))
                .refuses(Rule.SYNC_KEY_BEFORE_PROMOTION)
                .turn()
                .goes(Rule.SYNC_KEY_BEFORE_PROMOTION, Rule.SYNC_KEY_CHANGED);
    }

    @Test
    void in_quorum_mode_the_key_and_the_setting_are_as_strict_as_before() {
        Turn turn = heir(quorum().sync("b", "ac", 1)).turn();
        turn.goes(Rule.SYNC_KEY_BEFORE_PROMOTION, Rule.SYNC_NAMES_BEFORE_PROMOTION, Rule.PROMOTE);
        assertThat(turn.wrote(Rule.SYNC_KEY_BEFORE_PROMOTION))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, members("bc"), 1)));
        assertThat(turn.ordered(Rule.SYNC_NAMES_BEFORE_PROMOTION))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("ANY 1 (b,c)"));
    }

    @Test
    void in_quorum_mode_a_key_that_nobody_has_made_or_that_is_mine_stays() {
        heir(quorum().sync("a", "bc", 1)).turn().never(Rule.SYNC_KEY_BEFORE_PROMOTION);
        heir(quorum()).turn().never(Rule.SYNC_KEY_BEFORE_PROMOTION).ends(Rule.PROMOTE);
    }

    @Test
    void a_setting_that_can_not_be_made_ready_gives_the_lease_back() {
        Turn turn =
                heir(quorum().sync("b", "ac", 1))
                        .orderEnds(
                                Rule.SYNC_NAMES_BEFORE_PROMOTION,
                                new OrderResult.Failed("disk full"))
                        .turn();
        turn.passes(Rule.SYNC_NAMES_NOT_SET)
                .never(Rule.PROMOTE)
                .ends(Rule.RACE_AFTER_FAILED_PROMOTE);
    }

    @Test
    void without_synchronous_replication_the_users_own_setting_is_kept() {
        Turn turn =
                heir(given().config(
                                        "postgresql",
                                        Map.of(
                                                "use_slots",
                                                false,
                                                "parameters",
                                                Map.of("synchronous_standby_names", "mine")))
                                .iLead())
                        .turn();
        assertThat(turn.ordered(Rule.SYNC_NAMES_BEFORE_PROMOTION))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("mine"));
        turn.ends(Rule.PROMOTE);
    }

    // ---- who may be synchronous

    private static Set<MemberName> active(Given given, boolean quorum, int wanted) {
        Observation seen = given.observation();
        return SyncCandidates.of(
                        new DecisionContext(seen),
                        given.view,
                        (LocalPostgres.Primary) seen.postgres(),
                        quorum,
                        wanted)
                .active();
    }

    private static Given streams(WalSender... senders) {
        return given().iLead().member("d", m -> m).primary(1, 1000, "", senders);
    }

    @Test
    void only_running_members_that_stream_may_be_synchronous() {
        Given g =
                streams(
                        sender("B", "async", 1000),
                        sender("stranger", "async", 1000),
                        sender("a", "async", 1000),
                        new WalSender("c", "r", null, "catchup", "async", 1, null, null, null));
        assertThat(active(g, true, 1)).containsExactly(Given.B);
        assertThat(active(g.member("b", m -> m.state(PostgresState.STARTING)), true, 1)).isEmpty();
    }

    @Test
    void members_tagged_nosync_or_of_priority_0_are_not() {
        Given g = streams(sender("b", "sync", 1000), sender("c", "async", 1000));
        g.member("b", m -> m.tags(new Tags(Map.of("nosync", true))));
        assertThat(active(g, true, 1)).containsExactly(Given.C);
        g.member("c", m -> m.tags(new Tags(Map.of("sync_priority", 0))));
        assertThat(active(g, true, 1)).isEmpty();
    }

    @Test
    void who_is_synchronous_stays_so_unless_another_has_a_higher_priority() {
        Given g = streams(sender("b", "async", 2000), sender("c", "sync", 1000));
        assertThat(active(g, false, 1)).containsExactly(Given.C);
        g.member("b", m -> m.tags(new Tags(Map.of("sync_priority", 2))));
        assertThat(active(g, false, 1)).containsExactly(Given.B);
    }

    @Test
    void the_furthest_of_equals_is_chosen() {
        Given g = streams(sender("b", "async", 999), sender("c", "async", 1000));
        assertThat(active(g, false, 1)).containsExactly(Given.C);
        assertThat(active(g, false, 2)).containsExactly(Given.B, Given.C);
    }

    @Test
    void members_that_may_not_lead_come_last() {
        Given g = streams(sender("b", "sync", 1000), sender("c", "async", 900));
        g.member("b", m -> m.tags(new Tags(Map.of("nofailover", true))));
        assertThat(active(g, false, 1)).containsExactly(Given.C);
        assertThat(active(g, true, 1)).containsExactly(Given.C);
        assertThat(active(g, true, 2)).containsExactly(Given.B, Given.C);
    }

    @Test
    void a_member_behind_another_that_streams_is_not_synchronous() {
        Given g = streams(sender("b", "async", 1000), sender("c", "async", 1000));
        g.member("c", m -> m.tags(new Tags(Map.of("replicatefrom", "b"))));
        assertThat(active(g, true, 1)).containsExactly(Given.B);
        g.member("b", m -> m.tags(new Tags(Map.of("replicatefrom", "c"))));
        assertThat(active(g, true, 1)).as("in a circle").containsExactly(Given.B, Given.C);
        Given gone = streams(sender("c", "async", 1000));
        gone.member("c", m -> m.tags(new Tags(Map.of("replicatefrom", "b"))));
        assertThat(active(gone, true, 1)).containsExactly(Given.C);
    }

    @Test
    void a_standby_that_lags_too_far_is_not_synchronous() {
        Given g =
                streams(sender("b", "sync", 800), sender("c", "async", 1000))
                        .config("maximum_lag_on_syncnode", 100);
        assertThat(active(g, true, 1)).containsExactly(Given.C);
        Given single = streams(sender("b", "sync", 800)).config("maximum_lag_on_syncnode", 100);
        assertThat(active(single, true, 1)).isEmpty();
        assertThat(active(streams(sender("b", "sync", 800)), true, 1)).containsExactly(Given.B);
    }

    @Test
    void the_position_that_counts_depends_on_synchronous_commit() {
        WalSender b =
                new WalSender(
                        "b", "r", null, "streaming", "sync", 1, Lsn.of(900), null, Lsn.of(700));
        Given g = streams(b);
        assertThat(active(g, true, 1)).isEmpty();
        LocalPostgres.Primary p = (LocalPostgres.Primary) g.postgres;
        for (String mode : Set.of("remote_apply", "remote_write")) {
            g.postgres(new LocalPostgres.Primary(p.server(), p.position(), "", mode, null, true));
            assertThat(active(g, true, 1)).as(mode).containsExactly(Given.B);
        }
    }
}
