package io.tamada.ha.policy;

import static io.tamada.ha.policy.Answers.primaryAt;
import static io.tamada.ha.policy.Answers.standbyAt;
import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.model.internal.ClusterRecord;
import io.tamada.ha.model.internal.StoredRecords;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// What a member has recorded is checked against its DCS, its disk and the other members.
class RecordRulesTest {

    private static final Upstream B = Given.upstreamOf("b");
    private static final Duration ALMOST_TTL = Given.TTL.minusSeconds(1);

    private static Given emptied(Given member) {
        return member.store(_ -> ClusterView.builder().member(Given.member("a").build()));
    }

    /// The standby of `b` starts, and finds the DCS empty.
    private static Given stopped() {
        return emptied(given().standbyDown()).started(ClusterRecord.of(given().without("c").view));
    }

    private static Upstream startsFrom(Given standby) {
        return ((PostgresTask.StartStandby)
                        standby.turn().never(Rule.CLAIM_CLUSTER).begun(Rule.START_STANDBY))
                .upstream();
    }

    /// Its `primary_conninfo` names `b`, which accepts connections.
    private static Given withUpstream(Given standby) {
        standby.lastUpstream = B;
        standby.upstreamInService = true;
        return standby;
    }

    /// It has been started, and streams from `b`, which leads in another DCS.
    private static Given streaming(Given standby) {
        assertThat(startsFrom(withUpstream(standby).peer("b", primaryAt(1000)))).isEqualTo(B);
        standby.upstreamInService = false;
        return standby.postgres(Given.streaming(1, 1000, B));
    }

    private static Given detached(Given standby) {
        return standby.postgres(Given.standby(1, 1000, Upstream.none(), null));
    }

    private static Turn afterTtl(Given candidate) {
        candidate.turn();
        return candidate.later(Given.TTL).turn();
    }

    @Test
    void it_streams_from_a_leader_in_another_dcs_for_as_long_as_that_runs() {
        Given standby = streaming(stopped()).later(Duration.ofHours(1));
        standby.turn().holds(Rule.LEADER_IN_OTHER_DCS);
        standby.silent("b").turn().holds(Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void it_takes_over_when_that_leader_has_been_gone_for_one_ttl() {
        Given standby = detached(streaming(stopped()).later(Duration.ofHours(1))).silent("b");
        standby.turn().passes(Rule.CLAIM_CLUSTER);
        standby.later(ALMOST_TTL).turn().holds(Rule.DCS_OUTDATED);
        standby.later(Duration.ofSeconds(1)).turn().passes(Rule.WIN_RACE);
    }

    @Test
    void it_does_not_take_over_while_a_third_member_may_have_done_so_in_the_other_dcs() {
        Given standby =
                detached(streaming(stopped().started(ClusterRecord.of(given().view)))).silent("b");
        afterTtl(standby).holds(Rule.DCS_OUTDATED).because("[b, c]");
        standby.peer("c", standbyAt(900)).turn().holds(Rule.MEMBERS_IN_OTHER_DCS);
        afterTtl(standby.store(v -> v.member(Given.member("c").build()))).passes(Rule.WIN_RACE);
    }

    /// `a` was a synchronous standby of `b` when it last saw the cluster.
    private static Given recordedAsSynchronous(Object mode, boolean strict, Given cluster) {
        return stopped()
                .config("synchronous_mode", mode)
                .config("synchronous_mode_strict", strict)
                .started(ClusterRecord.of(cluster.sync("b", "a", 0).view));
    }

    @Test
    void with_an_empty_dcs_only_strict_mode_and_all_standbys_make_up_for_the_leader() {
        for (Object mode : List.<Object>of(true, "quorum")) {
            for (boolean strict : List.of(true, false)) {
                Given standby = recordedAsSynchronous(mode, strict, given());
                standby.turn().passes(Rule.CLAIM_CLUSTER).ends(Rule.START_STANDBY);
                afterTtl(detached(standby)).holds(Rule.DCS_OUTDATED).because("[b, c]");

                standby.store(v -> v.member(Given.member("c").build())).peer("c", standbyAt(900));
                assertThat(standby.turn().rules().contains(Rule.WIN_RACE)).isEqualTo(strict);
            }
        }
    }

    @Test
    void a_member_with_more_wal_is_passed_over_only_if_it_has_confirmed_nothing() {
        for (String synchronous : List.of("a", "c")) {
            Given standby =
                    stopped()
                            .config("synchronous_mode", true)
                            .config("synchronous_mode_strict", true)
                            .started(ClusterRecord.of(given().sync("b", synchronous, 0).view));
            standby.turn();
            detached(standby)
                    .store(v -> v.member(Given.member("c").build()))
                    .peer("c", standbyAt(1100).tag("nosync", true).tag("nofailover", true));
            assertThat(afterTtl(standby).rules().contains(Rule.WIN_RACE))
                    .isEqualTo(synchronous.equals("a"));
        }
    }

    @Test
    void the_recorded_sync_key_counts_although_the_restored_settings_are_asynchronous() {
        Given standby = recordedAsSynchronous(false, false, given());
        standby.turn();
        afterTtl(detached(standby)).holds(Rule.DCS_OUTDATED).because("[b, c]");
    }

    @Test
    void a_moved_standby_does_not_succeed_a_synchronous_leader_that_may_have_committed_alone() {
        for (boolean strict : List.of(true, false)) {
            Given standby = streaming(recordedAsSynchronous(true, strict, given().without("c")));
            standby.turn().holds(Rule.LEADER_IN_OTHER_DCS);

            Turn turn = afterTtl(detached(standby).silent("b"));
            assertThat(turn.rules().contains(Rule.WIN_RACE)).isEqualTo(strict);
        }
    }

    @Test
    void a_standby_that_was_started_without_the_dcs_connects_again() {
        Turn turn =
                detached(withUpstream(stopped()))
                        .peer("b", primaryAt(1000))
                        .remember(m -> m.startedWithoutStore = true)
                        .turn();
        assertThat(turn.holds(Rule.LEADER_IN_OTHER_DCS).ordered(Rule.FOLLOW))
                .isEqualTo(new PostgresOrder.Follow(B, false));
    }

    @Test
    void diverged_data_does_not_connect() {
        Given standby = withUpstream(stopped()).peer("b", primaryAt(1000));
        assertThat(startsFrom(standby.compared(new Divergence.Diverged("forked"))))
                .isEqualTo(Upstream.none());
    }

    @Test
    void another_members_claim_does_not_end_the_wait() {
        streaming(stopped())
                .store(v -> v.initialized(Given.SYSTEM))
                .turn()
                .holds(Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void a_leader_in_this_dcs_or_an_operator_ends_the_wait() {
        streaming(stopped()).member("b", m -> m).leader("b").turn().never(Rule.ASK_RECORDS);
        streaming(stopped()).failoverTo("a").turn().ends(Rule.PROMOTE);
    }

    @Test
    void a_standby_cluster_and_a_paused_one_do_not_ask() {
        stopped().standbyCluster().turn().never(Rule.ASK_RECORDS).passes(Rule.CLAIM_CLUSTER);
        stopped().paused().turn().never(Rule.ASK_RECORDS).passes(Rule.CLAIM_CLUSTER);
    }

    /// Its data names `b` as its upstream.
    private static Given withoutRecord(boolean upstreamInService) {
        Given standby = stopped().started(ClusterRecord.NONE);
        standby.lastUpstream = B;
        standby.upstreamInService = upstreamInService;
        return standby;
    }

    @Test
    void without_a_record_it_is_held_back_until_its_upstream_has_been_gone_for_one_ttl() {
        Given standby = streaming(withoutRecord(true));
        standby.upstreamInService = true;
        standby.later(Duration.ofHours(1)).turn().holds(Rule.LEADER_IN_OTHER_DCS);
        standby.upstreamInService = false;
        detached(standby).silent("b").turn().passes(Rule.CLAIM_CLUSTER);
        standby.later(ALMOST_TTL).turn().holds(Rule.DCS_OUTDATED).because("[b]");
        standby.later(Duration.ofSeconds(1)).turn().passes(Rule.WIN_RACE);
    }

    @Test
    void without_a_record_it_leaves_the_succession_to_a_third_member_or_an_operator() {
        SlotFacts slot = SlotFacts.physical(false, Lsn.of(1000));
        var server = Given.server(1, List.of(), Map.of("b", slot, "c", slot));
        Given standby = streaming(withoutRecord(true)).silent("b");
        Lsn end = Lsn.of(1000);
        standby.postgres(
                new LocalPostgres.Standby(
                        server, end, end, null, false, null, Upstream.none(), null));
        standby.upstreamInService = false;
        afterTtl(standby).holds(Rule.DCS_OUTDATED).because("[b, c]");
        standby.failoverTo("a").turn().passes(Rule.WIN_RACE);
    }

    @Test
    void an_upstream_that_is_down_or_idle_in_this_dcs_is_awaited_for_one_ttl() {
        for (Given standby :
                List.of(
                        withoutRecord(false),
                        withoutRecord(true).store(v -> v.member(Given.member("b").build())))) {
            standby.silent("b").turn().passes(Rule.CLAIM_CLUSTER).ends(Rule.START_STANDBY);
            detached(standby).turn();
            standby.later(ALMOST_TTL).turn().holds(Rule.DCS_OUTDATED).because("[b]");
            standby.later(Duration.ofSeconds(1)).turn().passes(Rule.WIN_RACE);
        }
    }

    @Test
    void a_recorded_leader_whose_server_runs_without_its_agent_holds_it_back() {
        Given standby = stopped().silent("b");
        standby.lastUpstream = B;
        standby.upstreamInService = true;
        standby.turn();
        detached(standby).turn();
        standby.later(Duration.ofHours(1)).turn().holds(Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void a_standby_never_connects_to_a_leader_that_only_its_record_names() {
        Given standby = stopped().peer("b", primaryAt(1000));
        assertThat(startsFrom(standby)).isEqualTo(Upstream.none());
        detached(standby).turn().never(Rule.FOLLOW).holds(Rule.LEADER_IN_OTHER_DCS);
    }

    /// Returns the record of this cluster, in which `a` had another address than it has now.
    private static ClusterRecord onOldAddress(Given cluster) {
        return ClusterRecord.of(cluster.member("a", m -> m.apiUrl(Given.api("old"))).view);
    }

    @Test
    void a_copy_of_a_standby_leaves_the_original_cluster_alone_and_leads_after_one_ttl() {
        Given copy =
                withUpstream(stopped()).started(onOldAddress(given())).peer("b", primaryAt(2000));
        assertThat(copy.turn().passes(Rule.CLAIM_CLUSTER).begun(Rule.START_STANDBY))
                .extracting(task -> ((PostgresTask.StartStandby) task).upstream())
                .isEqualTo(Upstream.none());
        copy.silent("b");
        detached(copy).turn();

        copy.later(ALMOST_TTL)
                .turn()
                .never(Rule.ASK_RECORDS)
                .never(Rule.ASK_UPSTREAM)
                .holds(Rule.DCS_OUTDATED)
                .because("[b, c]");
        copy.later(Duration.ofSeconds(1)).turn().passes(Rule.WIN_RACE);
    }

    @Test
    void a_standby_that_turns_on_tls_still_finds_its_leader_in_another_dcs() {
        String https = Given.api("a").replace("http:", "https:");
        Given before = given().member("a", m -> m.apiUrl(https));

        streaming(stopped().started(ClusterRecord.of(before.view)))
                .later(Duration.ofHours(1))
                .turn()
                .holds(Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void a_standby_on_a_new_address_does_not_give_up_synchronous_commits() {
        Given standby =
                stopped()
                        .config("synchronous_mode", true)
                        .started(onOldAddress(given().sync("b", "c", 0)));
        standby.turn();
        afterTtl(detached(standby)).holds(Rule.DCS_OUTDATED).because("[b, c]");
    }

    @Test
    void a_stream_holds_it_back_although_that_server_refuses_the_question() {
        streaming(stopped())
                .silent("b")
                .later(Duration.ofHours(1))
                .turn()
                .holds(Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void an_ordinary_failover_asks_for_no_record() {
        Given standby = given();
        standby.turn();
        standby.nobodyLeads().turn().never(Rule.ASK_RECORDS);
    }

    @Test
    void a_successor_that_has_not_published_its_position_yet_is_no_sign_of_a_restore() {
        ClusterRecord record = ClusterRecord.of(given().sync("b", "c", 0).view);
        ClusterView earlier = given().sync("c", "a", 0).optime(900).view;
        var elected = new ClusterStatus.Reservation(Timeline.of(2), Given.C);

        assertThat(record.contradicts(earlier)).isTrue();
        assertThat(
                        record.contradicts(
                                earlier.toBuilder()
                                        .status(earlier.status().withReservation(elected))
                                        .build()))
                .isFalse();
    }

    private static Given coldStart() {
        Given standby = given().config("synchronous_mode", true).sync("b", "a", 0);
        ClusterRecord own = ClusterRecord.of(standby.view);
        standby.nobodyLeads().started(own).turn().holds(Rule.POSITION_IS_FINAL);
        return standby;
    }

    @Test
    void a_cold_start_waits_for_the_other_members_for_one_ttl_at_most() {
        Given alone = coldStart();
        alone.turn().holds(Rule.WAIT_FOR_MEMBERS).because("[b, c]");
        alone.later(Given.TTL).turn().passes(Rule.WIN_RACE);

        Given together = coldStart();
        together.records.putAll(Map.of(Given.B, ClusterRecord.NONE, Given.C, ClusterRecord.NONE));
        together.turn().passes(Rule.WIN_RACE);
    }

    @Test
    void a_later_sync_key_in_the_record_of_a_peer_counts_even_without_new_wal() {
        Given standby = coldStart().peer("c", standbyAt(1000));
        var later = new Versioned<>(SyncState.of(Given.B, Set.of(Given.C), 0), Revision.of(9));
        standby.records.put(
                Given.C,
                ClusterRecord.of(standby.view)
                        .seeing(standby.view.toBuilder().sync(later).build(), false));

        afterTtl(standby).holds(Rule.DCS_OUTDATED).because("[b]");
    }

    private static Given formerPrimary() {
        return emptied(given().down(ControlData.State.IN_PRODUCTION))
                .peer("b", primaryAt(2000).timeline(2));
    }

    @Test
    void a_former_primary_does_not_recover_while_another_leads() {
        formerPrimary()
                .started(ClusterRecord.of(given().leader("a").view))
                .turn()
                .holds(Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void a_former_primary_on_a_new_address_waits_one_ttl_for_the_members_that_it_knows_by_name() {
        Given moved = formerPrimary().silent("b").started(onOldAddress(given().leader("a")));
        moved.turn().never(Rule.ASK_RECORDS).holds(Rule.WAIT_FOR_MEMBERS).because("[b, c]");
        moved.later(Duration.ofSeconds(6)).turn().ends(Rule.RECOVER_IN_SINGLE_USER_MODE);
        detached(moved).turn();

        moved.later(ALMOST_TTL.minusSeconds(6)).turn().never(Rule.WIN_RACE).because("[b, c]");
        moved.later(Duration.ofSeconds(7)).turn().passes(Rule.WIN_RACE);
    }

    @Test
    void the_wait_on_a_new_address_begins_when_the_dcs_responds() {
        Given moved = formerPrimary().silent("b").started(onOldAddress(given().leader("a")));
        moved.turn();
        detached(moved).storeSilent().turn();
        moved.later(Given.TTL).turn();
        moved.storeReturns().turn();

        moved.later(ALMOST_TTL).turn().never(Rule.WIN_RACE);
        moved.later(Duration.ofSeconds(1)).turn().passes(Rule.WIN_RACE);
    }

    @Test
    void a_member_acts_on_the_record_of_a_peer_but_does_not_pass_it_on() {
        Given standby = coldStart();
        ClusterRecord own = standby.turn().memory().cluster().record();
        standby.records.put(Given.C, ClusterRecord.of(given().sync("b", "c", 0).optime(2000).view));
        standby.turn();
        standby.records.clear();

        Turn turn = afterTtl(standby).never(Rule.WIN_RACE);

        assertThat(turn.memory().cluster().known().progress().optime()).isEqualTo(Lsn.of(2000));
        assertThat(turn.memory().cluster().record()).isEqualTo(own);
    }

    private static Given synchronousFormerPrimary() {
        return formerPrimary().config("synchronous_mode", true).silent("b");
    }

    /// Returns what the former primary `a` stores after `c` has told it that `b` has succeeded it.
    private static StoredRecords toldOfSuccessor() {
        ClusterRecord own = ClusterRecord.of(given().leader("a").sync("a", "b", 0).view);
        ClusterRecord later = ClusterRecord.of(given().sync("b", "c", 0).optime(2000).view);
        Given told = synchronousFormerPrimary().started(own);
        told.records.put(Given.C, later);
        return told.turn().memory().cluster().stored();
    }

    private static Given restarted(StoredRecords stored) {
        Given member = synchronousFormerPrimary().started(stored);
        member.turn();
        detached(member).turn();
        return member;
    }

    @Test
    void a_former_primary_still_waits_for_its_successor_after_a_restart() {
        StoredRecords stored = toldOfSuccessor();

        Turn turn = afterTtl(restarted(stored)).never(Rule.WIN_RACE).holds(Rule.DCS_OUTDATED);

        assertThat(turn.memory().cluster().record().leader()).isEqualTo(Given.A);
    }

    @Test
    void on_a_new_address_it_keeps_what_it_has_learned_except_the_addresses() {
        ClusterRecord own = onOldAddress(given().leader("a").sync("a", "b", 0));

        afterTtl(restarted(new StoredRecords(own, toldOfSuccessor().learned())))
                .never(Rule.WIN_RACE)
                .never(Rule.ASK_RECORDS)
                .holds(Rule.DCS_OUTDATED);
    }

    @Test
    void a_running_primary_takes_an_empty_dcs_only_with_most_members() {
        for (boolean responds : Set.of(true, false)) {
            Given primary = given().iLead().primary();
            primary.turn();
            if (responds) {
                primary.peer("c", standbyAt(1000));
            }
            emptied(primary).turn().passes(responds ? Rule.RETAKE_LEASE : Rule.FENCE_WITHOUT_LEASE);
        }
    }

    @Test
    void an_agent_whose_postgresql_is_down_shows_that_the_primary_is_not_cut_off() {
        Given primary = given().without("c").iLead().primary();
        primary.turn();
        primary.peerWithoutData("b");

        emptied(primary).turn().never(Rule.FENCE_WITHOUT_LEASE).passes(Rule.RETAKE_LEASE);
    }

    @Test
    void data_that_has_lost_wal_is_compared_before_it_writes_any() {
        for (String leader : new String[] {"a", null}) {
            Given crashed =
                    given().without("b")
                            .without("c")
                            .leader(leader)
                            .down(ControlData.State.IN_PRODUCTION);
            crashed.walEnd = Lsn.of(992);
            crashed.turn()
                    .passes(Rule.READ_WAL_END)
                    .never(Rule.RECOVER_IN_SINGLE_USER_MODE)
                    .ends(Rule.START_STANDBY);
        }
        Given whole = given().leader(null).down(ControlData.State.IN_PRODUCTION);
        whole.walEnd = Lsn.of(1000);
        whole.turn().ends(Rule.RECOVER_IN_SINGLE_USER_MODE);
    }

    @Test
    void a_crashed_primary_gives_the_others_a_moment_to_say_how_far_its_wal_reached() {
        for (boolean responds : List.of(true, false)) {
            Given crashed = emptied(given().down(ControlData.State.IN_PRODUCTION));
            crashed.started(ClusterRecord.of(given().leader("a").view)).walEnd = Lsn.of(1000);
            crashed.turn().holds(Rule.WAIT_FOR_MEMBERS);
            if (responds) {
                crashed.records.put(
                        Given.B, ClusterRecord.of(given().leader("a").optime(2000).view));
            }

            crashed.later(Duration.ofSeconds(6))
                    .turn()
                    .ends(responds ? Rule.START_STANDBY : Rule.RECOVER_IN_SINGLE_USER_MODE);
        }
    }

    /// That is where a switch to the next segment leaves the position.
    @Test
    void wal_that_was_lost_up_to_a_page_boundary_is_missed_too() {
        Given crashed = given().leader(null).optime(1 << 24).down(ControlData.State.IN_PRODUCTION);
        crashed.walEnd = Lsn.of(1000);
        crashed.turn().never(Rule.RECOVER_IN_SINGLE_USER_MODE).ends(Rule.START_STANDBY);
    }

    @Test
    void a_restored_configuration_is_replaced_but_an_operators_undo_stands() {
        ConfigDocument old = ConfigDocument.of(Map.of("ttl", 40));
        for (int revision : Set.of(5, 7)) {
            Given member = given();
            ConfigDocument latest = member.observation().ownConfig();
            ClusterView before = withConfig(member.view, old, 5);
            ClusterRecord record =
                    ClusterRecord.of(before).seeing(withConfig(before, latest, 6), false);
            member.remember(m -> m.record = record)
                    .store(_ -> withConfig(before, old, revision).toBuilder());

            assertThat(member.turn().rules().contains(Rule.REPLACE_OLD_CONFIG))
                    .isEqualTo(revision == 5);
        }
    }

    @Test
    void a_revision_of_the_content_that_returns_is_no_sign_of_a_restore() {
        ConfigDocument running = ConfigDocument.of(Map.of("ttl", 30));
        ConfigDocument paused = running.with("pause", true);
        ClusterView resumed = ofContent(running);

        ClusterRecord record = ClusterRecord.of(resumed).seeing(ofContent(paused), false);

        assertThat(record.supersedesConfig(resumed, paused)).isFalse();
        assertThat(record.shown()).isEqualTo(ClusterRecord.of(resumed).shown());
    }

    private static ClusterView ofContent(ConfigDocument config) {
        return given().view.toBuilder()
                .config(new Versioned<>(config, Revision.ofContent(config.root().toString())))
                .build();
    }

    @Test
    void the_record_that_others_read_does_not_depend_on_the_text_of_the_configuration() {
        assertThat(ClusterRecord.of(withSecret("one", 5)).shown())
                .isEqualTo(ClusterRecord.of(withSecret("two", 5)).shown());
    }

    @Test
    void a_member_does_not_write_back_a_configuration_that_a_peer_has_seen_replaced() {
        ClusterView restored = withSecret("first", 5);
        ConfigDocument own = ConfigDocument.of(Map.of("secret", "second"));
        ClusterRecord mine = ClusterRecord.of(restored).seeing(withSecret("second", 6), false);
        ClusterRecord later = mine.seeing(withSecret("third", 7), false);

        assertThat(mine.learning(mine.shown()).supersedesConfig(restored, own)).isTrue();
        assertThat(mine.learning(later.shown()).supersedesConfig(restored, own)).isFalse();
        assertThat(later.learning(mine.shown())).isEqualTo(later);
    }

    private static ClusterView withSecret(String secret, int revision) {
        return withConfig(given().view, ConfigDocument.of(Map.of("secret", secret)), revision);
    }

    private static ClusterView withConfig(ClusterView view, ConfigDocument config, int revision) {
        return view.toBuilder().config(new Versioned<>(config, Revision.of(revision))).build();
    }
}
