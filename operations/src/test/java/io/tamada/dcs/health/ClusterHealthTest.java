package io.tamada.dcs.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.dcs.health.ClusterHealth.State;
import io.tamada.ha.dcs.StoreServers;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailsafeList;
import io.tamada.ha.model.LeaderKey;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SyncState;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Tags;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.operations.health.Claim;
import io.tamada.operations.health.FailoverTime;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.plan.internal.MemberPlans;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Starts from a healthy cluster: the leader `a`, and the standbys `b` and `c`, which run Patroni.
class ClusterHealthTest {

    private static final MemberName A = MemberName.of("a");
    private static final MemberName B = MemberName.of("b");
    private static final MemberName C = MemberName.of("c");
    private static final long END = 5_000_000;
    private static final String STREAMING = "'replication_state': 'streaming'";

    private final ClusterView.Builder view = ClusterView.builder().leader(A);
    private final Map<String, Object> config = new HashMap<>();
    private final Map<MemberName, MemberReport> reports = new HashMap<>();
    private boolean dcsReachable = true;
    private StoreServers.@Nullable Listing voters;

    @BeforeEach
    void healthy() {
        List.of(A, B, C).forEach(name -> view.member(MemberStatus.builder(name).build()));
        view.status(new ClusterStatus(Lsn.of(END), Map.of(), Set.of("a", "b", "c")));
        observes("on", "");
        standby(B, END, STREAMING);
        standby(C, END - 1, STREAMING);
    }

    private void report(MemberName name, String fields) {
        reports.put(name, MemberReport.parse(("{" + fields + "}").replace('\'', '"')));
    }

    private void primary(MemberName name, String more) {
        report(
                name,
                "'state': 'running', 'role': 'primary', 'timeline': 1, 'xlog': {'location': %d}, %s"
                        .formatted(END, more));
    }

    private void standby(MemberName name, long position, String more) {
        report(
                name,
                "'state': 'running', 'role': 'replica', 'timeline': 1, 'xlog': {'received_location': %d}, %s"
                        .formatted(position, more));
    }

    private HealthFacts facts() {
        return HealthFacts.collect(
                "demo",
                view.build(),
                ClusterSettings.of(ConfigDocument.of(config)),
                dcsReachable,
                (members, _) ->
                        members.stream()
                                .map(m ->
                                        reports.getOrDefault(
                                                m.name(), MemberReport.unreachable("timed out")))
                                .toList());
    }

    /// Also checks that no text has a gap in it.
    private ClusterHealth expect(State state, String... reasons) {
        ClusterHealth health = ClusterHealth.of(facts(), voters);
        assertThat(health.reasons())
                .extracting(r -> r.about() + " " + r.alarm().code())
                .containsExactlyInAnyOrder(reasons);
        assertThat(health.state()).isEqualTo(state);
        assertThat(health.reasons())
                .extracting(r -> r.alarm().text())
                .noneMatch(text -> text.contains("null"));
        assertThat(health.failover().sentence()).doesNotContain("null");
        return health;
    }

    @Test
    void a_drained_member_that_is_away_is_a_note_that_explains_its_voter() {
        config.put("member_tags", Map.of("c", Map.of("drained", true)));
        expect(State.DEGRADED, "c member_drained");

        reports.remove(C);
        voters =
                new StoreServers.Listing.Seen(
                        List.of(
                                new StoreServers.Server("a:1", true, true),
                                new StoreServers.Server("b:1", false, true),
                                new StoreServers.Server("c:1", false, false)));
        ClusterHealth away =
                expect(
                        State.DEGRADED,
                        "c member_away",
                        "cluster dcs_voter_lost",
                        "cluster no_failover_candidate");
        assertThat(away.reasons()).allMatch(ClusterHealth.Reason::isNote);
    }

    @Test
    void a_drain_does_not_hide_the_loss_of_another_member() {
        config.put("member_tags", Map.of("c", Map.of("drained", true)));
        reports.remove(B);
        assertThat(ClusterHealth.of(facts(), voters).reasons())
                .filteredOn(reason -> !reason.isNote())
                .extracting(reason -> reason.alarm().code())
                .contains("member_unreachable");
    }

    @Test
    void asynchronous_replication_is_healthy_but_may_lose_commits() {
        ClusterHealth health = expect(State.HEALTHY);
        assertThat(health.summary()).isEqualTo("healthy, 3 of 3 members healthy");
        assertThat(health.failover().sentence())
                .isEqualTo("A failover would promote b (or c) and could lose the latest commits");
    }

    @Test
    void a_standby_that_an_upgrade_holds_back_is_a_note_that_names_the_next_command() {
        report(
                C,
                "'state': 'stopped', 'role': 'replica', 'tamada': {'notes': [{'code': 'upgrade_unfinished', 'severity': 'note', 'message': 'is held', 'remedy': 'finish it'}]}");

        assertThat(ClusterHealth.of(facts(), voters).reasons())
                .singleElement()
                .satisfies(reason -> {
                    assertThat(reason.isNote()).isTrue();
                    assertThat(reason.alarm().text()).isEqualTo("is held; finish it");
                });
    }

    @Test
    void commits_survive_the_leaders_site_only_if_another_site_must_acknowledge() {
        Map.of(A, "east", B, "east", C, "west")
                .forEach((name, site) ->
                        view.member(
                                MemberStatus.builder(name)
                                        .extra(MemberExtras.builder().site(site).build())
                                        .build()));
        assertThat(survivesSiteLoss(List.of(C), 0)).as("asynchronous").isFalse();
        config.put("synchronous_mode", "quorum");
        assertThat(survivesSiteLoss(List.of(C), 0)).isTrue();
        assertThat(survivesSiteLoss(List.of(B), 0)).isFalse();
        assertThat(survivesSiteLoss(List.of(B, C), 0)).isTrue();
        assertThat(survivesSiteLoss(List.of(B, C), 1)).isFalse();
    }

    private boolean survivesSiteLoss(List<MemberName> standbys, int quorum) {
        view.sync(SyncState.of(A, standbys, quorum));
        return Claim.all(facts(), ClusterHealth.of(facts(), voters), voters).stream()
                .filter(claim -> claim.id().equals("commits_survive_site_loss"))
                .findFirst()
                .orElseThrow()
                .isProven();
    }

    @Test
    void only_a_synchronous_standby_can_take_over() {
        config.put("synchronous_mode", true);
        view.sync(SyncState.of(A, List.of(C), 0));
        assertThat(expect(State.HEALTHY).failover().sentence())
                .isEqualTo("A failover would promote c and lose no commits");
        view.sync(SyncState.of(A, List.of(), 0));
        assertThat(
                        expect(
                                        State.DEGRADED,
                                        "cluster too_few_sync_standbys",
                                        "cluster no_failover_candidate")
                                .failover()
                                .obstacle())
                .contains("b is not a synchronous standby");
    }

    @Test
    void strict_mode_without_a_standby_blocks_commits() {
        config.putAll(Map.of("synchronous_mode", true, "synchronous_mode_strict", true));
        view.sync(SyncState.of(A, List.of(C), 0));
        reports.remove(C);
        expect(
                State.UNAVAILABLE,
                "cluster commits_blocked",
                "c member_unreachable",
                "cluster no_failover_candidate");
        primary(A, "'replication': [{'application_name': 'c', 'state': 'streaming'}]");
        expect(State.DEGRADED, "c member_unreachable", "cluster no_failover_candidate");
    }

    @Test
    void commits_are_not_promised_while_the_archive_can_replace_a_standbys_wal() {
        config.put("synchronous_mode", "quorum");
        view.sync(SyncState.of(A, List.of(B, C), 1));
        standby(
                C,
                END,
                STREAMING
                        + ", 'tamada': {'alarms': [{'code': 'archive_unguarded', 'severity': 'warning'}]}");

        FailoverOutlook outlook = expect(State.DEGRADED, "c archive_unguarded").failover();
        assertThat(outlook.mayLoseCommits()).isTrue();
        assertThat(outlook.doubt()).contains("the archive can replace");
        assertThat(outlook.sentence())
                .endsWith("whether it would keep all commits is unknown: " + outlook.doubt());
    }

    @Test
    void a_quorum_election_needs_enough_voters() {
        config.put("synchronous_mode", "quorum");
        view.sync(SyncState.of(A, List.of(B, C), 1));
        assertThat(expect(State.HEALTHY).failover().mayLoseCommits()).isFalse();
        reports.remove(C);
        assertThat(
                        expect(
                                        State.DEGRADED,
                                        "c member_unreachable",
                                        "cluster no_failover_candidate")
                                .failover()
                                .obstacle())
                .startsWith("1 of the 2 quorum standbys");
    }

    @Test
    void a_standby_that_receives_no_wal_cannot_take_over() {
        standby(B, END, "'tags': {}");
        assertThat(expect(State.DEGRADED, "b replication_broken").failover().candidates())
                .containsExactly("c");
    }

    @Test
    void a_lagging_standby_matters_unless_it_is_no_candidate() {
        standby(B, 1, STREAMING);
        expect(State.DEGRADED, "b replication_lag");
        standby(
                B,
                1,
                "'replication_state': 'in archive recovery', 'tags': {'nofailover': true, 'nostream': true}");
        expect(State.HEALTHY);
    }

    private static final ZonedDateTime NOW = ZonedDateTime.parse("2027-01-10T03:13:00Z");

    private void leaderRenewed(int secondsAgo) {
        standby(
                B,
                END,
                STREAMING + ", 'tamada': {'leader_lease_age_ms': %d}".formatted(secondsAgo * 1000));
    }

    @Test
    void a_leader_that_does_not_respond_is_unknown_while_it_renews_its_lease() {
        reports.remove(A);
        leaderRenewed(3);
        ClusterHealth health = expect(State.UNKNOWN, "a member_unreachable");
        assertThat(health.leader()).isNull();
        assertThat(health.describe(NOW))
                .containsExactly(
                        "unknown. a does not respond to this host, but renewed its lease 3 s ago. If it has failed, b or c takes over in about 27 s, and may lose the latest commits.");
        assertThat(Json.compact(health.document(NOW.toInstant())))
                .doesNotContain("tamadactl failover");
    }

    @Test
    void a_cluster_whose_members_all_time_out_is_unknown() {
        reports.clear();
        ClusterHealth health = ClusterHealth.of(facts());
        assertThat(health.state()).isEqualTo(State.UNKNOWN);
        assertThat(health.failover().sentence()).startsWith("A failover may fail");
    }

    @Test
    void a_leader_that_has_stopped_renewing_is_being_replaced() {
        config.put("synchronous_mode", true);
        view.sync(SyncState.of(A, List.of(B), 0));
        reports.remove(A);
        leaderRenewed(23);
        assertThat(ClusterHealth.of(facts()).describe(NOW).getFirst())
                .contains("may lose the latest commits");

        view.status(view.build().status().withAcknowledged(Lsn.of(END)));
        ClusterHealth health =
                expect(State.UNAVAILABLE, "cluster leader_down", "a member_unreachable");
        assertThat(health.describe(NOW))
                .containsExactly(
                        "failing over. a has not responded for 23 s. b takes over in about 7 s, and loses no commits. No action is needed.");
        assertThat(health.reasons()).allMatch(ClusterHealth.Reason::isNote);

        config.put("synchronous_mode_strict", true);
        view.withoutMember(C);
        assertThat(description())
                .endsWith("Strict mode then blocks commits until a standby runs again.");

        config.put("pause", true);
        assertThat(ClusterHealth.of(facts()).describe(NOW).getFirst()).startsWith("unavailable");
    }

    /// Has `a` fail while all its commits wait for `b`.
    private void synchronousLeaderFailed() {
        config.put("synchronous_mode", true);
        view.sync(SyncState.of(A, List.of(B), 0));
        view.status(view.build().status().withAcknowledged(Lsn.of(END)));
        reports.remove(A);
        leaderRenewed(23);
        assertThat(description()).contains("loses no commits. No action is needed.");
    }

    @Test
    void a_requested_failover_is_not_guaranteed_to_keep_commits() {
        synchronousLeaderFailed();
        view.failover(new FailoverRequest.Failover(C));
        assertThat(description()).isEqualTo("failing over. A failover to c was requested.");

        leaderRenewed(3);
        assertThat(description()).startsWith("unknown.").doesNotContain("no commits");
    }

    @Test
    void a_failover_after_an_unfinished_promotion_may_lose_commits() {
        synchronousLeaderFailed();
        view.status(
                view.build()
                        .status()
                        .withReservation(new ClusterStatus.Reservation(Timeline.of(2), A)));
        assertThat(description()).doesNotContain("no commits");
    }

    @Test
    void a_leader_key_that_does_not_expire_is_an_alarm() {
        synchronousLeaderFailed();
        leaderRenewed(61);
        assertThat(description()).startsWith("unavailable");
        assertThat(ClusterHealth.of(facts()).reasons()).noneMatch(ClusterHealth.Reason::isNote);
    }

    @Test
    void a_leader_that_has_published_blocked_commits_is_not_unknown() {
        reports.remove(A);
        Map<String, Object> blocked = Map.of("alarms", List.of(Map.of("code", "commits_blocked")));
        view.member(MemberStatus.builder(A).extra(MemberExtras.parse(blocked)).build());
        assertThat(ClusterHealth.of(facts()).state()).isEqualTo(State.UNAVAILABLE);
    }

    @Test
    void a_patroni_standby_is_no_proof_that_the_dcs_works() {
        reports.remove(A);
        dcsReachable = false;
        assertThat(ClusterHealth.of(facts()).state()).isEqualTo(State.UNAVAILABLE);
    }

    @Test
    void a_paused_cluster_without_a_leader_is_not_reported_as_recovering() {
        config.put("pause", true);
        report(A, "'state': 'stopping', 'role': 'primary'");
        assertThat(description()).startsWith("unavailable");

        view.leader(LeaderKey.free());
        List.of(A, B, C).forEach(name -> report(name, "'state': 'starting'"));
        assertThat(description()).startsWith("unavailable");
    }

    @Test
    void a_member_without_the_dcs_is_not_considered_recently_started() {
        primary(
                A,
                "'postmaster_start_time': '1970-01-01 00:01:00+00:00', 'dcs_last_seen': 65, 'tamada': {'dcs_unreachable': true}");
        standby(B, END, "'tags': {}");
        assertThat(ClusterHealth.of(facts()).reasons())
                .anyMatch(r -> r.alarm().code().equals("replication_broken") && !r.isNote());
    }

    @Test
    void a_failover_without_loss_says_nothing_about_the_one_before_it() {
        failedOver();
        primary(
                B,
                """
                'tamada': {'lineage': '1@0/0 2@0/10 3@0/20',
                  'term': {'kind': 'failover', 'former_leader': 'a', 'since': '2027-01-10T03:12:55Z'}}
                """);
        ClusterStatus status = new ClusterStatus(Lsn.of(END), Map.of(), Set.of("a", "b", "c"));
        view.status(status.withLosslessEnds(Map.of(Timeline.of(2), Lsn.of(32))));
        assertThat(description()).contains("whether an earlier one did is unknown without c.");

        view.status(
                status.withLosslessEnds(
                        Map.of(Timeline.FIRST, Lsn.of(16), Timeline.of(2), Lsn.of(32))));
        assertThat(description()).contains("no commits were lost.");
    }

    /// Has `b` take over from `a`, whose key has left the DCS.
    private void failedOver() {
        view.leader(B)
                .withoutMember(A)
                .withoutMember(C)
                .status(new ClusterStatus(Lsn.of(END), Map.of(), Set.of("a", "b")));
        primary(
                B,
                """
                'tamada': {'lineage': '1@0/0 2@0/10', 'term': {'kind': 'failover', 'former_leader': 'a',
                  'since': '2027-01-10T03:12:55Z', 'former_leader_seen': '2027-01-10T03:12:40Z'}}
                """);
    }

    private String description() {
        return String.join("\n", ClusterHealth.of(facts()).describe(NOW));
    }

    @Test
    void no_commits_were_lost_only_if_the_election_has_proven_it() {
        failedOver();
        String past =
                "degraded. a is missing since 03:12:40. b took over at 03:12:55; writes were stopped for 15 s, and ";
        assertThat(description())
                .startsWith(past + "whether commits were lost is unknown until a returns.\n");

        view.status(view.build().status().withLosslessEnds(Map.of(Timeline.FIRST, Lsn.of(16))));
        assertThat(description()).startsWith(past + "no commits were lost.\n");

        config.putAll(Map.of("synchronous_mode", true, "synchronous_mode_strict", true));
        assertThat(description())
                .startsWith("unavailable. a is missing")
                .doesNotContain("were stopped");
    }

    @Test
    void a_former_leader_that_returns_says_whether_commits_were_lost() {
        failedOver();
        view.member(MemberStatus.builder(A).build());
        standby(A, END, STREAMING);
        assertThat(description()).endsWith("is unknown, because a has no record of them.");

        standby(A, END, STREAMING + ", 'tamada': {'term': {'rejoined': true}}");
        assertThat(description())
                .endsWith("found no lost commits, unless their saved WAL was deleted since.");
        assertThat(ClusterHealth.of(facts()).describe(NOW.plusDays(2))).hasSize(1);

        view.status(view.build().status().withLosslessEnds(Map.of(Timeline.FIRST, Lsn.of(16))));
        standby(
                A,
                END,
                STREAMING
                        + ", 'tamada': {'alarms': [{'code': 'commits_lost', 'message': '3 were lost'}]}");
        assertThat(description()).endsWith("a reports that 3 were lost.");
    }

    @Test
    void planned_work_is_a_note_until_the_member_raises_an_alarm() {
        view.withoutMember(C).status(new ClusterStatus(Lsn.of(END), Map.of(), Set.of("a", "b")));
        report(B, "'state': 'creating replica', 'role': 'uninitialized'");
        assertThat(
                        expect(State.DEGRADED, "b member_down", "cluster no_failover_candidate")
                                .reasons())
                .allMatch(reason -> reason.isNote() && reason.alarm().remedy().isEmpty());

        report(B, "'state': 'creating replica', 'tamada': {'alarms': [{'code': 'clone_failed'}]}");
        assertThat(ClusterHealth.of(facts()).reasons()).noneMatch(ClusterHealth.Reason::isNote);
    }

    @Test
    void a_running_clone_does_not_hide_that_there_is_no_leader() {
        view.leader(LeaderKey.free()).initialized(new SystemId("1234567890"));
        report(A, "'state': 'stopped', 'role': 'replica'");
        report(B, "'state': 'stopped', 'role': 'replica'");
        report(C, "'state': 'creating replica', 'role': 'uninitialized'");
        assertThat(ClusterHealth.of(facts()).reasons())
                .anyMatch(reason -> reason.alarm().code().equals("no_leader") && !reason.isNote());
    }

    @Test
    void a_cluster_that_is_seconds_old_gets_only_notes() {
        view.withoutMember(B).withoutMember(C).status(ClusterStatus.UNKNOWN);
        voters(true, true, false);
        String started = "'postmaster_start_time': '1970-01-01 00:01:00+00:00', 'dcs_last_seen': ";
        primary(A, started + 65);
        assertThat(
                        expect(
                                        State.DEGRADED,
                                        "cluster dcs_voter_lost",
                                        "cluster no_failover_candidate")
                                .reasons())
                .allMatch(ClusterHealth.Reason::isNote);

        primary(A, started + 600);
        assertThat(ClusterHealth.of(facts(), voters).reasons())
                .noneMatch(ClusterHealth.Reason::isNote);
    }

    @Test
    void a_new_cluster_that_waits_for_its_dcs_is_starting() {
        dcsReachable = false;
        view.leader(LeaderKey.free())
                .withoutMember(B)
                .withoutMember(C)
                .status(ClusterStatus.UNKNOWN);
        report(
                A,
                "'state': 'stopped', 'tamada': {'notes': [{'code': 'dcs_no_majority', 'severity': 'note'}]}");
        assertThat(description()).startsWith("starting.");
        assertThat(ClusterHealth.of(facts()).reasons())
                .isNotEmpty()
                .allMatch(ClusterHealth.Reason::isNote);
    }

    @Test
    void a_switchover_needs_no_action() {
        view.failover(new FailoverRequest.Switchover(A, B, null));
        report(A, "'state': 'stopped', 'role': 'primary'");
        ClusterHealth health = expect(State.UNAVAILABLE, "cluster leader_down", "a member_down");
        assertThat(health.describe(NOW).getFirst()).startsWith("switching over.");
        assertThat(health.reasons()).allMatch(ClusterHealth.Reason::isNote);
    }

    @Test
    void a_lost_host_has_one_remedy() {
        view.withoutMember(C);
        voters(true, true, false);
        assertThat(ClusterHealth.of(facts(), voters).reasons())
                .extracting(reason -> reason.alarm().remedy())
                .filteredOn(remedy -> !remedy.isEmpty())
                .singleElement()
                .asString()
                .endsWith("tamadactl remove-member demo c");
    }

    @Test
    void a_primary_that_only_locks_out_its_agent_is_available() {
        report(
                A,
                "'state': 'unknown', 'role': 'primary', 'tamada': {'alarms': [{'code': 'login_refused'}]}");
        expect(State.DEGRADED, "a login_refused", "a member_down");
        report(A, "'state': 'unknown', 'role': 'primary'");
        expect(State.UNAVAILABLE, "cluster leader_down", "a member_down");
    }

    @Test
    void alarms_are_reasons() {
        primary(
                A,
                "'tamada': {'alarms': [{'code': 'x', 'severity': 'warning', 'since': '2026-01-01T00:00:00Z'}]}");
        standby(
                C,
                END,
                STREAMING
                        + ", 'tamada': {'alarms': [{'message': 'a callback failed', 'severity': 'warning'}]}");
        assertThat(expect(State.DEGRADED, "a x", "c other").reasons().getFirst().alarm().since())
                .isEqualTo(Instant.parse("2026-01-01T00:00:00Z"));
    }

    @Test
    void a_paused_cluster_does_not_fail_over_and_may_run_without_the_key() {
        config.put("pause", true);
        assertThat(expect(State.DEGRADED, "cluster cluster_paused").failover().isPossible())
                .isFalse();
        view.leader(LeaderKey.free());
        expect(State.DEGRADED, "cluster cluster_paused", "cluster no_leader");
    }

    @Test
    void without_the_dcs_the_members_say_who_leads() {
        dcsReachable = false;
        standby(A, END, STREAMING);
        expect(State.UNAVAILABLE, "cluster dcs_unreachable", "cluster leader_down");
        primary(B, "'tags': {}");
        ClusterHealth health = expect(State.DEGRADED, "cluster dcs_unreachable");
        assertThat(health.leader()).isEqualTo("b");
        assertThat(health.failover().isPossible()).isFalse();
    }

    @Test
    void a_primary_in_failsafe_mode_serves_without_its_keys() {
        config.put("failsafe_mode", true);
        view.leader(LeaderKey.free())
                .withoutMember(A)
                .failsafe(FailsafeList.ofAll(Map.of(A, "a", B, "b", C, "c")));
        primary(A, "'failsafe_mode_is_active': true");
        assertThat(
                        expect(
                                        State.DEGRADED,
                                        "cluster no_leader",
                                        "a failsafe_active",
                                        "a member_missing")
                                .failover()
                                .isPossible())
                .isFalse();
    }

    @Test
    void quorum_failsafe_needs_a_majority() {
        config.put("failsafe_mode", "quorum");
        view.failsafe(new FailsafeList(Map.of(A, "a", B, "b", C, "c"), Duration.ofSeconds(30)));
        expect(State.HEALTHY);
        reports.remove(C);
        expect(State.DEGRADED, "c member_unreachable", "cluster no_failover_candidate");
    }

    @Test
    void a_second_primary_is_reported_and_blocks_a_failover() {
        primary(B, "'tags': {}");
        assertThat(
                        expect(
                                        State.DEGRADED,
                                        "cluster several_leaders",
                                        "cluster no_failover_candidate")
                                .failover()
                                .obstacle())
                .isEqualTo("b still accepts writes");
    }

    @Test
    void a_standby_cluster_has_no_commits_to_lose() {
        config.put("standby_cluster", Map.of("host", "source"));
        String leader =
                "'state': 'running', 'role': 'standby_leader', 'timeline': 1, 'xlog': {'received_location': 5000000}";
        report(A, leader + ", 'replication_state': 'in archive recovery'");
        assertThat(expect(State.HEALTHY).failover().mayLoseCommits()).isFalse();
        report(A, leader);
        expect(State.DEGRADED, "a replication_broken");
    }

    @Test
    void a_member_is_missing_while_it_has_slots() {
        view.withoutMember(C);
        ClusterHealth health = expect(State.DEGRADED, "c member_missing");
        assertThat(health.summary()).isEqualTo("degraded, 2 of 3 members healthy");
        view.status(new ClusterStatus(Lsn.of(END), Map.of(), Set.of("a", "b")));
        primary(A, "'tamada': {'absent_members': ['c']}");
        expect(State.HEALTHY);
        config.put("slots", Map.of("c", Map.of("type", "physical")));
        expect(State.DEGRADED, "c member_missing");
    }

    @Test
    void a_single_member_cannot_fail_over() {
        view.withoutMember(B).withoutMember(C).status(ClusterStatus.UNKNOWN);
        assertThat(expect(State.DEGRADED, "cluster no_failover_candidate").failover().sentence())
                .isEqualTo("A failover would fail: there is no standby");
    }

    @Test
    void a_response_from_something_else_is_not_a_status() {
        reports.put(C, MemberReport.parse("<html>"));
        expect(State.DEGRADED, "c member_unreachable");
        report(C, "");
        expect(State.DEGRADED, "c member_down");
    }

    private void observes(String level, String exceptions) {
        primary(
                A,
                "'tamada': {'observed': {'synchronous_commit': '%s', 'checked': ['synchronous_commit'], 'asynchronous_commit': [%s]}}"
                        .formatted(level, exceptions));
    }

    @Test
    void commits_are_promised_only_if_they_are_seen_to_wait() {
        config.put("synchronous_mode", true);
        view.sync(SyncState.of(A, List.of(C), 0));
        observes("local", "");
        assertThat(expect(State.HEALTHY).failover().mayLoseCommits()).isTrue();
        observes("on", "'a role'");
        assertThat(expect(State.HEALTHY).failover().mayLoseCommits()).isTrue();
        primary(A, "'tags': {}");
        assertThat(expect(State.HEALTHY).failover().mayLoseCommits()).isTrue();
    }

    @Test
    void logical_consumers_are_named_unless_they_are_seen_to_wait() {
        config.put("synchronous_mode", true);
        config.put("slots", Map.of("feed", Map.of("database", "app", "plugin", "pgoutput")));
        view.sync(SyncState.of(A, List.of(C), 0));
        listsFeed();
        observes("on", "");
        assertThat(expect(State.HEALTHY).failover().sentence())
                .contains("lose no commits", "[feed] could skip changes");
        primary(A, "'tamada': {'observed': {'slots_ahead': ['capture']}}");
        assertThat(expect(State.HEALTHY).failover().slotsAhead()).containsExactly("capture");
        primary(A, "'tamada': {'observed': {'slots_ahead': []}}");
        assertThat(expect(State.HEALTHY).failover().sentence()).doesNotContain("consumers");
    }

    private void listsFeed() {
        view.status(
                new ClusterStatus(Lsn.of(END), Map.of("feed", Lsn.of(END)), Set.of("a", "b", "c")));
    }

    @Test
    void a_new_logical_slot_is_named_until_the_dcs_lists_it_and_every_candidate_has_it() {
        config.put("synchronous_mode", true);
        config.put("slots", Map.of("feed", Map.of("database", "app", "plugin", "pgoutput")));
        view.sync(SyncState.of(A, List.of(C), 0));
        primary(A, "'tamada': {'observed': {'slots_ahead': []}}");
        String lacks =
                "'replication_state': 'streaming', 'tamada': {'observed': {'slots_missing': ['feed']}}";
        standby(B, END, lacks);
        assertThat(expect(State.HEALTHY).failover().sentence()).contains("[feed] could skip");

        listsFeed();
        assertThat(expect(State.HEALTHY).failover().sentence()).doesNotContain("[feed]");

        standby(C, END, lacks);
        assertThat(expect(State.HEALTHY).failover().sentence())
                .contains("could lose the logical slots [feed]");
    }

    private void voters(boolean... heard) {
        voters =
                new StoreServers.Listing.Seen(
                        IntStream.range(0, heard.length)
                                .mapToObj(
                                        i -> new StoreServers.Server("host:" + i, i == 0, heard[i]))
                                .toList());
    }

    @Test
    void a_failover_needs_a_majority_of_voters_without_the_leader() {
        voters(true, true, true);
        expect(State.HEALTHY);
        voters(true, true);
        expect(State.DEGRADED, "cluster no_failover_candidate");
        voters(true, true, true, true, false);
        expect(State.DEGRADED, "cluster dcs_voter_lost");
        voters = new StoreServers.Listing.Unknown("timed out");
        expect(State.DEGRADED, "cluster no_failover_candidate");
        voters(true, true, false);
        expect(State.DEGRADED, "cluster dcs_voter_lost", "cluster no_failover_candidate");
        primary(A, "'tamada': {'observed': {'dcs_voter': false}}");
        expect(State.DEGRADED, "cluster dcs_voter_lost");
    }

    @Test
    void no_failover_is_promised_to_members_that_cannot_use_the_dcs() {
        standby(B, END, STREAMING + ", 'tamada': {'dcs_unreachable': true}");
        assertThat(ClusterHealth.of(facts()).failover().candidates()).containsExactly("c");

        standby(C, END, STREAMING + ", 'tamada': {'dcs_unreachable': true}");
        expect(State.DEGRADED, "cluster no_failover_candidate");

        primary(A, "'tamada': {'dcs_unreachable': true}");
        assertThat(expect(State.DEGRADED, "cluster dcs_unreachable").failover().isPossible())
                .isFalse();
    }

    private Claim writesSurvive() {
        return Claim.all(facts(), ClusterHealth.of(facts(), voters), voters).stream()
                .filter(claim -> claim.id().equals("writes_survive_host_loss"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void a_voter_that_cannot_lead_may_have_the_only_copy_of_a_commit() {
        config.put("synchronous_mode", "quorum");
        standby(
                C,
                END,
                STREAMING
                        + ", 'watchdog_failed': true, 'tamada': {'promotion_obstacles': ['watchdog']}");

        view.sync(SyncState.of(A, List.of(B, C), 1));
        assertThat(writesSurvive().holds()).isFalse();
        assertThat(writesSurvive().observation())
                .endsWith("may be only on c, which cannot be promoted");

        view.sync(SyncState.of(A, List.of(B, C), 0));
        assertThat(writesSurvive().holds()).isTrue();
    }

    @Test
    void the_cost_of_delayed_replay_is_known_beforehand() {
        config.put("synchronous_mode", "quorum");
        view.sync(SyncState.of(A, List.of(B), 0));
        standby(
                C,
                END,
                STREAMING
                        + ", 'tags': {'nofailover': true}, 'tamada': {'observed': {'recovery_min_apply_delay': '1h'}}");
        assertThat(writesSurvive().holds()).isTrue();
        assertThat(writesSurvive().observation())
                .contains("on only one host until c has replayed", "is 1h");

        config.put("synchronous_mode_strict", true);
        assertThat(writesSurvive().holds()).isFalse();

        report(
                C,
                "'state': 'running', 'timeline': 1, 'xlog': {'received_location': %d, 'paused': true}, %s"
                        .formatted(END, STREAMING));
        assertThat(writesSurvive().observation())
                .contains("would block commits", "its replay is paused");
    }

    @Test
    void a_synchronous_standby_outside_the_failsafe_list_needs_an_answer_of_every_listed_member() {
        config.putAll(Map.of("synchronous_mode", true, "failsafe_mode", true));
        view.leader(LeaderKey.free())
                .sync(SyncState.of(A, List.of(B), 0))
                .failsafe(FailsafeList.ofAll(Map.of(A, "http://a", C, "http://c")));
        reports.remove(A);
        assertThat(ClusterHealth.of(facts()).failover().obstacle())
                .contains("b is not in the failsafe list");

        view.failsafe(FailsafeList.ofAll(Map.of(A, "http://a#stopped", C, "http://c")));
        assertThat(ClusterHealth.of(facts()).failover().candidates()).containsExactly("b");
    }

    /// Has a standby report these results for its routes to the other one.
    private void rehearses(MemberName name, String... failed) {
        Map<String, String> results =
                new TreeMap<>(Map.of("status", "ok", "failsafe", "ok", "replication", "ok"));
        for (int i = 0; i < failed.length; i += 2) {
            results.put(failed[i], failed[i + 1]);
        }
        String routes =
                results.entrySet().stream()
                        .map(e ->
                                "'%s': {'result': '%s', 'error': 'why'}"
                                        .formatted(e.getKey(), e.getValue()))
                        .collect(Collectors.joining(", "));
        standby(
                name,
                END,
                STREAMING
                        + ", 'tamada': {'observed': {'rehearsals': {'%s': {%s}}}}"
                                .formatted(name.equals(B) ? C : B, routes));
    }

    private void strictQuorum() {
        config.putAll(Map.of("synchronous_mode", "quorum", "synchronous_mode_strict", true));
        view.sync(SyncState.of(A, List.of(B, C), 1));
    }

    private static List<String> causes(ClusterHealth health) {
        return health.causes().keySet().stream()
                .map(r -> r.about() + " " + r.alarm().code())
                .toList();
    }

    @Test
    void members_with_untrusted_certificates_are_evaluated_by_their_keys() {
        strictQuorum();
        for (MemberName name : List.of(A, B, C)) {
            view.member(
                    MemberStatus.builder(name)
                            .state("running")
                            .replicationState(name.equals(A) ? null : "streaming")
                            .build());
            reports.put(name, MemberReport.unreachable(HealthFacts.UNTRUSTED_PREFIX + name));
        }
        ClusterHealth health =
                expect(
                        State.DEGRADED,
                        "a member_not_checked",
                        "b member_not_checked",
                        "c member_not_checked");
        assertThat(health.summary()).isEqualTo("not checked on 3 of 3 members");
        assertThat(health.failover().sentence()).startsWith("A failover was not checked");

        view.member(MemberStatus.builder(A).state("stopped").build());
        assertThat(ClusterHealth.of(facts()).state()).isEqualTo(State.UNAVAILABLE);
    }

    @Test
    void a_failover_is_promised_only_after_its_requests_have_worked() {
        strictQuorum();
        rehearses(B, "status", "pending");
        rehearses(C, "failsafe", "pending");
        assertThat(expect(State.DEGRADED, "cluster not_rehearsed").failover().sentence())
                .startsWith("A failover may fail");

        rehearses(B, "status", "refused");
        rehearses(C);
        assertThat(expect(State.DEGRADED, "b peer_request_failed").failover().candidates())
                .containsExactly("c");

        rehearses(C, "status", "refused");
        assertThat(
                        causes(
                                expect(
                                        State.DEGRADED,
                                        "c peer_request_failed",
                                        "cluster no_failover_candidate")))
                .containsExactly("c peer_request_failed");
    }

    @Test
    void a_candidate_that_nobody_could_follow_blocks_only_strict_mode() {
        rehearses(B, "replication", "wrong_server");
        assertThat(expect(State.DEGRADED, "c connect_address_unusable").failover().isPossible())
                .isTrue();

        strictQuorum();
        assertThat(
                        expect(
                                        State.DEGRADED,
                                        "c connect_address_unusable",
                                        "cluster no_failover_candidate")
                                .failover()
                                .obstacle())
                .startsWith("if c were promoted");
    }

    @Test
    void a_failed_rehearsal_with_a_member_that_is_down_is_not_reported() {
        rehearses(B, "replication", "unreachable");
        report(C, "'state': 'stopped', 'role': 'replica'");
        expect(State.DEGRADED, "c member_down");

        rehearses(B, "status", "unreachable");
        reports.remove(C);
        expect(State.DEGRADED, "c member_unreachable");
    }

    @Test
    void standbys_that_acknowledge_nothing_block_commits() {
        strictQuorum();
        primary(A, "'tamada': {'observed': {'stalled_standbys': ['b']}}");
        expect(State.HEALTHY);

        primary(A, "'tamada': {'observed': {'stalled_standbys': ['b', 'c']}}");
        assertThat(
                        expect(State.UNAVAILABLE, "cluster commits_blocked")
                                .reasons()
                                .getFirst()
                                .alarm()
                                .remedy())
                .doesNotContain("failover");

        primary(
                A,
                "'tamada': {'alarms': [{'code': 'commits_waiting'}], 'observed': {'stalled_standbys': ['b', 'c']}}");
        assertThat(ClusterHealth.of(facts()).causes().keySet())
                .anyMatch(reason ->
                        reason.alarm().remedy().endsWith("tamadactl failover demo --candidate b"));
    }

    @Test
    void a_lost_member_is_not_blamed_for_commits_that_wait_for_a_clone() {
        strictQuorum();
        reports.remove(C);
        report(B, "'state': 'creating replica', 'role': 'uninitialized'");

        assertThat(causes(ClusterHealth.of(facts())))
                .containsExactlyInAnyOrder(
                        "cluster commits_blocked", "b member_down", "c member_unreachable");
    }

    @Test
    void a_plan_warns_of_blocked_commits_only_for_the_last_standby_that_confirms_them() {
        strictQuorum();
        for (String upstream : List.of("a", "gone")) {
            standby(C, END, STREAMING + ", 'tags': {'replicatefrom': '%s'}".formatted(upstream));
            assertThat(planToRestart(B)).as(upstream).doesNotContain("commits_");
        }

        standby(C, END, STREAMING + ", 'tags': {'nosync': true}");
        assertThat(planToRestart(B)).contains("commits_blocked");

        reports.remove(B);
        assertThat(planToRestart(C)).doesNotContain("commits_");
    }

    private String planToRestart(MemberName name) {
        return MemberPlans.restart(facts(), List.of(name.value()), false).toString();
    }

    @Test
    void a_lost_host_is_one_cause_and_hides_no_other() {
        reports.remove(C);
        voters =
                new StoreServers.Listing.Seen(
                        List.of(
                                new StoreServers.Server("a:1", true, true),
                                new StoreServers.Server("b:1", false, true),
                                new StoreServers.Server("c:1", false, false)));
        primary(A, "'tamada': {'alarms': [{'code': 'archiving_failed', 'severity': 'warning'}]}");

        ClusterHealth health =
                expect(
                        State.DEGRADED,
                        "c member_unreachable",
                        "cluster dcs_voter_lost",
                        "cluster no_failover_candidate",
                        "a archiving_failed");

        assertThat(causes(health)).containsExactly("c member_unreachable", "a archiving_failed");
        int lost = health.reasons().indexOf(health.causes().keySet().iterator().next());
        assertThat(Json.compact(health.document(NOW.toInstant()))).contains("\"cause\":" + lost);
    }

    private void replays(MemberName name, int seconds, int lasting) {
        standby(
                name,
                END,
                STREAMING
                        + ", 'tamada': {'observed': {'replay_seconds': %d, 'lasting_replay_seconds': %d}}"
                                .formatted(seconds, lasting));
    }

    private long failoverSeconds() {
        return FailoverTime.of(facts(), ClusterHealth.of(facts()).failover())
                .orElseThrow()
                .toSeconds();
    }

    @Test
    void a_failover_takes_the_lease_and_the_replay_of_its_winner() {
        assertThat(failoverSeconds()).isEqualTo(30);

        replays(B, 100, 0);
        expect(State.HEALTHY);
        assertThat(failoverSeconds()).isEqualTo(130);

        replays(B, 100, 90);
        assertThat(expect(State.DEGRADED, "b slow_failover").reasons().getFirst().alarm().message())
                .contains("about 130 s");
    }

    @Test
    void in_strict_mode_a_failover_also_takes_the_replay_of_the_other_standby() {
        config.putAll(Map.of("synchronous_mode", true, "synchronous_mode_strict", true));
        view.sync(SyncState.of(A, List.of(C), 0));
        replays(B, 100, 90);
        expect(State.DEGRADED, "b slow_failover");

        config.put("synchronous_mode_strict", false);
        expect(State.HEALTHY);
        assertThat(failoverSeconds()).isEqualTo(45);
    }

    @Test
    void a_candidate_that_would_not_archive_or_offer_tls_is_named() {
        primary(A, "'tamada': {'observed': {'archives': true, 'offers_tls': true}}");
        expect(State.HEALTHY);

        for (String duty : List.of("archives", "offers_tls")) {
            standby(B, END, STREAMING + ", 'tamada': {'observed': {'%s': false}}".formatted(duty));
            expect(State.DEGRADED, "b candidate_lacks_setting");
        }
    }

    @Test
    void a_candidate_that_would_refuse_writes_or_sort_differently_is_named() {
        primary(A, "'tamada': {'observed': {'read_only': [], 'libc_version': 'glibc 2.27'}}");
        String observed = STREAMING + ", 'tamada': {'observed': {%s}}";
        standby(
                B,
                END,
                observed.formatted("'read_only': ['a database'], 'libc_version': 'glibc 2.27'"));
        expect(State.HEALTHY);

        standby(B, END, observed.formatted("'read_only': ['the server']"));
        assertThat(expect(State.DEGRADED, "b candidate_lacks_setting").failover().sentence())
                .endsWith("; but b would refuse writes");

        standby(B, END, observed.formatted("'libc_version': 'glibc 2.28'"));
        assertThat(expect(State.DEGRADED, "b collation_version_differs").failover().sentence())
                .endsWith("; but b may sort text differently than the indexes do");
    }

    @Test
    void no_safe_failover_is_promised_to_a_candidate_that_lacks_a_locale() {
        config.put("synchronous_mode", true);
        view.sync(SyncState.of(A, List.of(C), 0));
        String alarms =
                "'tamada': {'alarms': [{'code': 'locale_missing', 'severity': 'warning', 'message': '%s'}]}";
        standby(B, END, STREAMING + ", " + alarms.formatted("it_IT"));
        assertThat(expect(State.DEGRADED, "b locale_missing").failover().sentence())
                .isEqualTo("A failover would promote c and lose no commits");
        assertThat(writesSurvive().isProven()).isTrue();

        view.sync(SyncState.of(A, List.of(B), 0));
        assertThat(expect(State.DEGRADED, "b locale_missing").failover().sentence())
                .isEqualTo(
                        "A failover would promote b and lose no commits; but b lacks a locale that the data needs");
        assertThat(writesSurvive().isProven()).isFalse();

        primary(A, alarms.formatted("it_IT"));
        assertThat(writesSurvive().isProven()).as("the leader lacks it too").isTrue();
        primary(A, alarms.formatted("de_DE"));
        assertThat(writesSurvive().isProven()).isFalse();
    }

    @Test
    void an_untrusted_standby_does_not_hide_what_the_dcs_shows() {
        reports.put(B, MemberReport.unreachable(HealthFacts.UNTRUSTED_PREFIX + B));
        reports.put(C, MemberReport.unreachable(HealthFacts.UNTRUSTED_PREFIX + C));
        voters = new StoreServers.Listing.Unknown("timed out");
        assertThat(ClusterHealth.of(facts(), voters).failover().obstacle()).contains("voters");

        for (MemberName name : List.of(B, C)) {
            view.member(
                    MemberStatus.builder(name).tags(new Tags(Map.of("nofailover", true))).build());
        }
        assertThat(ClusterHealth.of(facts()).failover().sentence())
                .isEqualTo("A failover would fail: every standby is tagged nofailover");
    }
}
