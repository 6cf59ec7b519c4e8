package io.tamada.ha.policy;

import static io.tamada.ha.policy.Given.given;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.MissingWal;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.model.StorageFault;
import io.tamada.ha.policy.questions.WaitAlarms;
import io.tamada.ha.policy.questions.recovery.ConnectionFailures;
import io.tamada.ha.policy.questions.recovery.LocalProblems;
import io.tamada.ha.policy.questions.standby.StandbyWithoutWal;
import io.tamada.ha.policy.state.RewindState;
import io.tamada.ha.policy.state.StreamMemory;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Every alarm states the problem, followed by the action that the operator should take.
class AlarmTextsTest {

    private static final Duration LONG = Duration.ofHours(1);

    private static void assertAlarm(@Nullable Finding alarm, String problem, String action) {
        assertThat(Objects.requireNonNull(alarm).message()).contains(problem);
        assertThat(alarm.remedy()).contains(action);
    }

    private static @Nullable Finding alarm(Given member) {
        Observation seen = member.observation();
        return LocalProblems.of(seen, seen.memory()).getFirst();
    }

    private static @Nullable Finding afterWaiting(Given member) {
        Step step =
                member.remember(m ->
                                m.waitingSinceNanos = member.observation().now() - LONG.toNanos())
                        .runCycle()
                        .last();
        return WaitAlarms.problem(member.observation(), step);
    }

    @Test
    void alarms_for_failed_copies_state_the_problem_and_the_remedy() {
        assertAlarm(LocalProblems.ofMissingCopy("refused"), "refused", "fix the cause");
        assertAlarm(
                LocalProblems.ofFailedCopy(given().observation(), "refused"),
                "refused",
                "tamadactl reinit");
    }

    @Test
    void alarms_for_a_server_that_cannot_run_state_the_problem_and_the_remedy() {
        assertAlarm(
                alarm(given().storage(new StorageFault("disk full; free space", true, LONG))),
                "disk full; free space",
                "repair the storage");
        assertAlarm(
                alarm(
                        given().postgres(
                                        new LocalPostgres.Stopped(
                                                null, false, true, false, "bad setting"))),
                "bad setting",
                "check the PostgreSQL log");
    }

    @Test
    void alarms_for_data_that_must_be_replaced_state_the_problem_and_the_remedy() {
        String reinit = "tamadactl reinit CLUSTER a";
        assertAlarm(
                alarm(given().rewind(new RewindState.Needed("two branches", false))),
                "diverged",
                reinit);
        assertAlarm(
                alarm(given().rewind(new RewindState.Failed("no space"))),
                "pg_rewind failed",
                reinit);
        assertAlarm(
                alarm(given().data(new DataFacts(Set.of(), null, DataFacts.Interrupted.REWIND))),
                "pg_rewind was interrupted",
                reinit);
        MissingWal missing = new MissingWal("WAL removed", false, LONG);
        assertAlarm(alarm(given().missingWal(missing)), "WAL removed", reinit);
        assertAlarm(
                alarm(given().standbyCluster().iLead().missingWal(missing)),
                "WAL removed",
                "switch over");
    }

    @Test
    void alarms_for_failing_connections_state_the_problem_and_the_remedy() {
        for (Cause cause : Cause.values()) {
            String action =
                    switch (cause) {
                        case LOGIN_REFUSED -> "correct postgresql.authentication.superuser";
                        case NO_FREE_CONNECTION -> "increase max_connections";
                        case OVERLOADED -> "reduce the load";
                        case MONITORING_FAILS -> "check the PostgreSQL log";
                        case NOT_ACCEPTING -> "wait up to primary_start_timeout";
                    };
            assertAlarm(
                    ConnectionFailures.problem(given().connectionsFail(cause, LONG).observation()),
                    "PostgreSQL",
                    action);
        }
    }

    @Test
    void alarms_for_long_waits_state_the_problem_and_the_remedy() {
        assertAlarm(
                afterWaiting(given().storeSilent()),
                "DCS is not accessible",
                "restore the connection");
        assertAlarm(
                afterWaiting(given().nobodyLeads().tag("nofailover", true)),
                "no leader",
                "tamadactl failover");
        assertAlarm(
                afterWaiting(given().starting(true, LONG).stalledFor(LONG)),
                "makes no progress",
                "check the logs");
    }

    @Test
    void the_alarm_for_keys_of_a_deleted_cluster_suggests_their_removal() {
        Given empty = given().nobodyLeads().noData().without("c");
        assertAlarm(
                afterWaiting(empty.member("b", m -> m.role(MemberRole.UNINITIALIZED))),
                "the DCS holds the state of an earlier cluster",
                "tamadactl remove CLUSTER");
    }

    @Test
    void removal_is_not_suggested_while_a_member_has_the_data() {
        assertAlarm(
                afterWaiting(given().nobodyLeads().noData()), "no leader", "tamadactl failover");
        assertThat(afterWaiting(given().noData().without("b").without("c")))
                .as("the leader has no member key yet")
                .asString()
                .doesNotContain("tamadactl remove");
    }

    @Test
    void the_alarm_for_a_standby_without_wal_states_the_problem_and_the_remedy() {
        Given standby = given();
        long since = standby.observation().now() - LONG.toNanos();
        Observation seen =
                standby.remember(m ->
                                m.stream = new StreamMemory(Lsn.ZERO, since, since, null, null))
                        .observation();
        assertAlarm(
                StandbyWithoutWal.problem(seen, seen.memory()), "receives no WAL", "pg_hba.conf");
    }
}
