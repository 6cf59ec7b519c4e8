package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.A;
import static io.tamada.ha.policy.Given.B;
import static io.tamada.ha.policy.Given.C;
import static io.tamada.ha.policy.Given.TTL;
import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.Versioned;
import io.tamada.ha.policy.state.UpgradeState;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.upgrade.LocalState;
import io.tamada.ha.upgrade.Stage;
import io.tamada.ha.upgrade.UpgradeCodec;
import io.tamada.ha.upgrade.UpgradeCommands;
import io.tamada.ha.upgrade.UpgradeRecord;
import io.tamada.ha.upgrade.UpgradeRecord.Checkpoint;
import io.tamada.ha.upgrade.UpgradeRecord.Phase;
import io.tamada.ha.upgrade.UpgradeRecord.Plan;
import io.tamada.ha.upgrade.UpgradeRecord.Programs;
import io.tamada.ha.upgrade.UpgradeRecord.Progress;
import io.tamada.ha.upgrade.UpgradeRecord.Role;
import io.tamada.ha.upgrade.UpgradeTask;
import io.tamada.ha.upgrade.UpgradeView;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class UpgradeRulesTest {
    /// The fixture's running servers have this identifier.
    private static final SystemId NEW = Given.SYSTEM;

    private static final SystemId OLD = Given.FOREIGN;
    private static final Checkpoint SHUTDOWN = new Checkpoint(1, Lsn.of(900));
    private static final TaskResult DONE = TaskResult.success();
    private static final TaskResult FAILED = new TaskResult.Failed("no space", false);

    private static UpgradeRecord begun(Role mine) {
        return UpgradeRecord.of(
                new Plan(
                        "second",
                        new Programs(15, "/15"),
                        new Programs(17, "/17"),
                        OLD,
                        Map.of(
                                A,
                                mine,
                                B,
                                mine == Role.LEADER ? Role.HOLD : Role.LEADER,
                                C,
                                Role.LINK),
                        500));
    }

    private static UpgradeRecord opening(Role mine) {
        return begun(mine).converting(SHUTDOWN).opening(NEW);
    }

    private static UpgradeRecord upgraded(Role mine) {
        return opening(mine)
                .withPhase(Phase.UPGRADED)
                .with(B, Progress.LINKED)
                .with(C, Progress.LINKED);
    }

    private static LocalState at(Stage stage) {
        return at("second", stage, true);
    }

    private static LocalState at(String id, Stage stage, boolean linked) {
        boolean swapped = stage.compareTo(Stage.SWAPPED) >= 0;
        return LocalState.of(
                new LocalState.Work(
                        id, OLD, NEW, stage, SHUTDOWN, swapped && linked, stage == Stage.JOINED),
                swapped ? NEW : OLD);
    }

    private static Given stopped(UpgradeRecord record, Stage stage) {
        return given().down(Given.shutDown()).upgrade(record).local(at(stage));
    }

    private static UpgradeRecord record(Given given) {
        return Objects.requireNonNull(UpgradeCodec.decode(given.view));
    }

    private static Given after(Duration time, Given given) {
        given.now += time.toNanos();
        return given;
    }

    @Test
    void the_leader_prepares_while_it_serves_and_then_converts() {
        Given a = given().iLead().primary().upgrade(begun(Role.LEADER));
        a.runCycle().ends(Rule.UPGRADE_PREPARE);
        a.step(UpgradeTask.PREPARE, null).runCycle().holds(Rule.LEADS);
        a.step(UpgradeTask.PREPARE, DONE)
                .local(at(Stage.PREPARED))
                .runCycle()
                .goes(Rule.UPGRADE_ADVANCES, Rule.UPGRADE_STOPS_OLD);
        a.down(Given.shutDown()).runCycle().goes(Rule.UPGRADE_PARK);
        a.local(at(Stage.PARKED)).runCycle().goes(Rule.UPGRADE_ADVANCES, Rule.UPGRADE_CONVERT);
        a.local(at(Stage.SWAPPING)).runCycle().goes(Rule.UPGRADE_SWAP);
        a.local(at(Stage.SWAPPED)).runCycle().holds(Rule.MAJOR_UPGRADE).because("[b] to replay");
    }

    @Test
    void the_new_primary_starts_under_the_guard_after_the_keys_and_the_hook() {
        Given a =
                stopped(opening(Role.LEADER), Stage.SWAPPED)
                        .iLead()
                        .history(500)
                        .store(v -> v.initialized(OLD));
        a.runCycle().passes(Rule.UPGRADE_SWITCHES_KEY).ends(Rule.UPGRADE_ANNOUNCE);
        assertThat(a.view.systemId()).isEqualTo(NEW);
        assertThat(a.view.history()).isNull();
        a.step(UpgradeTask.ANNOUNCE, DONE).runCycle().goes(Rule.GUARD, Rule.UPGRADE_STARTS_PRIMARY);
        a.primary().runCycle().goes(Rule.UPGRADE_ADVANCES, Rule.UPGRADE_JOIN);
        a.local(at(Stage.JOINED)).runCycle().holds(Rule.UPGRADE_RESUMES_FAILOVER);
        a.runCycle().ends(Rule.UPGRADE_COMMIT);
        a.step(UpgradeTask.COMMIT, new TaskResult.Succeeded("0/10"))
                .runCycle()
                .goes(Rule.UPGRADE_REPORTS, Rule.UPGRADE_FREE);
        a.step(UpgradeTask.FREE, DONE).runCycle().goes(Rule.UPGRADE_ANALYZE);
    }

    @Test
    void a_failed_hook_rolls_back_without_loss() {
        Given a = stopped(opening(Role.LEADER), Stage.SWAPPED).iLead();
        a.step(UpgradeTask.ANNOUNCE, FAILED)
                .runCycle()
                .passes(Rule.UPGRADE_ABANDONED)
                .ends(Rule.UPGRADE_RESTORE);
        assertThat(record(a).note()).contains("no space");
        assertThat(a.view.systemId()).isEqualTo(OLD);
    }

    @Test
    void a_pause_rolls_back_a_conversion() {
        stopped(begun(Role.LEADER).converting(SHUTDOWN), Stage.BUILDING)
                .iLead()
                .paused()
                .step(UpgradeTask.CONVERT, null)
                .runCycle()
                .goes(Rule.UPGRADE_ABANDONED, Rule.UPGRADE_CANCELS);
    }

    @Test
    void a_primary_without_the_lease_is_fenced_in_any_phase() {
        stopped(opening(Role.LEADER), Stage.SWAPPED)
                .primary()
                .leader(null)
                .runCycle()
                .fences(Rule.FENCE_WITHOUT_LEASE);
    }

    @Test
    void failsafe_consent_keeps_the_new_primary() {
        stopped(opening(Role.LEADER), Stage.SWAPPED)
                .primary()
                .iLead()
                .config("failsafe_mode", true)
                .failsafe("a", "b")
                .consents("b")
                .storeSilent()
                .runCycle()
                .holds(Rule.LEADS_BY_CONSENT);
    }

    @Test
    void parked_data_is_never_started_without_the_dcs_or_the_record() {
        stopped(upgraded(Role.HOLD), Stage.PARKED)
                .storeSilent()
                .runCycle()
                .goes(Rule.MAJOR_UPGRADE);
        given().down(Given.shutDown())
                .local(at(Stage.PARKED))
                .leader(null)
                .runCycle()
                .goes(Rule.MAJOR_UPGRADE)
                .because("no record");
    }

    @Test
    void a_vanished_leader_key_causes_no_rollback_while_the_old_primary_may_run() {
        Given a = given().upgrade(begun(Role.LINK).withPhase(Phase.STOPPING)).leader(null);
        a.runCycle().goes(Rule.MAJOR_UPGRADE);
        after(TTL, a).runCycle().passes(Rule.UPGRADE_ABANDONED);
    }

    @Test
    void strict_mode_starts_the_new_primary_only_with_a_standby_that_can_follow_at_once() {
        Given a =
                stopped(
                                begun(Role.LEADER).converting(SHUTDOWN).with(B, Progress.PARKED),
                                Stage.SWAPPED)
                        .iLead()
                        .config("synchronous_mode", true)
                        .config("synchronous_mode_strict", true);
        a.runCycle().goes(Rule.MAJOR_UPGRADE);
        after(Duration.ofMinutes(1), a).iLead().runCycle().passes(Rule.UPGRADE_ABANDONED);
        assertThat(record(a).note()).startsWith("[c] did not stop");
    }

    @Test
    void a_standby_that_cannot_link_is_cloned() {
        Given a =
                stopped(upgraded(Role.LINK).committed(Lsn.of(1)), Stage.PARKED)
                        .member("b", m -> m.state(PostgresState.RUNNING));
        a.runCycle().goes(Rule.UPGRADE_REPORTS, Rule.UPGRADE_LINK);
        a.step(UpgradeTask.LINK, FAILED).runCycle().goes(Rule.UPGRADE_SET_ASIDE);
    }

    @Test
    void the_held_standby_gives_up_its_wal_when_that_exceeds_the_plan() {
        Given a = stopped(upgraded(Role.HOLD), Stage.PARKED);
        assertThat(a.optime(1400).runCycle().memory().upgrade().activity().kind())
                .isEqualTo(UpgradeState.Activity.Kind.HELD);
        assertThat(a.optime(1401).runCycle().memory().upgrade().activity().kind())
                .isEqualTo(UpgradeState.Activity.Kind.HELD_WITHOUT_WAL);
    }

    @Test
    void a_pause_is_no_stall_for_the_held_standby() {
        Given a = stopped(upgraded(Role.HOLD), Stage.PARKED).paused();
        a.runCycle();
        assertThat(after(Duration.ofHours(1), a).runCycle().memory().upgrade().problems(a.now))
                .extracting(Finding::code)
                .containsExactly(UpgradeRecord.UNFINISHED);
    }

    @Test
    void intact_old_data_stays_until_a_new_commit_is_replayed() {
        UpgradeRecord finished = upgraded(Role.CLONE).withPhase(Phase.FINISHED);
        Given a = given().local(at("second", Stage.JOINED, false));
        a.upgrade(finished.committed(Lsn.of(1001))).runCycle().never(Rule.UPGRADE_CLEAN_UP);
        a.upgrade(finished.committed(Lsn.of(1000))).runCycle().ends(Rule.UPGRADE_CLEAN_UP);
    }

    @Test
    void the_leader_stops_before_it_gives_way_to_a_successor() {
        Given a = stopped(upgraded(Role.LEADER).revertingTo(B, ""), Stage.JOINED).iLead().primary();
        a.runCycle().goes(Rule.UPGRADE_STOPS);
        a.down(Given.shutDown())
                .runCycle()
                .goes(Rule.UPGRADE_RELEASES, Rule.UPGRADE_REPORTS, Rule.MAJOR_UPGRADE);
    }

    @Test
    void a_rollback_waits_for_a_primary_that_a_majority_may_keep_running() {
        UpgradeRecord reverting = upgraded(Role.HOLD).revertingTo(A, "");
        Given a = stopped(reverting, Stage.PARKED).majorityOf("a", "b", "c").leader(null);
        a.runCycle();
        after(Duration.ofDays(1), a).runCycle().goes(Rule.MAJOR_UPGRADE);
        a.upgrade(reverting.with(C, Progress.STOPPED)).runCycle().goes(Rule.MAJOR_UPGRADE);
        after(TTL, a).runCycle().passes(Rule.UPGRADE_ACQUIRES);
        a.runCycle().ends(Rule.UPGRADE_ANNOUNCE);
        a.step(UpgradeTask.ANNOUNCE, DONE).runCycle().ends(Rule.UPGRADE_STARTS_SUCCESSOR);
        a.postgres(Given.standby(1, 1000, Upstream.none(), null))
                .runCycle()
                .ends(Rule.UPGRADE_PROMOTES);
        a.primary().runCycle().goes(Rule.UPGRADE_ADVANCES, Rule.UPGRADE_DISCARD);
    }

    @Test
    void after_a_pause_an_expired_lease_does_not_prove_that_a_server_has_stopped() {
        Given a =
                stopped(upgraded(Role.HOLD).revertingTo(A, ""), Stage.PARKED).leader(null).paused();
        a.runCycle();
        after(Duration.ofDays(1), a).runCycle().goes(Rule.MAJOR_UPGRADE).because("resume");
        a.config("pause", false).runCycle().goes(Rule.MAJOR_UPGRADE).because("not fenced");
        a.upgrade(record(a).with(B, Progress.STOPPED).with(C, Progress.STOPPED))
                .runCycle()
                .passes(Rule.UPGRADE_ACQUIRES);
    }

    @Test
    void upgraded_data_stays_in_place_until_there_is_a_primary_to_clone() {
        stopped(upgraded(Role.LINK).revertingTo(C, "").takenOver(), Stage.JOINED)
                .leader(null)
                .runCycle()
                .goes(Rule.MAJOR_UPGRADE);
    }

    @Test
    void a_successor_restores_its_old_data() {
        stopped(upgraded(Role.LINK).resumingWith(A), Stage.NONE)
                .local(LocalState.of(null, null))
                .runCycle()
                .goes(Rule.UPGRADE_RECOVER);
    }

    @Test
    void a_later_attempt_shows_that_an_earlier_one_was_rolled_back() {
        stopped(begun(Role.LINK), Stage.JOINED)
                .local(at("first", Stage.JOINED, true))
                .runCycle()
                .goes(Rule.UPGRADE_RESTORE);
    }

    @Test
    void the_files_of_a_removed_cluster_are_forgotten_before_a_bootstrap() {
        given().postgres(new LocalPostgres.NoData(null))
                .orphaned()
                .runCycle()
                .goes(Rule.UPGRADE_FORGET);
    }

    @Test
    void a_member_that_has_set_its_data_aside_reports_that_it_has_no_source() {
        LocalState cloning = LocalState.of(at("second", Stage.JOINED, false).work(), null);
        Map.of(
                        upgraded(Role.CLONE).with(A, Progress.CLONED),
                        cloning,
                        upgraded(Role.LINK).revertingTo(C, "").takenOver().with(A, Progress.DONE),
                        LocalState.of(null, null))
                .forEach((record, local) -> {
                    Given a =
                            given().without("b")
                                    .without("c")
                                    .nobodyLeads()
                                    .postgres(new LocalPostgres.NoData(null))
                                    .upgrade(record)
                                    .local(local)
                                    .runCycle()
                                    .holds(Rule.WAIT_FOR_BOOTSTRAP)
                                    .after();
                    assertThat(
                                    after(Duration.ofMinutes(1), a)
                                            .runCycle()
                                            .memory()
                                            .upgrade()
                                            .problems(a.now)
                                            .toString())
                            .contains("upgrade_stalled", "a leader to clone from", "--status");
                });
    }

    @Test
    void a_new_member_gets_the_new_programs_only_in_the_upgraded_cluster() {
        LocalState empty = new LocalState(null, null, 15, null, null);
        assertThat(
                        new UpgradeView(upgraded(Role.CLONE), NEW, empty, false, null)
                                .suspendsFailover())
                .isTrue();
        assertThat(
                        new UpgradeView(upgraded(Role.CLONE), null, empty, false, null)
                                .suspendsFailover())
                .isFalse();
    }

    @Test
    void the_held_standby_is_asked_for_its_vote() {
        given().config("failsafe_mode", "quorum")
                .majorityOf("a", "b", "c")
                .member("c", m -> m.state(PostgresState.STOPPED))
                .without("b")
                .nobodyLeads()
                .peerWithoutData("c")
                .consents("c")
                .runCycle()
                .passes(Rule.ASK_VOTES)
                .never(Rule.TOO_FEW_VOTES);
    }

    @Test
    void the_advice_of_the_check_is_kept_after_the_analysis() {
        UpgradeRecord record = upgraded(Role.LEADER).withAdvice("reindex");
        assertThat(record.analyzed("").note()).isEqualTo("reindex");
        assertThat(record.analyzed("update").note()).isEqualTo("reindex; update");
    }

    @Test
    void the_upgrade_record_is_read_back_unchanged_from_the_dcs() {
        UpgradeRecord record =
                upgraded(Role.HOLD)
                        .analyzed("advice")
                        .committed(Lsn.of(7))
                        .unfenced(true)
                        .revertingTo(A, "reason");
        assertThat(record(given().upgrade(record))).isEqualTo(record);
        assertThat(
                        UpgradeCodec.decode(
                                ClusterView.builder()
                                        .upgrade(
                                                new Versioned<>(
                                                        ConfigDocument.of(Map.of("phase", 1)),
                                                        Revision.of(2)))
                                        .build()))
                .isNull();
    }

    @Test
    void a_pause_is_refused_only_while_it_would_block_commits() {
        ConfigDocument strict =
                ConfigDocument.of(
                        Map.of("synchronous_mode", true, "synchronous_mode_strict", true));
        ConfigDocument pause = ConfigDocument.of(Map.of("pause", true));
        ClusterView converting = given().upgrade(begun(Role.LEADER).converting(SHUTDOWN)).view;

        assertThat(UpgradeCommands.pauseObjection(converting, strict, strict.patched(pause)))
                .contains("would block all commits");
        assertThat(UpgradeCommands.pauseObjection(converting, strict.patched(pause), strict))
                .isNull();
        assertThat(UpgradeCommands.pauseObjection(converting, ConfigDocument.EMPTY, pause))
                .isNull();
        assertThat(
                        UpgradeCommands.pauseObjection(
                                given().upgrade(upgraded(Role.LEADER)).view,
                                strict,
                                strict.patched(pause)))
                .isNull();
    }
}
