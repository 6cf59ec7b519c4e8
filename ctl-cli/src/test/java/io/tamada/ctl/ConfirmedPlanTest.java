package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.Changed;
import io.tamada.client.ClusterClient;
import io.tamada.client.Operation;
import io.tamada.client.OperationResult;
import io.tamada.client.Outcome;
import io.tamada.client.Reason;
import io.tamada.client.ReinitRequest;
import io.tamada.client.SwitchoverRequest;
import io.tamada.operations.plan.Candidate;
import io.tamada.operations.plan.Consequence;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the user is shown, what then runs, and how it ends. `pg0` leads, and `pg2` has more WAL
/// than `pg1`.
class ConfirmedPlanTest {

    private static final String SCHEDULED =
            "{\"leader\":\"pg0\",\"scheduled_at\":\"2050-01-01T00:00:00Z\"}";

    @TempDir private Path home;
    private CtlFixture bench;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair();
        bench.key("members/pg2", bench.valueOf("members/pg1").replace("50331744", "50341984"))
                .reporting();
        bench.api("pg0")
                .answer("POST /failover", 200, "done")
                .answer("POST /switchover", 200, "done");
    }

    @AfterEach
    void end() {
        bench.close();
    }

    private void stopLeader() {
        bench.api("pg0").answer("GET /patroni", 503, "{\"state\":\"stopped\"}");
    }

    private void synchronous(String standby) {
        bench.key("config", "{\"synchronous_mode\":true,\"synchronous_mode_strict\":true}")
                .key("sync", "{\"leader\":\"pg0\",\"sync_standby\":\"" + standby + "\"}");
    }

    @Test
    void a_failover_proposes_the_candidate_that_loses_least() {
        stopLeader();

        assertThat(bench.run("failover", "", "y").out())
                .contains(
                        "  pg2 has all known WAL\n  pg1 lacks 10.0 kB of WAL\nCandidate ['pg1', 'pg2'] [pg2]: ");
        assertThat(bench.api("pg0").commands())
                .containsExactly("POST /failover {\"candidate\": \"pg2\"}");
        try (ClusterClient client = bench.client()) {
            assertThat(client.candidates()).map(Candidate::losesMore).containsExactly(false, true);
        }
    }

    @Test
    void a_candidate_that_loses_more_needs_an_extra_confirmation() {
        stopLeader();

        CtlFixture.CommandRun ran = bench.run("failover --candidate pg1", "y");
        assertThat(ran.err()).contains("Warning: pg1 is not the best candidate");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(bench.api("pg0").commands()).isEmpty();

        assertThat(bench.run("failover --candidate pg1", "y", "y").code()).isZero();
    }

    @Test
    void scripts_that_force_it_or_call_patronictl_get_only_a_warning() {
        stopLeader();

        assertThat(bench.run("failover --candidate pg1 --force").err()).contains("not the best");
        assertThat(bench.asPatronictl().run("failover", "pg1", "y").err()).contains("not the best");
        assertThat(bench.api("pg0").commands()).hasSize(2);
    }

    @Test
    void a_plan_with_a_new_consequence_is_shown_and_confirmed_again() {
        // The request appears after the DCS was read for the first plan.
        bench.api("pg1").effect("GET /patroni", () -> bench.key("failover", SCHEDULED));

        CtlFixture.CommandRun ran =
                bench.run("switchover --leader pg0 --candidate pg1 --scheduled now", "y", "n");

        assertThat(ran.err()).contains("The cluster has changed meanwhile");
        assertThat(ran.out()).containsOnlyOnce("Warning: This replaces the scheduled switchover");
        assertThat(bench.api("pg0").commands()).isEmpty();
    }

    @Test
    void a_script_for_patronictl_is_not_asked_again() {
        bench.api("pg1").effect("GET /patroni", () -> bench.key("failover", SCHEDULED));

        bench.asPatronictl().run("switchover --leader pg0 --candidate pg1 --scheduled now", "y");

        assertThat(bench.api("pg0").commands()).hasSize(1);
    }

    @Test
    void a_prepared_clone_does_not_start_if_commits_would_block_meanwhile() {
        synchronous("pg1");
        try (ClusterClient client = bench.client()) {
            var standby = List.of(client.snapshot().members().get(1));
            Operation<?> clone = client.prepare().reinitialize(standby, ReinitRequest.DEFAULT);
            Operation<?> forced =
                    client.prepare().reinitialize(standby, ReinitRequest.DEFAULT).force();
            assertThat(clone.consequences())
                    .map(Consequence::code)
                    .doesNotContain("commits_blocked");
            bench.api("pg2").close();

            OperationResult result = clone.run();
            assertThat(result.reason()).isEqualTo(Reason.CONFLICT);
            assertThat(result.changed()).isEqualTo(Changed.NO);
            assertThat(bench.api("pg1").commands()).isEmpty();

            forced.start();
            assertThat(bench.api("pg1").commands()).hasSize(1);
        }
    }

    @Test
    void an_earlier_release_refuses_an_asynchronous_candidate_as_not_retriable() {
        synchronous("pg1");
        try (ClusterClient client = bench.client()) {
            OperationResult result = client.switchover(SwitchoverRequest.to("pg2"));

            assertThat(result.isRetriable()).isFalse();
            assertThat(result.message())
                    .startsWith("412, candidate name does not match with sync_standby\n")
                    .endsWith("switch over to pg1 instead");
        }
    }

    /// The member stops waiting while the request is still in the DCS.
    private OperationResult slowSwitchover(Runnable end) {
        bench.api("pg0")
                .answer("POST /switchover", 503, "Switchover status unknown after 20 seconds")
                .effect("POST /switchover", () -> bench.key("failover", "{\"leader\":\"pg0\"}"));
        bench.whileWaiting(
                5,
                () -> {
                    end.run();
                    bench.key("failover", "");
                });
        try (ClusterClient client = bench.client()) {
            return client.switchover(SwitchoverRequest.toBest());
        }
    }

    @Test
    void the_client_waits_longer_than_the_member_for_the_new_leader() {
        OperationResult result =
                slowSwitchover(() ->
                        bench.key("leader", "pg2")
                                .key(
                                        "members/pg2",
                                        "{\"state\":\"running\",\"role\":\"primary\"}"));

        assertThat(result.outcome()).isEqualTo(Outcome.DONE);
        assertThat(result.message()).isEqualTo("Successfully switched over to \"pg2\"");
    }

    @Test
    void a_switchover_that_is_abandoned_late_says_why() {
        bench.api("pg0")
                .answer(
                        "GET /journal?limit=20",
                        200,
                        """
                        [{"at": "2026-11-23T18:00:01Z", "rule": "clear_request", "outcome": "applied",
                          "decision": "clearing the request: aborted to avoid losing commits"}]
                        """);

        OperationResult result = slowSwitchover(() -> {});

        assertThat(result.outcome()).isEqualTo(Outcome.REFUSED);
        assertThat(result.message())
                .isEqualTo("Switchover failed\nReason: aborted to avoid losing commits");
    }
}
