package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SwitchoverCommandTest {

    @TempDir Path home;
    CtlFixture bench;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair();
        bench.members.answer("POST /switchover", 200, "Successfully switched over to \"pg1\"");
        bench.members.answer("POST /failover", 200, "Successfully failed over to \"pg1\"");
    }

    @AfterEach
    void end() {
        bench.close();
    }

    @Test
    void asks_for_leader_candidate_time_and_consent() {
        bench.members.effect("POST /switchover", () -> bench.key("leader", "pg1"));
        CtlFixture.CommandRun ran = bench.run("switchover", "", "pg1", "", "y");
        Golden.check("switchover-dialogue", ran.out());
        assertThat(ran.code()).isZero();
        assertThat(bench.members.commands())
                .containsExactly("POST /switchover {\"candidate\": \"pg1\", \"leader\": \"pg0\"}");
    }

    @Test
    void asks_nothing_when_forced() {
        CtlFixture.CommandRun ran = bench.run("switchover batman --force");
        assertThat(ran.out())
                .contains("2026-11-23 18:00:00.00000 Successfully switched over to \"pg1\"\n");
        assertThat(bench.members.commands())
                .containsExactly("POST /switchover {\"leader\": \"pg0\"}");
    }

    private void answersAs(String software) {
        bench.members.answer(
                "GET /patroni",
                200,
                "{\"state\":\"running\",\"xlog\":{\"received_location\":50331744},"
                        + "\"patroni\":{\"version\":\"4.1.4\"}"
                        + software
                        + "}");
    }

    @Test
    void a_dry_run_shows_each_condition_and_changes_nothing() {
        CtlFixture.CommandRun ran = bench.reporting().run("switchover --dry-run");
        Golden.check("switchover-dry-run", ran.out());
        assertThat(ran.code()).isZero();
        assertThat(bench.api("pg0").requests()).isNotEmpty().allMatch(r -> r.startsWith("GET "));
        assertThat(bench.valueOf("failover")).isEmpty();
    }

    @Test
    void a_dry_run_says_what_would_be_refused() {
        answersAs("");
        bench.key("status", "{\"optime\":50331744}")
                .key(
                        "members/pg1",
                        "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"replica\",\"timeline\":1}");
        CtlFixture.CommandRun ran = bench.run("switchover --dry-run --candidate pg1");
        assertThat(ran.out())
                .contains("The leader would refuse the request now: pg1 receives no WAL");
        assertThat(ran.err())
                .isEqualTo("Error: The switchover would be refused; nothing was changed\n");
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void a_dry_run_warns_of_a_pooler_that_cannot_be_paused() {
        bench.reporting()
                .key(
                        "members/pg2",
                        """
                        {"state":"stopped","alarms":[{"code":"pooler_unreachable","message":"no PgBouncer"}]}
                        """);
        CtlFixture.CommandRun ran = bench.run("switchover --dry-run --candidate pg1");
        assertThat(ran.out())
                .contains("pg2: no PgBouncer; clients of that PgBouncer may see errors");
        assertThat(ran.code()).isZero();
    }

    @Test
    void max_gap_is_part_of_the_request() {
        answersAs(",\"tamada\":{\"version\":\"1.0\"}");
        bench.run("switchover --force --max-gap 5s");
        assertThat(bench.members.commands())
                .contains("POST /switchover {\"leader\": \"pg0\", \"max_gap\": 5}");
    }

    @Test
    void max_gap_is_refused_if_the_leader_would_ignore_it() {
        answersAs("");
        CtlFixture.CommandRun ran = bench.run("switchover --force --max-gap 5s");
        assertThat(ran.err())
                .isEqualTo(
                        "Error: The leader pg0 runs Patroni, which does not support a maximum gap\n");
        assertThat(bench.members.commands()).isEmpty();
    }

    @Test
    void the_reason_of_a_refusal_comes_from_the_journal() {
        bench.members.answer("POST /switchover", 503, "Switchover failed");
        bench.members.answer(
                "GET /journal?limit=20",
                200,
                "[{\"sequence\":1,\"at\":\"2026-11-23T17:59:59Z\",\"rule\":\"clear_request\","
                        + "\"decision\":\"clearing the request: no candidate is healthy\","
                        + "\"because\":[\"pg1 is behind\"],\"outcome\":\"applied\"}]");
        assertThat(bench.run("switchover --force").out())
                .endsWith(
                        """
                        Switchover failed, details: 503, Switchover failed
                        Reason: no candidate is healthy (pg1 is behind)
                        """);
    }

    @Test
    void a_scheduled_time_without_a_zone_is_local_time() {
        bench.members.answer("POST /switchover", 202, "Switchover scheduled");
        CtlFixture.CommandRun ran =
                bench.run(
                        "switchover --leader pg0 --candidate pg1 --scheduled 2050-01-01T12:00",
                        "yes");
        assertThat(ran.out())
                .contains("Are you sure you want to schedule")
                .contains("Switchover scheduled\n");
        assertThat(bench.members.commands())
                .containsExactly(
                        "POST /switchover {\"candidate\": \"pg1\", \"leader\": \"pg0\","
                                + " \"scheduled_at\": \"2050-01-01T12:00:00+00:00\"}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    switchover --force --leader pg1                    | Error: Member pg1 is not the leader of cluster batman
                    switchover --force --candidate nobody              | Error: Member nobody does not exist in cluster batman or is tagged as nofailover
                    switchover --force --scheduled tomorrow            | Error: Unable to parse scheduled timestamp (tomorrow). It should be in an unambiguous format (e.g. ISO 8601)
                    switchover nobody --force                          | Error: This cluster has no leader
                    switchover --force --max-gap soon                  | Error: Invalid duration 'soon'; use for example 90s, 30min, 1h or 2d
                    switchover --force --max-gap 0                     | Error: --max-gap must be at least 1 second
                    failover --force                                   | Error: Failover could be performed only to a specific candidate
                    failover nobody --force                            | Error: No candidates found to failover to
                    """)
    void bad_input_is_one_line_and_exits_with_1(String arguments, String error) {
        bench.keyAt("/service/nobody", "initialize", "1");
        CtlFixture.CommandRun ran = bench.run(arguments.strip());
        assertThat(ran.err()).isEqualTo(error + "\n");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(bench.members.commands()).isEmpty();
    }

    @Test
    void nothing_is_scheduled_while_paused() {
        bench.key("config", "{\"pause\":true}");
        assertThat(bench.run("switchover --force --scheduled 2050-01-01T12:00Z").err())
                .isEqualTo("Error: Can't schedule switchover in the paused state\n");
    }

    @Test
    void declining_the_confirmation_is_an_error() {
        CtlFixture.CommandRun ran = bench.run("switchover", "", "", "", "n");
        assertThat(ran.err()).isEqualTo("Error: Aborted switchover\n");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(bench.members.commands()).isEmpty();
    }

    @Test
    void the_end_of_input_aborts() {
        CtlFixture.CommandRun ran = bench.run("switchover", "");
        assertThat(ran.err()).isEqualTo("Aborted!\n");
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void a_refusal_exits_with_3() {
        bench.members.answer("POST /switchover", 412, "no good candidates have been found");
        CtlFixture.CommandRun ran = bench.run("switchover --force");
        assertThat(ran.out())
                .endsWith("Switchover failed, details: 412, no good candidates have been found\n");
        assertThat(ran.code()).isEqualTo(3);
        assertThat(bench.run("--strict-exit switchover --force").code()).isEqualTo(3);
    }

    @Test
    void an_unknown_result_exits_with_4() {
        bench.members.answer("POST /switchover", 503, "Switchover status unknown after 20 seconds");
        CtlFixture.CommandRun ran = bench.run("--strict-exit switchover --force");
        assertThat(ran.out()).contains("Switchover result unknown, details: 503, ");
        assertThat(ran.code()).isEqualTo(4);
    }

    @Test
    void an_old_patroni_gets_the_request_at_its_failover_endpoint() {
        bench.members.answer("POST /switchover", 501, "");
        assertThat(bench.run("switchover --force").out())
                .contains("Successfully failed over to \"pg1\"");
    }

    @Test
    void the_request_is_written_to_the_dcs_if_the_leader_is_unreachable() {
        bench.members.close();
        CtlFixture.CommandRun ran = bench.run("switchover --force --candidate pg1");
        assertThat(ran.out())
                .contains("Could not switchover using Patroni api, falling back to DCS\n");
        assertThat(ran.err()).startsWith("Warning: ").contains(": connection refused");
        assertThat(bench.valueOf("failover")).isEqualTo("{\"leader\":\"pg0\",\"member\":\"pg1\"}");
    }

    @Test
    void failover_asks_for_candidate_and_consent() {
        Golden.check("failover-dialogue", bench.run("failover", "pg1", "y").out());
        assertThat(bench.members.commands())
                .containsExactly("POST /failover {\"candidate\": \"pg1\"}");
    }

    @Test
    void failover_to_an_asynchronous_member_needs_an_extra_confirmation() {
        bench.key("config", "{\"synchronous_mode\":true}")
                .key("sync", "{\"leader\":\"pg0\",\"quorum\":0,\"sync_standby\":\"pg2\"}");
        CtlFixture.CommandRun ran = bench.run("failover --candidate pg1", "n");
        assertThat(ran.out()).contains("asynchronous node pg1");
        assertThat(ran.err()).endsWith("Error: Aborted failover\n");
    }

    @Test
    void failover_without_a_leader_goes_to_the_candidate() {
        bench.key("leader", "gone");
        CtlFixture.CommandRun ran = bench.run("failover --candidate pg1 --force");
        assertThat(ran.out()).contains("Successfully failed over");
    }
}
