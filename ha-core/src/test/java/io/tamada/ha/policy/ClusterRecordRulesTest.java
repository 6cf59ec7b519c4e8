package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.PeerAnswerBuilder.primaryAt;
import static io.tamada.ha.policy.PeerAnswerBuilder.standbyAt;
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
class ClusterRecordRulesTest {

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
                        standby.runCycle().never(Rule.CLAIM_CLUSTER).begun(Rule.START_STANDBY))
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

    private static CycleResult afterTtl(Given candidate) {
        candidate.runCycle();
        return candidate.later(Given.TTL).runCycle();
    }

    @Test
    void a_standby_streams_from_a_leader_in_another_dcs_while_that_leader_runs() {
        Given standby = streaming(stopped()).later(Duration.ofHours(1));
        standby.runCycle().holds(Rule.LEADER_IN_OTHER_DCS);
        standby.silent("b").runCycle().holds(Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void a_standby_takes_over_one_ttl_after_the_leader_in_another_dcs_is_gone() {
        Given standby = detached(streaming(stopped()).later(Duration.ofHours(1))).silent("b");
        standby.runCycle().passes(Rule.CLAIM_CLUSTER);
        standby.later(ALMOST_TTL).runCycle().holds(Rule.DCS_OUTDATED);
        standby.later(Duration.ofSeconds(1)).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_standby_does_not_take_over_while_a_third_member_may_lead_in_the_other_dcs() {
        Given standby =
                detached(streaming(stopped().started(ClusterRecord.of(given().view)))).silent("b");
        afterTtl(standby).holds(Rule.DCS_OUTDATED).because("[b, c]");
        standby.peer("c", standbyAt(900)).runCycle().holds(Rule.MEMBERS_IN_OTHER_DCS);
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
    void with_an_empty_dcs_a_lost_leader_is_replaced_only_in_strict_mode_with_all_standbys() {
        for (Object mode : List.<Object>of(true, "quorum")) {
            for (boolean strict : List.of(true, false)) {
                Given standby = recordedAsSynchronous(mode, strict, given());
                standby.runCycle().passes(Rule.CLAIM_CLUSTER).ends(Rule.START_STANDBY);
                afterTtl(detached(standby)).holds(Rule.DCS_OUTDATED).because("[b, c]");

                standby.store(v -> v.member(Given.member("c").build())).peer("c", standbyAt(900));
                assertThat(standby.runCycle().rules().contains(Rule.WIN_RACE)).isEqualTo(strict);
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
            standby.runCycle();
            detached(standby)
                    .store(v -> v.member(Given.member("c").build()))
                    .peer("c", standbyAt(1100).tag("nosync", true).tag("nofailover", true));
            assertThat(afterTtl(standby).rules().contains(Rule.WIN_RACE))
                    .isEqualTo(synchronous.equals("a"));
        }
    }

    @Test
    void the_recorded_sync_key_applies_although_the_restored_settings_are_asynchronous() {
        Given standby = recordedAsSynchronous(false, false, given());
        standby.runCycle();
        afterTtl(detached(standby)).holds(Rule.DCS_OUTDATED).because("[b, c]");
    }

    @Test
    void a_moved_standby_does_not_succeed_a_synchronous_leader_that_may_have_committed_alone() {
        for (boolean strict : List.of(true, false)) {
            Given standby = streaming(recordedAsSynchronous(true, strict, given().without("c")));
            standby.runCycle().holds(Rule.LEADER_IN_OTHER_DCS);

            CycleResult cycle = afterTtl(detached(standby).silent("b"));
            assertThat(cycle.rules().contains(Rule.WIN_RACE)).isEqualTo(strict);
        }
    }

    @Test
    void a_standby_that_was_started_without_the_dcs_connects_again() {
        CycleResult cycle =
                detached(withUpstream(stopped()))
                        .peer("b", primaryAt(1000))
                        .remember(m -> m.startedWithoutStore = true)
                        .runCycle();
        assertThat(cycle.holds(Rule.LEADER_IN_OTHER_DCS).ordered(Rule.FOLLOW))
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
                .runCycle()
                .holds(Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void a_leader_in_this_dcs_or_an_operator_ends_the_wait() {
        streaming(stopped()).member("b", m -> m).leader("b").runCycle().never(Rule.ASK_RECORDS);
        streaming(stopped()).failoverTo("a").runCycle().ends(Rule.PROMOTE);
    }

    @Test
    void a_standby_cluster_and_a_paused_one_do_not_ask() {
        stopped().standbyCluster().runCycle().never(Rule.ASK_RECORDS).passes(Rule.CLAIM_CLUSTER);
        stopped().paused().runCycle().never(Rule.ASK_RECORDS).passes(Rule.CLAIM_CLUSTER);
    }

    /// Its data names `b` as its upstream.
    private static Given withoutRecord(boolean upstreamInService) {
        Given standby = stopped().started(ClusterRecord.NONE);
        standby.lastUpstream = B;
        standby.upstreamInService = upstreamInService;
        return standby;
    }

    @Test
    void a_standby_without_a_record_waits_until_its_upstream_has_been_gone_for_one_ttl() {
        Given standby = streaming(withoutRecord(true));
        standby.upstreamInService = true;
        standby.later(Duration.ofHours(1)).runCycle().holds(Rule.LEADER_IN_OTHER_DCS);
        standby.upstreamInService = false;
        detached(standby).silent("b").runCycle().passes(Rule.CLAIM_CLUSTER);
        standby.later(ALMOST_TTL).runCycle().holds(Rule.DCS_OUTDATED).because("[b]");
        standby.later(Duration.ofSeconds(1)).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_standby_without_a_record_leaves_the_promotion_to_a_third_member_or_an_operator() {
        SlotFacts slot = SlotFacts.physical(false, Lsn.of(1000));
        var server = Given.server(1, List.of(), Map.of("b", slot, "c", slot));
        Given standby = streaming(withoutRecord(true)).silent("b");
        Lsn end = Lsn.of(1000);
        standby.postgres(
                new LocalPostgres.Standby(
                        server, end, end, null, false, null, Upstream.none(), null));
        standby.upstreamInService = false;
        afterTtl(standby).holds(Rule.DCS_OUTDATED).because("[b, c]");
        standby.failoverTo("a").runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void an_upstream_that_is_down_or_idle_in_this_dcs_is_awaited_for_one_ttl() {
        for (Given standby :
                List.of(
                        withoutRecord(false),
                        withoutRecord(true).store(v -> v.member(Given.member("b").build())))) {
            standby.silent("b").runCycle().passes(Rule.CLAIM_CLUSTER).ends(Rule.START_STANDBY);
            detached(standby).runCycle();
            standby.later(ALMOST_TTL).runCycle().holds(Rule.DCS_OUTDATED).because("[b]");
            standby.later(Duration.ofSeconds(1)).runCycle().passes(Rule.WIN_RACE);
        }
    }

    @Test
    void a_standby_waits_for_a_recorded_leader_whose_server_runs_without_its_agent() {
        Given standby = stopped().silent("b");
        standby.lastUpstream = B;
        standby.upstreamInService = true;
        standby.runCycle();
        detached(standby).runCycle();
        standby.later(Duration.ofHours(1)).runCycle().holds(Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void a_standby_never_connects_to_a_leader_that_only_its_record_names() {
        Given standby = stopped().peer("b", primaryAt(1000));
        assertThat(startsFrom(standby)).isEqualTo(Upstream.none());
        detached(standby).runCycle().never(Rule.FOLLOW).holds(Rule.LEADER_IN_OTHER_DCS);
    }

    /// Returns the record of this cluster, in which `a` had another address than it has now.
    private static ClusterRecord onOldAddress(Given cluster) {
        return ClusterRecord.of(cluster.member("a", m -> m.apiUrl(Given.api("old"))).view);
    }

    @Test
    void a_copy_of_a_standby_leaves_the_original_cluster_alone_and_leads_after_one_ttl() {
        Given copy =
                withUpstream(stopped()).started(onOldAddress(given())).peer("b", primaryAt(2000));
        assertThat(copy.runCycle().passes(Rule.CLAIM_CLUSTER).begun(Rule.START_STANDBY))
                .extracting(task -> ((PostgresTask.StartStandby) task).upstream())
                .isEqualTo(Upstream.none());
        copy.silent("b");
        detached(copy).runCycle();

        copy.later(ALMOST_TTL)
                .runCycle()
                .never(Rule.ASK_RECORDS)
                .never(Rule.ASK_UPSTREAM)
                .holds(Rule.DCS_OUTDATED)
                .because("[b, c]");
        copy.later(Duration.ofSeconds(1)).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_standby_that_turns_on_tls_still_finds_its_leader_in_another_dcs() {
        String https = Given.api("a").replace("http:", "https:");
        Given before = given().member("a", m -> m.apiUrl(https));

        streaming(stopped().started(ClusterRecord.of(before.view)))
                .later(Duration.ofHours(1))
                .runCycle()
                .holds(Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void a_standby_on_a_new_address_does_not_give_up_synchronous_commits() {
        Given standby =
                stopped()
                        .config("synchronous_mode", true)
                        .started(onOldAddress(given().sync("b", "c", 0)));
        standby.runCycle();
        afterTtl(detached(standby)).holds(Rule.DCS_OUTDATED).because("[b, c]");
    }

    @Test
    void a_streaming_standby_waits_even_if_its_upstream_refuses_queries() {
        streaming(stopped())
                .silent("b")
                .later(Duration.ofHours(1))
                .runCycle()
                .holds(Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void an_ordinary_failover_asks_for_no_record() {
        Given standby = given();
        standby.runCycle();
        standby.nobodyLeads().runCycle().never(Rule.ASK_RECORDS);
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
        standby.nobodyLeads().started(own).runCycle().holds(Rule.POSITION_IS_FINAL);
        return standby;
    }

    @Test
    void a_cold_start_waits_for_the_other_members_for_one_ttl_at_most() {
        Given alone = coldStart();
        alone.runCycle().holds(Rule.WAIT_FOR_MEMBERS).because("[b, c]");
        alone.later(Given.TTL).runCycle().passes(Rule.WIN_RACE);

        Given together = coldStart();
        together.records.putAll(Map.of(Given.B, ClusterRecord.NONE, Given.C, ClusterRecord.NONE));
        together.runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_newer_sync_key_in_the_record_of_a_peer_applies_even_without_new_wal() {
        Given standby = coldStart().peer("c", standbyAt(1000));
        var later = new Versioned<>(SyncState.of(Given.B, Set.of(Given.C), 0), Revision.of(9));
        standby.records.put(
                Given.C,
                ClusterRecord.of(standby.view)
                        .updatedFrom(standby.view.toBuilder().sync(later).build(), false));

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
                .runCycle()
                .holds(Rule.LEADER_IN_OTHER_DCS);
    }

    @Test
    void a_former_primary_on_a_new_address_waits_one_ttl_for_the_members_that_it_knows_by_name() {
        Given moved = formerPrimary().silent("b").started(onOldAddress(given().leader("a")));
        moved.runCycle().never(Rule.ASK_RECORDS).holds(Rule.WAIT_FOR_MEMBERS).because("[b, c]");
        moved.later(Duration.ofSeconds(6)).runCycle().ends(Rule.RECOVER_IN_SINGLE_USER_MODE);
        detached(moved).runCycle();

        moved.later(ALMOST_TTL.minusSeconds(6)).runCycle().never(Rule.WIN_RACE).because("[b, c]");
        moved.later(Duration.ofSeconds(7)).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void the_wait_on_a_new_address_begins_when_the_dcs_responds() {
        Given moved = formerPrimary().silent("b").started(onOldAddress(given().leader("a")));
        moved.runCycle();
        detached(moved).storeSilent().runCycle();
        moved.later(Given.TTL).runCycle();
        moved.storeReturns().runCycle();

        moved.later(ALMOST_TTL).runCycle().never(Rule.WIN_RACE);
        moved.later(Duration.ofSeconds(1)).runCycle().passes(Rule.WIN_RACE);
    }

    @Test
    void a_member_acts_on_the_record_of_a_peer_but_does_not_pass_it_on() {
        Given standby = coldStart();
        ClusterRecord own = standby.runCycle().memory().cluster().record();
        standby.records.put(Given.C, ClusterRecord.of(given().sync("b", "c", 0).optime(2000).view));
        standby.runCycle();
        standby.records.clear();

        CycleResult cycle = afterTtl(standby).never(Rule.WIN_RACE);

        assertThat(cycle.memory().cluster().known().progress().optime()).isEqualTo(Lsn.of(2000));
        assertThat(cycle.memory().cluster().record()).isEqualTo(own);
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
        return told.runCycle().memory().cluster().stored();
    }

    private static Given restarted(StoredRecords stored) {
        Given member = synchronousFormerPrimary().started(stored);
        member.runCycle();
        detached(member).runCycle();
        return member;
    }

    @Test
    void a_former_primary_still_waits_for_its_successor_after_a_restart() {
        StoredRecords stored = toldOfSuccessor();

        CycleResult cycle =
                afterTtl(restarted(stored)).never(Rule.WIN_RACE).holds(Rule.DCS_OUTDATED);

        assertThat(cycle.memory().cluster().record().leader()).isEqualTo(Given.A);
    }

    @Test
    void a_member_on_a_new_address_keeps_its_record_except_the_addresses() {
        ClusterRecord own = onOldAddress(given().leader("a").sync("a", "b", 0));

        afterTtl(restarted(new StoredRecords(own, toldOfSuccessor().learned())))
                .never(Rule.WIN_RACE)
                .never(Rule.ASK_RECORDS)
                .holds(Rule.DCS_OUTDATED);
    }

    @Test
    void a_running_primary_claims_an_empty_dcs_only_if_most_members_respond() {
        for (boolean responds : Set.of(true, false)) {
            Given primary = given().iLead().primary();
            primary.runCycle();
            if (responds) {
                primary.peer("c", standbyAt(1000));
            }
            emptied(primary)
                    .runCycle()
                    .passes(responds ? Rule.RETAKE_LEASE : Rule.FENCE_WITHOUT_LEASE);
        }
    }

    @Test
    void an_agent_whose_postgresql_is_down_shows_that_the_primary_is_not_cut_off() {
        Given primary = given().without("c").iLead().primary();
        primary.runCycle();
        primary.peerWithoutData("b");

        emptied(primary).runCycle().never(Rule.FENCE_WITHOUT_LEASE).passes(Rule.RETAKE_LEASE);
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
            crashed.runCycle()
                    .passes(Rule.READ_WAL_END)
                    .never(Rule.RECOVER_IN_SINGLE_USER_MODE)
                    .ends(Rule.START_STANDBY);
        }
        Given whole = given().leader(null).down(ControlData.State.IN_PRODUCTION);
        whole.walEnd = Lsn.of(1000);
        whole.runCycle().ends(Rule.RECOVER_IN_SINGLE_USER_MODE);
    }

    @Test
    void a_crashed_primary_gives_the_others_a_moment_to_say_how_far_its_wal_reached() {
        for (boolean responds : List.of(true, false)) {
            Given crashed = emptied(given().down(ControlData.State.IN_PRODUCTION));
            crashed.started(ClusterRecord.of(given().leader("a").view)).walEnd = Lsn.of(1000);
            crashed.runCycle().holds(Rule.WAIT_FOR_MEMBERS);
            if (responds) {
                crashed.records.put(
                        Given.B, ClusterRecord.of(given().leader("a").optime(2000).view));
            }

            crashed.later(Duration.ofSeconds(6))
                    .runCycle()
                    .ends(responds ? Rule.START_STANDBY : Rule.RECOVER_IN_SINGLE_USER_MODE);
        }
    }

    /// That is where a switch to the next segment leaves the position.
    @Test
    void wal_that_was_lost_up_to_a_page_boundary_is_detected_too() {
        Given crashed = given().leader(null).optime(1 << 24).down(ControlData.State.IN_PRODUCTION);
        crashed.walEnd = Lsn.of(1000);
        crashed.runCycle().never(Rule.RECOVER_IN_SINGLE_USER_MODE).ends(Rule.START_STANDBY);
    }

    @Test
    void a_restored_configuration_is_replaced_but_an_operators_undo_stands() {
        ConfigDocument old = ConfigDocument.of(Map.of("ttl", 40));
        for (int revision : Set.of(5, 7)) {
            Given member = given();
            ConfigDocument latest = member.observation().ownConfig();
            ClusterView before = withConfig(member.view, old, 5);
            ClusterRecord record =
                    ClusterRecord.of(before).updatedFrom(withConfig(before, latest, 6), false);
            member.remember(m -> m.record = record)
                    .store(_ -> withConfig(before, old, revision).toBuilder());

            assertThat(member.runCycle().rules().contains(Rule.REPLACE_OLD_CONFIG))
                    .isEqualTo(revision == 5);
        }
    }

    @Test
    void a_content_based_revision_that_recurs_is_no_sign_of_a_restore() {
        ConfigDocument running = ConfigDocument.of(Map.of("ttl", 30));
        ConfigDocument paused = running.with("pause", true);
        ClusterView resumed = ofContent(running);

        ClusterRecord record = ClusterRecord.of(resumed).updatedFrom(ofContent(paused), false);

        assertThat(record.supersedesConfig(resumed, paused)).isFalse();
        assertThat(record.withoutConfigDigests())
                .isEqualTo(ClusterRecord.of(resumed).withoutConfigDigests());
    }

    private static ClusterView ofContent(ConfigDocument config) {
        return given().view.toBuilder()
                .config(new Versioned<>(config, Revision.ofContent(config.root().toString())))
                .build();
    }

    @Test
    void the_record_that_others_read_does_not_depend_on_the_text_of_the_configuration() {
        assertThat(ClusterRecord.of(withSecret("one", 5)).withoutConfigDigests())
                .isEqualTo(ClusterRecord.of(withSecret("two", 5)).withoutConfigDigests());
    }

    @Test
    void a_member_does_not_write_back_a_configuration_that_a_peer_has_seen_replaced() {
        ClusterView restored = withSecret("first", 5);
        ConfigDocument own = ConfigDocument.of(Map.of("secret", "second"));
        ClusterRecord mine = ClusterRecord.of(restored).updatedFrom(withSecret("second", 6), false);
        ClusterRecord later = mine.updatedFrom(withSecret("third", 7), false);

        assertThat(mine.mergedWith(mine.withoutConfigDigests()).supersedesConfig(restored, own))
                .isTrue();
        assertThat(mine.mergedWith(later.withoutConfigDigests()).supersedesConfig(restored, own))
                .isFalse();
        assertThat(later.mergedWith(mine.withoutConfigDigests())).isEqualTo(later);
    }

    private static ClusterView withSecret(String secret, int revision) {
        return withConfig(given().view, ConfigDocument.of(Map.of("secret", secret)), revision);
    }

    private static ClusterView withConfig(ClusterView view, ConfigDocument config, int revision) {
        return view.toBuilder().config(new Versioned<>(config, Revision.of(revision))).build();
    }
}
