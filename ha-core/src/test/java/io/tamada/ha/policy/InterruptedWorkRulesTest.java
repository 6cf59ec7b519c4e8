package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.MemberSettings;
import io.tamada.ha.model.Tags;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.port.PostgresTask;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InterruptedWorkRulesTest {

    private static Given after(DataFacts.Interrupted work) {
        return given().data(new DataFacts(Set.of(), null, work));
    }

    private static Given halfRewound() {
        return after(DataFacts.Interrupted.REWIND).down(Given.shutDown());
    }

    private static Given interruptedBootstrap() {
        return after(DataFacts.Interrupted.BOOTSTRAP)
                .leader(null)
                .initialization(new Initialization.Absent());
    }

    @Test
    void half_rewound_data_is_not_started_and_raises_an_alarm() {
        Given member = halfRewound();
        CycleResult cycle = member.runCycle().holds(Rule.HALF_REWOUND);
        assertThat(LocalProblems.of(member.observation(), cycle.memory()))
                .asString()
                .contains("pg_rewind was interrupted", "reinit");
        halfRewound().storeSilent().runCycle().holds(Rule.STORE_SILENT);
    }

    @Test
    void half_rewound_data_is_replaced_where_the_option_allows_it_and_a_leader_runs() {
        MemberSettings removing =
                new MemberSettings(
                        Given.A,
                        Given.api("a"),
                        Given.conn("a"),
                        Tags.NONE,
                        true,
                        true,
                        true,
                        false,
                        false,
                        false);
        halfRewound()
                .settings(_ -> removing)
                .runCycle()
                .begins(Rule.CLONE_AFTER_REWIND_FAILED, PostgresTask.Reinitialize.class);
        halfRewound().settings(_ -> removing).leader(null).runCycle().holds(Rule.HALF_REWOUND);
    }

    @Test
    void an_interrupted_bootstrap_is_resumed_instead_of_started_as_a_standby() {
        interruptedBootstrap()
                .standbyDown()
                .runCycle()
                .begins(Rule.BOOTSTRAP, PostgresTask.Initialize.class);
        interruptedBootstrap().standbyDown().storeSilent().runCycle().holds(Rule.STORE_SILENT);
    }

    @Test
    void the_server_of_an_interrupted_bootstrap_is_stopped_first() {
        interruptedBootstrap()
                .runCycle()
                .begins(Rule.STOP_INTERRUPTED_BOOTSTRAP, PostgresTask.Stop.class);
    }

    @Test
    void data_of_a_cluster_that_exists_is_no_longer_bootstrapped() {
        after(DataFacts.Interrupted.BOOTSTRAP).standbyDown().runCycle().ends(Rule.START_STANDBY);
    }
}
