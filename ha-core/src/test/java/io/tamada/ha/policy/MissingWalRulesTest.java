package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static io.tamada.ha.policy.Given.standby;
import static io.tamada.ha.policy.Given.upstreamOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.MemberStatus;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.internal.MemberExtras;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Tests the rules for a standby whose next WAL has been removed from its upstream.
class MissingWalRulesTest {

    private static final PostgresTask COPY = new PostgresTask.Reinitialize(upstreamOf("b"), false);

    private static MissingWal missingFor(Duration elapsed) {
        return new MissingWal("0/500 is gone on b", false, elapsed);
    }

    /// Far behind, and not streaming; the operator wants such data to be copied anew.
    private static Given stranded() {
        return given().postgres(standby(1, 500, upstreamOf("b"), null))
                .missingWal(missingFor(Given.TTL))
                .settings(s -> allowed(s, true));
    }

    private static MemberSettings allowed(MemberSettings s, boolean cloneForWal) {
        return new MemberSettings(
                s.name(),
                s.apiUrl(),
                s.connUrl(),
                s.tags(),
                s.mayInitialize(),
                s.useRewind(),
                false,
                false,
                cloneForWal,
                false);
    }

    private static String alarm(Given given) {
        Observation seen = given.observation();
        return String.valueOf(LocalProblems.of(seen, seen.memory()));
    }

    @Test
    void missing_wal_raises_an_alarm_if_reinitialization_is_not_allowed() {
        Given stranded = stranded().settings(s -> allowed(s, false));
        assertThat(alarm(stranded)).contains("0/500 is gone on b", "tamadactl reinit CLUSTER a");
        stranded.runCycle().ends(Rule.FOLLOWS).because("ALARM: 0/500 is gone on b");
    }

    @Test
    void missing_wal_causes_a_reinitialization_if_the_options_allow_it() {
        assertThat(alarm(stranded())).contains("reinitialize this member automatically");
        stranded().runCycle().begins(Rule.CLONE_FOR_MISSING_WAL, COPY);
    }

    @Test
    void a_refused_reinitialization_is_retried_after_a_short_delay() {
        Given refused =
                stranded()
                        .remember(m -> m.clonedForWalNanos = 0L)
                        .ended(COPY, new TaskResult.Failed("no pg_hba.conf entry", true));
        refused.runCycle().ends(Rule.FOLLOWS).because("no pg_hba.conf entry");
        assertThat(alarm(refused)).contains("reinitialize this member automatically");
        refused.runCycle()
                .after()
                .later(Duration.ofSeconds(2))
                .runCycle()
                .begins(Rule.CLONE_FOR_MISSING_WAL, COPY);
    }

    @Test
    void a_server_that_never_becomes_consistent_is_reinitialized_too() {
        given().startingFrom(upstreamOf("b"))
                .rewind(new RewindState.Rewound())
                .missingWal(missingFor(Given.TTL))
                .settings(s -> allowed(s, true))
                .runCycle()
                .begins(Rule.CLONE_FOR_MISSING_WAL, COPY);
    }

    @Test
    void reinitialization_waits_for_the_wal_and_waits_longer_with_an_archive() {
        stranded()
                .missingWal(missingFor(Given.TTL.minusSeconds(1)))
                .runCycle()
                .ends(Rule.FOLLOWS)
                .because("30 s for the WAL");
        stranded()
                .missingWal(new MissingWal("gone", true, Given.TTL))
                .runCycle()
                .ends(Rule.FOLLOWS)
                .because("600 s for the WAL");
        stranded()
                .missingWal(new MissingWal("gone", true, Duration.ofMinutes(10)))
                .runCycle()
                .begins(Rule.CLONE_FOR_MISSING_WAL, COPY);
    }

    @Test
    void data_that_may_have_diverged_stays() {
        stranded()
                .rewind(new RewindState.Unsuspected())
                .runCycle()
                .goes(Rule.COMPARE_WITH_LEADER, Rule.CLONE_FOR_MISSING_WAL);
        stranded()
                .rewind(new RewindState.Unsuspected())
                .compared(new Divergence.Undecided("no answer"))
                .runCycle()
                .ends(Rule.FOLLOWS)
                .because("not known");
        stranded()
                .rewind(new RewindState.Unsuspected())
                .compared(new Divergence.Diverged("beyond the fork"))
                .runCycle()
                .begins(Rule.REWIND, new PostgresTask.Rewind(upstreamOf("b")));
    }

    @Test
    void data_that_others_may_need_stays() {
        stranded()
                .member("b", m -> m.state(PostgresState.STARTING))
                .runCycle()
                .because("the leader is not running");
        stranded()
                .config("synchronous_mode", true)
                .sync("b", "a", 0)
                .runCycle()
                .because("may be needed");
        stranded().paused().runCycle().never(Rule.CLONE_FOR_MISSING_WAL);
        given().iLead()
                .standbyCluster()
                .postgres(standby(1, 500, new Upstream.None(), null))
                .missingWal(missingFor(Given.TTL))
                .settings(s -> allowed(s, true))
                .runCycle()
                .never(Rule.CLONE_FOR_MISSING_WAL);
    }

    @Test
    void members_are_reinitialized_one_at_a_time() {
        stranded()
                .member("c", m -> m.state(PostgresState.CREATING_REPLICA))
                .runCycle()
                .ends(Rule.FOLLOWS)
                .because("c is reinitialized first");
        stranded()
                .member("c", MissingWalRulesTest::lacksWal)
                .runCycle()
                .begins(Rule.CLONE_FOR_MISSING_WAL, COPY);
        stranded()
                .member("c", m -> lacksWal(m).state(PostgresState.STOPPING))
                .runCycle()
                .because("c is reinitialized first");
        stranded()
                .member("Ada", MissingWalRulesTest::lacksWal)
                .runCycle()
                .because("Ada is reinitialized first");
    }

    private static MemberStatus.Builder lacksWal(MemberStatus.Builder member) {
        return member.extra(MemberExtras.builder().lacksWal(true).build());
    }

    @Test
    void a_copy_that_did_not_help_is_not_made_again_at_once() {
        Given after = stranded().runCycle().after();
        assertThat(alarm(after)).contains("tamadactl reinit CLUSTER a");
        after.runCycle().ends(Rule.FOLLOWS);
        after.later(Duration.ofHours(1)).runCycle().begins(Rule.CLONE_FOR_MISSING_WAL, COPY);
    }

    @Test
    void the_advice_names_restore_command_before_another_restore() {
        Observation seen =
                given().missingWal(new MissingWal("removed", false, Duration.ZERO)).observation();
        assertThat(String.valueOf(LocalProblems.ofMissingWal(seen, null)))
                .containsSubsequence("recovery_conf.restore_command", "reinit");
    }
}
