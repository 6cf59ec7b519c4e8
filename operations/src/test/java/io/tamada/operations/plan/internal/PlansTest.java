package io.tamada.operations.plan.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.health.MemberReport;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.FailoverRequest;
import io.tamada.ha.model.FailoverRequest.Failover;
import io.tamada.ha.model.FailoverRequest.Switchover;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.SyncState;
import io.tamada.operations.health.HealthFacts;
import io.tamada.operations.plan.Candidate;
import io.tamada.operations.plan.Consequence;
import io.tamada.operations.protocol.ErrorCode;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `a` leads, and `b` and `c` stream from it.
class PlansTest {

    private static final MemberName A = MemberName.of("a");
    private static final MemberName B = MemberName.of("b");
    private static final MemberName C = MemberName.of("c");
    private static final long END = 50_000_000;
    private static final String CURRENT = "'tamada': {'makes_candidate_synchronous': true}";
    private static final FailoverRequest.Schedule LATER =
            new FailoverRequest.Schedule("later", Instant.parse("2050-01-01T00:00:00Z"));

    private final Map<String, Object> config = new HashMap<>();
    private final Map<MemberName, MemberReport> reports = new HashMap<>();
    private final ClusterView.Builder view =
            ClusterView.builder()
                    .leader(A)
                    .status(new ClusterStatus(Lsn.of(END), Map.of(), Set.of()));

    PlansTest() {
        List.of(A, B, C).forEach(name -> view.member(MemberStatus.builder(name).build()));
        primary(END, CURRENT);
        standby(B, END, "");
        standby(C, END, "");
    }

    private void report(MemberName name, String fields) {
        reports.put(
                name,
                MemberReport.parse(("{'state': 'running', " + fields + "}").replace('\'', '"')));
    }

    private void primary(long position, String software) {
        report(A, "'role': 'primary', 'xlog': {'location': %d}, %s".formatted(position, software));
    }

    private void standby(MemberName name, long position, String tags) {
        report(
                name,
                "'role': 'replica', 'replication_state': 'streaming', 'xlog': {'received_location': %d}, 'tags': {%s}, 'tamada': {}"
                        .formatted(position, tags));
    }

    private HealthFacts facts() {
        return new HealthFacts(
                "demo", view.build(), ClusterSettings.of(ConfigDocument.of(config)), true, reports);
    }

    private Plan plan(FailoverRequest request) {
        return new LeaderChangePlan(facts(), request, true).plan();
    }

    private Plan.Ready ready(FailoverRequest request) {
        return (Plan.Ready) plan(request);
    }

    private List<String> confirmations(MemberName candidate) {
        return ready(new Failover(candidate)).consequences().stream()
                .filter(Consequence::needsConfirmation)
                .map(Consequence::code)
                .toList();
    }

    private void synchronous(Object mode, MemberName... standbys) {
        config.put("synchronous_mode", mode);
        view.sync(SyncState.of(A, List.of(standbys), standbys.length - 1));
    }

    @Test
    void a_failover_proposes_the_standby_with_the_most_wal() {
        reports.remove(A);
        standby(C, END + 81_920, "");

        assertThat(new Candidates(facts()).all())
                .containsExactly(
                        new Candidate("c", true, 0L, false, "has all known WAL"),
                        new Candidate("b", true, 81_920L, true, "lacks 80.0 kB of WAL"));
        assertThat(confirmations(C)).isEmpty();
        assertThat(confirmations(B)).containsExactly("loses_more");
    }

    @Test
    void in_quorum_mode_a_voter_with_less_wal_needs_a_confirmation() {
        synchronous("quorum", B, C);
        config.put("pause", true);
        reports.remove(A);
        standby(C, END + 1, "");

        assertThat(new Candidates(facts()).best()).isEqualTo(C);
        assertThat(confirmations(B)).containsExactly("loses_more");
    }

    @Test
    void the_synchronous_standby_is_proposed_before_one_with_unacknowledged_wal() {
        synchronous(true, C);
        reports.remove(A);
        standby(B, END + 100, "");

        assertThat(new Candidates(facts()).best()).isEqualTo(C);
        assertThat(confirmations(C)).isEmpty();
        assertThat(confirmations(B)).containsExactly("asynchronous_candidate");
    }

    @Test
    void a_member_that_may_not_be_promoted_is_never_proposed() {
        reports.remove(A);
        standby(B, END + 100, "'nofailover': true");

        assertThat(new Candidates(facts()).best()).isEqualTo(C);
        assertThat(new Candidates(facts()).describe(C).lagBytes()).isEqualTo(100);
    }

    @Test
    void new_wal_does_not_invalidate_a_confirmed_plan() {
        List<FailoverRequest> requests = List.of(new Failover(B), new Switchover(A, B, null));
        List<String> confirmed = requests.stream().map(r -> ready(r).token()).toList();
        String restart = ((Plan.Ready) MemberPlans.restart(facts(), List.of("c"), false)).token();

        primary(END + 9_000_000, CURRENT);
        standby(B, END + 1_000_000, "");
        standby(C, END + 9_000_000, "");

        assertThat(requests.stream().map(r -> ready(r).token())).isEqualTo(confirmed);
        assertThat(((Plan.Ready) MemberPlans.restart(facts(), List.of("c"), false)).token())
                .isEqualTo(restart);
        assertThat(ready(new Switchover(A, B, null)).consequences().getLast().message())
                .startsWith("The leader would refuse the request now: b is 8000000 bytes behind");
    }

    @Test
    void only_a_new_consequence_needs_a_new_confirmation() {
        FailoverRequest request = new Switchover(A, B, null);
        Plan.Ready before = ready(request);
        view.failover(new Switchover(A, C, LATER));

        assertThat(ready(request).isCoveredBy(before.token())).isFalse();
        assertThat(before.isCoveredBy(ready(request).token())).isTrue();
    }

    @Test
    void cloning_all_standbys_at_once_blocks_commits_in_strict_mode() {
        synchronous(true, B);
        config.put("synchronous_mode_strict", true);

        assertThat(MemberPlans.reinitialize(facts(), List.of("b")).toString())
                .doesNotContain("commits_");
        assertThat(MemberPlans.reinitialize(facts(), List.of("b", "c")).toString())
                .contains("commits_blocked");
    }

    @Test
    void a_switchover_makes_its_candidate_synchronous_first() {
        synchronous(true, B);

        assertThat(ready(new Switchover(A, C, null)).steps())
                .containsExactly("Make c a synchronous standby.", "Stop a.", "Promote c.");
        assertThat(ready(new Switchover(A, B, null)).steps())
                .containsExactly("Stop a.", "Promote b.");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "true | 'patroni': {} | \"\" | the leader a runs Patroni, which cannot make it one",
                "quorum | 'tamada': {} | \"\" | the leader a runs an earlier release, which cannot make it one",
                "true | "
                        + CURRENT
                        + " | 'nosync': true | its tags or its site do not allow it to become one",
            })
    void a_candidate_that_cannot_become_synchronous_is_refused_for_good(
            String mode, String software, String tags, String why) {
        synchronous(mode, B);
        primary(END, software);
        standby(C, END, tags);

        assertThat(plan(new Switchover(A, C, null)))
                .isEqualTo(
                        new Plan.Refused(
                                ErrorCode.INVALID_STATE,
                                "c is not a synchronous standby, and "
                                        + why
                                        + "; switch over to b instead",
                                mode.equals("quorum")
                                        ? new Plan.PatroniResponse(503, "Switchover failed", true)
                                        : new Plan.PatroniResponse(
                                                412,
                                                "candidate name does not match with sync_standby",
                                                true)));
        assertThat(plan(new Switchover(A, C, LATER))).isInstanceOf(Plan.Ready.class);
    }

    private String patroniText(FailoverRequest request) {
        return Objects.requireNonNull(((Plan.Refused) plan(request)).patroni()).text();
    }

    @Test
    void a_candidate_that_runs_patroni_must_be_synchronous_already() {
        synchronous(true, B);
        report(C, "'role': 'replica', 'patroni': {}");

        assertThat(patroniText(new Switchover(A, C, null)))
                .isEqualTo("candidate name does not match with sync_standby");
    }

    @Test
    void in_quorum_mode_an_unknown_candidate_is_reported_as_such() {
        synchronous("quorum", B, C);

        assertThat(patroniText(new Switchover(A, MemberName.of("x"), null)))
                .isEqualTo("candidate does not exists");
    }

    @Test
    void without_a_candidate_only_the_synchronous_standbys_count() {
        synchronous(true, B);
        reports.remove(B);

        assertThat(patroniText(new Switchover(A, null, null)))
                .isEqualTo("switchover is not possible: no good candidates have been found");
    }

    @Test
    void a_paused_cluster_switches_over_only_now_and_to_a_named_member() {
        config.put("pause", true);

        assertThat(plan(new Switchover(A, B, null))).isInstanceOf(Plan.Ready.class);
        assertThat(((Plan.Refused) plan(new Switchover(A, B, LATER))).patroni())
                .isEqualTo(
                        new Plan.PatroniResponse(
                                400, "Can't schedule switchover in the paused state", false));
        assertThat(((Plan.Refused) plan(new Switchover(A, null, null))).message())
                .isEqualTo("Switchover is possible only to a specific candidate in a paused state");
    }
}
