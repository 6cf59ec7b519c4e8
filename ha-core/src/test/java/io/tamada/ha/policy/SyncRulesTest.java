package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.sender;
import static io.tamada.ha.policy.Given.standby;
import static io.tamada.ha.policy.QuorumModel.members;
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
                .runCycle()
                .passes(Rule.SYNC_NAMES)
                .never(Rule.SYNC_KEY);
        assertThat(priority().primary(1, 1000, "b", B_SYNC).runCycle().coordinated(Rule.SYNC_KEY))
                .isEqualTo(
                        new CoordinationStep.Write(
                                new DcsEntry.Sync(SyncState.of(Given.A, Set.of(Given.B), 0)),
                                Precondition.absent()));
    }

    @Test
    void a_confirmed_standby_is_written_to_the_key_conditionally_on_its_revision() {
        CycleResult cycle =
                priority()
                        .sync("a", "", 0)
                        .primary(1, 1000, "b", B_SYNC)
                        .remember(m -> m.sync = new SyncMemory("b", Lsn.of(900), Set.of()))
                        .runCycle();
        cycle.goes(Rule.SYNC_KEY, Rule.LEADS);
        assertThat(cycle.coordinated(Rule.SYNC_KEY))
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
                .runCycle()
                .goes(Rule.LEADS)
                .holdsFor(Duration.ofMillis(100))
                .after()
                .later(Duration.ofSeconds(2))
                .runCycle()
                .holdsFor(Duration.ofSeconds(1));
    }

    @Test
    void a_concurrent_change_of_the_key_ends_the_work_of_this_cycle() {
        priority()
                .primary(1, 1000, "b", B_SYNC)
                .refuses(Rule.SYNC_KEY)
                .runCycle()
                .goes(Rule.SYNC_KEY, Rule.LEADS);
    }

    @Test
    void a_failed_change_of_the_setting_ends_the_work_of_this_cycle() {
        priority()
                .sync("a", "", 0)
                .primary(1, 1000, "", B_SYNC)
                .orderEnds(Rule.SYNC_NAMES, new OrderResult.Failed("disk full"))
                .runCycle()
                .goes(Rule.SYNC_NAMES, Rule.LEADS);
    }

    @Test
    void nothing_is_changed_if_the_key_and_the_setting_are_correct() {
        priority()
                .sync("a", "b", 0)
                .primary(1, 1000, "b", B_SYNC)
                .runCycle()
                .goes(Rule.LEADS)
                .holdsFor(Duration.ofSeconds(10));
    }

    @Test
    void strict_mode_warns_that_commits_wait() {
        priority()
                .config("synchronous_mode_strict", true)
                .sync("a", "b", 0)
                .primary(1, 1000, "b")
                .runCycle()
                .goes(Rule.LEADS)
                .because("synchronous_mode_strict");
    }

    // ---- quorum mode

    @Test
    void in_quorum_mode_standbys_that_confirm_are_voters() {
        CycleResult cycle =
                quorum().sync("a", "", 0)
                        .primary(
                                1,
                                1000,
                                "ANY 1 (b,c)",
                                sender("b", "quorum", 1000),
                                sender("c", "quorum", 1000))
                        .runCycle();
        assertThat(cycle.wrote(Rule.SYNC_KEY))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, members("bc"), 1)));
    }

    @Test
    void all_standbys_must_confirm_again_after_a_change_of_the_setting() {
        CycleResult cycle =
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
                        .runCycle();
        cycle.never(Rule.SYNC_KEY).holdsFor(Duration.ofMillis(100));
        assertThat(cycle.memory().replication().sync().ready()).containsExactly(Given.B);
    }

    /// One of two that confirmed may have been the other one.
    @Test
    void a_single_standby_must_confirm_again_after_quorum_mode() {
        priority()
                .sync("a", "", 0)
                .primary(1, 1000, "b", sender("b", "sync", 900))
                .remember(m -> m.sync = new SyncMemory("ANY 1 (b,c)", Lsn.of(500), members("bc")))
                .runCycle()
                .never(Rule.SYNC_KEY);
    }

    @Test
    void a_standby_that_was_not_in_the_key_yet_can_confirm_for_a_quorum() {
        CycleResult cycle = quorum().sync("a", "", 0).primary(1, 1000, "b", B_SYNC).runCycle();
        assertThat(cycle.ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("ANY 1 (b)"));
    }

    @Test
    void after_quorum_mode_no_votes_are_needed_once_all_have_confirmed() {
        CycleResult cycle =
                priority()
                        .config("synchronous_node_count", 2)
                        .sync("a", "bc", 1)
                        .primary(1, 1000, "2 (b,c)", B_SYNC, sender("c", "sync", 1000))
                        .runCycle();
        assertThat(cycle.wrote(Rule.SYNC_KEY))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, members("bc"), 0)));
    }

    /// The key must not say of anybody that he has everything when only a quorum had.
    @Test
    void after_quorum_mode_a_new_leader_in_strict_mode_lists_no_standbys() {
        CycleResult cycle =
                given().config("synchronous_mode", true)
                        .config("synchronous_mode_strict", true)
                        .sync("b", "ac", 1)
                        .iLead()
                        .runCycle();
        assertThat(cycle.wrote(Rule.SYNC_KEY_BEFORE_PROMOTION))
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
        CycleResult cycle =
                quorum().sync("a", "", 0)
                        .postgres(
                                new LocalPostgres.Primary(old, Lsn.of(1000), "", "on", null, true))
                        .runCycle();
        assertThat(cycle.ordered(Rule.SYNC_NAMES))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("b"));
    }

    // ---- off

    @Test
    void switching_off_removes_the_key_and_then_the_setting() {
        CycleResult cycle =
                given().iLead().sync("a", "b", 0).primary(1, 1000, "b", B_SYNC).runCycle();
        cycle.goes(Rule.SYNC_OFF, Rule.SYNC_NAMES_OFF, Rule.LEADS);
        assertThat(cycle.ordered(Rule.SYNC_NAMES_OFF))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys(""));
    }

    private static Given switchedOff() {
        return given().iLead()
                .sync("a", "b", 0)
                .primary(1, 1000, "b", B_SYNC)
                .remember(m -> m.sync = new SyncMemory("b", Lsn.of(900), Set.of(Given.B)));
    }

    @Test
    void the_setting_is_cleared_even_if_the_deletion_of_the_key_got_no_response() {
        CycleResult cycle =
                switchedOff()
                        .storeSays(Rule.SYNC_OFF, new WriteResult.Unknown("timeout"))
                        .runCycle();
        cycle.passes(Rule.SYNC_OFF).never(Rule.SYNC_NAMES_OFF);
        cycle = cycle.after().store(v -> v.sync(SyncState.EMPTY)).runCycle();
        cycle.goes(Rule.SYNC_NAMES_OFF, Rule.LEADS);
        cycle.after().runCycle().goes(Rule.LEADS);
    }

    @Test
    void a_failure_to_clear_the_setting_is_retried_in_the_next_cycle() {
        CycleResult cycle =
                switchedOff()
                        .orderEnds(Rule.SYNC_NAMES_OFF, new OrderResult.Failed("disk full"))
                        .runCycle();
        cycle.goes(Rule.SYNC_OFF, Rule.SYNC_NAMES_OFF, Rule.LEADS);
        cycle.after()
                .orderEnds(Rule.SYNC_NAMES_OFF, OrderResult.DONE)
                .runCycle()
                .goes(Rule.SYNC_NAMES_OFF, Rule.LEADS);
    }

    @Test
    void switching_off_leaves_what_the_user_set() {
        CycleResult cycle =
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
                        .runCycle();
        assertThat(cycle.ordered(Rule.SYNC_NAMES_OFF))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("mine"));
    }

    // ---- before promotion

    private static Given heir(Given given) {
        return given.postgres(standby(1, 1000, Upstream.none(), null));
    }

    @Test
    void without_other_members_the_key_names_the_new_leader_alone() {
        CycleResult cycle =
                heir(priority().sync("b", "ac", 0)).without("b").without("c").runCycle();
        cycle.goes(Rule.SYNC_KEY_BEFORE_PROMOTION, Rule.SYNC_NAMES_BEFORE_PROMOTION, Rule.PROMOTE);
        assertThat(cycle.wrote(Rule.SYNC_KEY_BEFORE_PROMOTION))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, Set.of(), 0)));
        assertThat(cycle.ordered(Rule.SYNC_NAMES_BEFORE_PROMOTION))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys(""));
    }

    @Test
    void in_strict_mode_the_first_commit_already_waits_for_the_other_members() {
        CycleResult cycle =
                heir(priority().config("synchronous_mode_strict", true).sync("b", "ac", 0))
                        .runCycle();
        assertThat(cycle.wrote(Rule.SYNC_KEY_BEFORE_PROMOTION))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, members("bc"), 0)));
        assertThat(cycle.ordered(Rule.SYNC_NAMES_BEFORE_PROMOTION))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("2 (b,c)"));
    }

    @Test
    void in_strict_mode_without_other_members_commits_wait_for_the_placeholder_name() {
        CycleResult cycle =
                heir(priority().config("synchronous_mode_strict", true).sync("a", "", 0))
                        .runCycle();
        assertThat(cycle.ordered(Rule.SYNC_NAMES_BEFORE_PROMOTION))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys(MemberName.RESERVED));
    }

    @Test
    void a_key_that_somebody_else_changed_postpones_the_promotion() {
        heir(priority().sync("b", "a", 0))
                .refuses(Rule.SYNC_KEY_BEFORE_PROMOTION)
                .runCycle()
                .goes(Rule.SYNC_KEY_BEFORE_PROMOTION, Rule.SYNC_KEY_CHANGED);
    }

    @Test
    void in_quorum_mode_the_key_and_the_setting_are_as_strict_as_before() {
        CycleResult cycle = heir(quorum().sync("b", "ac", 1)).runCycle();
        cycle.goes(Rule.SYNC_KEY_BEFORE_PROMOTION, Rule.SYNC_NAMES_BEFORE_PROMOTION, Rule.PROMOTE);
        assertThat(cycle.wrote(Rule.SYNC_KEY_BEFORE_PROMOTION))
                .isEqualTo(new DcsEntry.Sync(SyncState.of(Given.A, members("bc"), 1)));
        assertThat(cycle.ordered(Rule.SYNC_NAMES_BEFORE_PROMOTION))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("ANY 1 (b,c)"));
    }

    @Test
    void in_quorum_mode_a_missing_key_or_one_that_names_this_leader_is_left_unchanged() {
        heir(quorum().sync("a", "bc", 1)).runCycle().never(Rule.SYNC_KEY_BEFORE_PROMOTION);
        heir(quorum()).runCycle().never(Rule.SYNC_KEY_BEFORE_PROMOTION).ends(Rule.PROMOTE);
    }

    @Test
    void the_lease_is_released_if_the_setting_cannot_be_applied_before_promotion() {
        CycleResult cycle =
                heir(quorum().sync("b", "ac", 1))
                        .orderEnds(
                                Rule.SYNC_NAMES_BEFORE_PROMOTION,
                                new OrderResult.Failed("disk full"))
                        .runCycle();
        cycle.passes(Rule.SYNC_NAMES_NOT_SET)
                .never(Rule.PROMOTE)
                .ends(Rule.RACE_AFTER_FAILED_PROMOTE);
    }

    @Test
    void without_synchronous_replication_the_users_own_setting_is_kept() {
        CycleResult cycle =
                heir(given().config(
                                        "postgresql",
                                        Map.of(
                                                "use_slots",
                                                false,
                                                "parameters",
                                                Map.of("synchronous_standby_names", "mine")))
                                .iLead())
                        .runCycle();
        assertThat(cycle.ordered(Rule.SYNC_NAMES_BEFORE_PROMOTION))
                .isEqualTo(new PostgresOrder.SetSynchronousStandbys("mine"));
        cycle.ends(Rule.PROMOTE);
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
    void members_tagged_nosync_or_with_sync_priority_0_are_not_synchronous() {
        Given g = streams(sender("b", "sync", 1000), sender("c", "async", 1000));
        g.member("b", m -> m.tags(new Tags(Map.of("nosync", true))));
        assertThat(active(g, true, 1)).containsExactly(Given.C);
        g.member("c", m -> m.tags(new Tags(Map.of("sync_priority", 0))));
        assertThat(active(g, true, 1)).isEmpty();
    }

    @Test
    void a_synchronous_standby_stays_unless_another_has_a_higher_priority() {
        Given g = streams(sender("b", "async", 2000), sender("c", "sync", 1000));
        assertThat(active(g, false, 1)).containsExactly(Given.C);
        g.member("b", m -> m.tags(new Tags(Map.of("sync_priority", 2))));
        assertThat(active(g, false, 1)).containsExactly(Given.B);
    }

    @Test
    void the_most_advanced_of_otherwise_equal_standbys_is_chosen() {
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
    void a_cascading_standby_whose_upstream_streams_is_not_synchronous() {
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
    void the_compared_position_depends_on_synchronous_commit() {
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
