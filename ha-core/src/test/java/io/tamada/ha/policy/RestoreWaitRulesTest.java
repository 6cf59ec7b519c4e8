package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Revision;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.questions.WaitAlarms;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// No member creates a cluster while another is set to restore it.
class RestoreWaitRulesTest {

    private static Given unborn() {
        return given().noData()
                .leader(null)
                .initialization(new Initialization.Absent())
                .member("a", m -> m.state(PostgresState.STOPPED))
                .without("c")
                .remember(m -> m.lastHealthy = null);
    }

    private static Given restoring() {
        return unborn().member("b", m -> m.extra(MemberExtras.builder().restores(true).build()));
    }

    @Test
    void the_wait_names_the_member_and_becomes_an_alarm() {
        Given waiting = restoring().runCycle().goes(Rule.WAIT_FOR_RESTORE).after();
        CycleResult later =
                waiting.later(Duration.ofMinutes(2)).runCycle().goes(Rule.WAIT_FOR_RESTORE);

        assertThat(WaitAlarms.problem(waiting.observation(), later.last()))
                .satisfies(alarm -> assertThat(alarm.code().id()).isEqualTo("awaits_restore"))
                .satisfies(alarm ->
                        assertThat(alarm.message()).contains("b is configured to restore"));
    }

    @Test
    void a_restore_that_has_failed_or_was_killed_is_still_waited_for() {
        Given busy = restoring().initialization(new Initialization.InProgress(Revision.of(7)));
        Given left =
                busy.runCycle()
                        .goes(Rule.WAIT_FOR_BOOTSTRAP)
                        .after()
                        .without("b")
                        .runCycle()
                        .after();

        left.later(Given.TTL).runCycle().goes(Rule.BOOTSTRAP_ABANDONED, Rule.WAIT_FOR_RESTORE);
    }

    @Test
    void the_wait_ends_when_the_member_returns_without_its_restore_method() {
        restoring()
                .runCycle()
                .after()
                .member("b", m -> m.extra(MemberExtras.NONE))
                .runCycle()
                .goes(Rule.WIN_BOOTSTRAP, Rule.BOOTSTRAP);
    }

    @Test
    void members_that_all_restore_race_as_usual() {
        Given both = restoring();
        both.restores = true;
        both.absentPartners = List.of("10.0.0.3:2222");

        both.runCycle().goes(Rule.WIN_BOOTSTRAP, Rule.BOOTSTRAP);
    }

    @Test
    void a_clone_from_the_backup_would_replay_past_the_target_and_waits_too() {
        restoring()
                .settings(s ->
                        new MemberSettings(
                                s.name(),
                                s.apiUrl(),
                                s.connUrl(),
                                s.tags(),
                                false,
                                true,
                                false,
                                false,
                                false,
                                true))
                .runCycle()
                .goes(Rule.WAIT_FOR_RESTORE);
    }

    @Test
    void a_partner_without_a_key_may_be_the_one_that_restores() {
        Given alone = unborn();
        alone.absentPartners = List.of("10.0.0.3:2222");
        alone.runCycle().goes(Rule.WAIT_FOR_PARTNERS);

        alone.absentPartners = List.of();
        alone.runCycle().goes(Rule.WIN_BOOTSTRAP, Rule.BOOTSTRAP);
    }

    @Test
    void a_partner_whose_initdb_has_failed_blocks_nobody() {
        Given second =
                unborn().initialization(new Initialization.InProgress(Revision.of(7)))
                        .runCycle()
                        .after();
        second.absentPartners = List.of("10.0.0.2:2222");

        second.without("b")
                .initialization(new Initialization.Absent())
                .runCycle()
                .goes(Rule.WIN_BOOTSTRAP, Rule.BOOTSTRAP);
    }

    @Test
    void a_member_of_an_existing_cluster_waits_for_no_partner() {
        Given joining = given().noData();
        joining.absentPartners = List.of("10.0.0.3:2222");

        joining.runCycle().never(Rule.ASK_PARTNERS).passes(Rule.CLONE);
    }
}
