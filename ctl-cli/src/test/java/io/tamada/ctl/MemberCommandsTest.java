package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The commands that act on selected members: `restart`, `reload`, `reinit` and `flush`.
class MemberCommandsTest {

    @TempDir Path home;
    CtlFixture bench;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair();
        bench.members.answer("POST /restart", 200, "restarted successfully");
        bench.members.answer("POST /reload", 202, "reload scheduled");
        bench.members.answer("POST /reinitialize", 200, "reinitialize started");
    }

    @AfterEach
    void end() {
        bench.close();
    }

    @Test
    void restart_asks_for_time_consent_and_version() {
        Golden.check("restart-dialogue", bench.run("restart batman", "", "y", "").out());
        assertThat(bench.members.commands())
                .containsExactly("POST /restart {}", "POST /restart {}");
    }

    @Test
    void a_rolling_restart_includes_a_member_with_a_new_minor_version() {
        try (FakeMembers pg1 = new FakeMembers()) {
            String status = "{\"state\":\"running\",\"tamada\":{}}";
            bench.key(
                    "members/pg1",
                    "{\"api_url\":\"%s\",\"state\":\"running\",\"role\":\"replica\"}"
                            .formatted(pg1.url()));
            for (FakeMembers member : List.of(bench.members, pg1)) {
                member.answer("GET /patroni", 200, status);
                bench.applied(member, "{}", "\"server_outdated\":false,");
            }
            String command = "restart batman --rolling --dry-run";
            assertThat(bench.run(command).out()).contains("No member needs a restart");

            bench.applied(pg1, "{}", "\"server_outdated\":true,");
            assertThat(bench.run(command).out())
                    .endsWith("+\n1. restart standby pg1\nNothing was changed\n");

            bench.applied(bench.members, "{}", "\"server_outdated\":true,");
            assertThat(bench.run(command).out())
                    .contains("1. restart standby pg1\n2. switch over from pg0");
        }
    }

    @Test
    void restart_sends_its_filters() {
        bench.members.answer("POST /restart", 202, "Restart scheduled");
        bench.members.answer("DELETE /restart", 404, "no restarts are scheduled");
        CtlFixture.CommandRun ran =
                bench.run(
                        "restart batman pg1 --force --pending --pg-version 15.9 --timeout 30"
                                + " --scheduled 2050-01-01T12:00+02");
        assertThat(ran.out()).endsWith("Success: restart scheduled on member pg1\n");
        assertThat(bench.members.commands())
                .containsExactly(
                        "DELETE /restart",
                        "POST /restart {\"restart_pending\": true, \"postgres_version\": \"15.9\","
                                + " \"schedule\": \"2050-01-01T12:00:00+02:00\", \"timeout\": \"30\"}");
    }

    @Test
    void restart_of_pending_members_leaves_out_the_others() {
        String reasons = "{\"max_connections\":{\"old_value\":\"1\",\"new_value\":\"2\"}}";
        FakeMembers pg1 = bench.api("pg1").answer("POST /restart", 200, "restarted successfully");
        bench.key(
                "members/pg1",
                "{\"api_url\":\"%s\",\"state\":\"running\",\"role\":\"replica\",\"pending_restart\":true,\"pending_restart_reason\":%s}"
                        .formatted(pg1.url(), reasons));
        bench.applied(bench.members, "{}", "").applied(pg1, reasons, "");
        assertThat(bench.run("restart batman --pending --force").out())
                .endsWith("Success: restart on member pg1\n")
                .doesNotContain("member pg0");
    }

    /// Changes of two parameters wait for a restart of all members.
    private void pending(int connections, int workers) {
        String reasons =
                ("{\"max_connections\":{\"old_value\":\"100\",\"new_value\":\"%d\"},"
                                + "\"max_worker_processes\":{\"old_value\":\"8\",\"new_value\":\"%d\"}}")
                        .formatted(connections, workers);
        String member =
                "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"%s\",\"pending_restart\":true,\"pending_restart_reason\":%s}";
        bench.key("members/pg0", member.formatted("primary", reasons));
        bench.key("members/pg1", member.formatted("replica", reasons));
        bench.applied(bench.members, reasons, "");
    }

    private List<String> restarted() {
        return bench.run("restart batman --pending --force")
                .out()
                .lines()
                .filter(line -> line.startsWith("Success"))
                .map(line -> line.substring(line.length() - 3))
                .toList();
    }

    @Test
    void standbys_restart_first_to_raise_max_connections_and_last_to_lower_it() {
        pending(200, 8);
        assertThat(restarted()).containsExactly("pg1", "pg0");
        pending(50, 8);
        assertThat(restarted()).containsExactly("pg0", "pg1");
        pending(200, 4);
        assertThat(restarted()).containsExactly("pg1", "pg0", "pg1");
    }

    @Test
    void the_primary_is_left_alone_if_no_standby_restarts_with_the_change() {
        pending(200, 8);
        bench.members.answer("POST /restart", 503, "restart refused, the server keeps running");
        bench.members.answer("GET /patroni", 200, "{\"state\": \"running\"}");

        assertThat(bench.run("restart batman --force").err())
                .contains("No standby has restarted with the pending changes. Not restarted: pg0");
        assertThat(bench.members.requests()).containsOnlyOnce("POST /restart {}");
    }

    @Test
    void a_standby_restarts_after_it_has_replayed_the_lowered_parameter() {
        pending(50, 8);
        bench.members.answer(
                "GET /patroni",
                200,
                "{\"state\": \"running\", \"xlog\": {\"location\": 70, \"replayed_location\": 60}}");
        int[] looks = {0};
        bench.whileWaiting(
                3,
                () -> {
                    looks[0]++;
                    bench.members.answer(
                            "GET /patroni",
                            200,
                            "{\"state\": \"running\", \"xlog\": {\"replayed_location\": 70}}");
                });
        assertThat(restarted()).containsExactly("pg0", "pg1");
        assertThat(looks[0]).isEqualTo(1);
    }

    /// The WAL of another group's primary says nothing to it.
    @Test
    void a_citus_standby_waits_only_for_the_wal_of_its_own_primary() {
        bench.config("scope: batman\ncitus: {group: 0, database: app}\n");
        try (FakeMembers workers = new FakeMembers()) {
            String reply =
                    "{\"state\": \"running\", \"xlog\": {\"location\": %1$d, \"replayed_location\": %1$d}}";
            bench.members.answer("GET /patroni", 200, reply.formatted(70));
            workers.answer("GET /patroni", 200, reply.formatted(5000));
            workers.answer("POST /restart", 200, "restarted successfully");
            String fewer =
                    "{\"api_url\":\"%s\",\"state\":\"running\",\"role\":\"%s\",\"pending_restart\":true,\"pending_restart_reason\":"
                            + "{\"max_connections\":{\"old_value\":\"100\",\"new_value\":\"50\"}}}";
            bench.keyAt("/service/batman/0", "members/c-0", fewer.formatted("API", "primary"))
                    .keyAt("/service/batman/0", "members/c-1", fewer.formatted("API", "replica"))
                    .keyAt(
                            "/service/batman/1",
                            "members/w-0",
                            fewer.formatted(workers.url(), "primary"))
                    .keyAt(
                            "/service/batman/1",
                            "members/w-1",
                            fewer.formatted(workers.url(), "replica"));
            String applied =
                    "{\"config\":{\"revision\":\"\",\"applied\":true,\"pending_restart_reason\":"
                            + "{\"max_connections\":{\"old_value\":\"100\",\"new_value\":\"50\"}}}}";
            bench.members.answer("GET /live", 200, applied);
            workers.answer("GET /live", 200, applied);
            int[] looks = {0};
            bench.whileWaiting(100, () -> looks[0]++);
            assertThat(restarted()).containsExactly("c-0", "c-1", "w-0", "w-1");
            assertThat(looks[0]).isZero();
        }
    }

    /// The setting that it can't start with is everybody's.
    @Test
    void restart_stops_at_a_member_that_fails_to_start() {
        bench.members.answer("POST /restart", 503, "restart failed");
        bench.members.answer("GET /patroni", 200, "{\"state\": \"restart failed\"}");
        assertThat(bench.run("restart batman --force").err())
                .isEqualTo("Warning: PostgreSQL on pg0 did not start again. Not restarted: pg1\n");
        assertThat(bench.members.requests()).containsOnlyOnce("POST /restart {}");
    }

    @Test
    void restart_with_any_restarts_one_member() {
        bench.run("restart batman --any --force");
        assertThat(bench.members.commands()).hasSize(1);
    }

    @Test
    void a_restart_that_is_refused_says_why() {
        bench.members.answer("POST /restart", 503, "postgres is still starting");
        CtlFixture.CommandRun ran = bench.run("restart batman pg1 --force");
        assertThat(ran.out())
                .endsWith(
                        "Failed: restart for member pg1, status code=503, (postgres is still starting)\n");
        assertThat(ran.code()).isEqualTo(3);
        bench.members.answer("POST /restart", 409, "Another restart is already scheduled");
        assertThat(bench.run("--strict-exit restart batman pg1 --force"))
                .satisfies(
                        r -> assertThat(r.code()).isEqualTo(3),
                        r ->
                                assertThat(r.out())
                                        .endsWith(
                                                "Failed: another restart is already scheduled on member pg1\n"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    restart nobody --force                              | Error: nobody cluster doesn't have any members
                    restart batman nobody --force                       | Error: No 'any' among provided members
                    restart batman pg1 -r leader --force                | Error: No 'leader' among provided members
                    reinit batman pg0 --force                           | Error: No replica among provided members
                    restart batman --force --pg-version 15              | Error: Invalid PostgreSQL version format: X.Y or X.Y.Z is accepted: 15
                    restart batman --force --scheduled 25:00            | Error: Unable to parse scheduled timestamp (25:00). It should be in an unambiguous format (e.g. ISO 8601)
                    --strict-exit reload batman pg1 x --force           | Error: not members of cluster batman: x
                    """)
    void bad_input_is_one_line_and_exits_with_1(String arguments, String error) {
        bench.keyAt("/service/nobody", "initialize", "1");
        CtlFixture.CommandRun ran = bench.run(arguments.strip());
        assertThat(ran.err()).isEqualTo(error + "\n");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(bench.members.requests()).isEmpty();
    }

    @Test
    void patronictl_warns_of_an_unknown_name_among_known_ones() {
        CtlFixture.CommandRun ran = bench.asPatronictl().run("reload batman pg1 typo --force");
        assertThat(ran.err())
                .isEqualTo(
                        "Warning: skipped because they are not members of cluster batman: typo\n");
        assertThat(ran.out())
                .endsWith(
                        "Reload request received for member pg1 and will be processed within 10 seconds\n");
    }

    @Test
    void reinit_asks_which_member() {
        Golden.check("reinit-dialogue", bench.run("reinit batman", "pg1", "y").out());
        assertThat(bench.members.commands())
                .containsExactly("POST /reinitialize {\"force\": false, \"from_leader\": false}");
    }

    @Test
    void reinit_with_force_and_without_names_does_nothing() {
        assertThat(bench.run("reinit batman --force").code()).isEqualTo(1);
        assertThat(bench.members.requests()).isEmpty();
    }

    @Test
    void reinit_refuses_an_answer_that_names_no_replica() {
        assertThat(bench.run("reinit batman", "pg0").err())
                .isEqualTo("Error: pg0 is not a member of cluster\n");
    }

    @Test
    void reinit_offers_to_cancel_the_running_task() {
        bench.members.answer("POST /reinitialize", 503, "restart already in progress");
        CtlFixture.CommandRun ran = bench.run("reinit batman pg1", "y", "y");
        assertThat(ran.out()).contains("cancel it and reinitialize pg1 anyway? [y/N]: ");
        assertThat(bench.members.requests())
                .last()
                .isEqualTo("POST /reinitialize {\"force\": true, \"from_leader\": false}");
    }

    @Test
    void reinit_waits_until_the_clone_is_complete() {
        bench.members.answer("GET /patroni", 200, "{\"state\": \"running\"}");
        Deque<String> states =
                new ArrayDeque<>(
                        List.of("stopped", "creating replica", "stopped", "starting", "running"));
        bench.whileWaiting(
                20,
                () ->
                        bench.members.answer(
                                "GET /patroni", 200, "{\"state\": \"" + states.poll() + "\"}"));
        assertThat(bench.run("reinit batman pg1 --force --wait").out())
                .endsWith("Reinitialize is completed on: pg1\n");
        assertThat(states).isEmpty();
    }

    /// Has `pg1` accept a reinitialize as the operation 7, and report that PostgreSQL runs.
    private void trackClone(int status, String operation) {
        bench.key(
                "members/pg1",
                "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"replica\",\"software\":\"tamada\"}");
        bench.members
                .answer("POST /reinitialize?track=true", 200, "{\"operation\": 7}")
                .answer("GET /operations/7", status, operation)
                .answer("GET /patroni", 200, "{\"state\": \"running\"}");
    }

    @Test
    void reinit_need_not_see_its_clone_running() {
        trackClone(200, "{\"status\": 200}");
        bench.whileWaiting(0, () -> {});
        assertThat(bench.run("reinit batman pg1 --force --wait").out())
                .endsWith("Reinitialize is completed on: pg1\n");
    }

    @Test
    void reinit_reports_its_own_clone_whatever_the_member_shows() {
        trackClone(200, "{\"status\": null}");
        bench.whileWaiting(
                50,
                () -> {
                    if (bench.time.wall().isAfter(CtlFixture.NOW.plusSeconds(30))) {
                        trackClone(200, "{\"status\": 503, \"answer\": \"cancelled\"}");
                    }
                });
        CtlFixture.CommandRun ran = bench.run("--strict-exit reinit batman pg1 --force --wait");
        assertThat(ran.out()).endsWith("Failed: reinitialize for member pg1: cancelled\n");
        assertThat(ran.code()).isNotZero();
    }

    @Test
    void reinit_is_unknown_when_the_agent_was_restarted_unnoticed() {
        trackClone(404, "Unknown or expired operation ID");
        CtlFixture.CommandRun ran = bench.run("--strict-exit reinit batman pg1 --force --wait");
        assertThat(ran.out()).contains("is unknown").doesNotContain("completed");
        assertThat(ran.code()).isEqualTo(4);
    }

    @Test
    void reinit_follows_the_states_of_a_member_that_gives_no_id() {
        trackClone(404, "");
        bench.members.answer("POST /reinitialize?track=true", 200, "reinitialize started");
        assertThat(bench.run("reinit batman pg1 --force --wait").out())
                .endsWith("Reinitialize is completed on: pg1\n");
        assertThat(bench.time.wall()).isAfterOrEqualTo(CtlFixture.NOW.plusSeconds(10));
    }

    @Test
    void reinit_does_not_wait_for_a_lost_member() {
        bench.members.answer("GET /patroni", 502, "gone");
        bench.whileWaiting(100, () -> {});
        CtlFixture.CommandRun ran = bench.run("--strict-exit reinit batman pg1 --force --wait");
        assertThat(ran.out()).endsWith("is unknown: its agent does not respond\n");
        assertThat(ran.code()).isEqualTo(4);
    }

    /// A lost host refuses no connection, so each request takes its whole timeout.
    @Test
    void reinit_waits_no_longer_for_a_lost_member_when_requests_time_out() {
        bench.members.answer("GET /patroni", 502, "gone");
        bench.whileWaiting(8, () -> bench.time.advance(Duration.ofSeconds(10)));
        assertThat(bench.run("reinit batman pg1 --force --wait").out())
                .endsWith("is unknown: its agent does not respond\n");
    }

    @Test
    void reinit_is_no_success_when_a_restarted_agent_runs_without_a_clone() {
        Deque<String> replies =
                new ArrayDeque<>(
                        List.of("{\"state\": \"stopping\"}", "gone", "{\"state\": \"running\"}"));
        bench.whileWaiting(20, () -> bench.members.answer("GET /patroni", 200, replies.remove()));
        CtlFixture.CommandRun ran = bench.run("--strict-exit reinit batman pg1 --force --wait");
        assertThat(ran.out()).contains("unreachable meanwhile").doesNotContain("completed");
        assertThat(ran.code()).isEqualTo(4);
    }

    @Test
    void reinit_that_was_refused_is_no_success_though_the_member_runs() {
        bench.members.answer(
                "GET /patroni",
                200,
                "{\"state\": \"running\", \"tamada\": {\"alarms\": [{\"code\": \"reinit_failed\"}], \"alarm\":"
                        + " \"reinitialization failed (no pg_hba.conf entry)\"}}");
        CtlFixture.CommandRun ran = bench.run("--strict-exit reinit batman pg1 --force --wait");
        assertThat(ran.out())
                .contains("Failed: reinitialize for member pg1", "no pg_hba.conf entry")
                .doesNotContain("completed");
        assertThat(ran.code()).isNotZero();
    }

    @Test
    void flush_drops_scheduled_restarts() {
        bench.key(
                "members/pg1",
                "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"replica\","
                        + "\"scheduled_restart\":{\"schedule\":\"2050-01-01T03:00:00+00:00\",\"postmaster_start_time\":null}}");
        bench.members.answer("DELETE /restart", 200, "scheduled restart deleted");
        assertThat(bench.run("flush batman restart --force").out())
                .endsWith(
                        "No scheduled restart for member pg0\nSuccess: flush scheduled restart for member pg1\n");
    }

    @Test
    void flush_drops_a_scheduled_switchover() {
        assertThat(bench.run("flush batman switchover").out())
                .isEqualTo("No pending scheduled switchover\n");
        bench.key(
                "failover", "{\"leader\":\"pg0\",\"scheduled_at\":\"2050-01-01T12:00:00+02:00\"}");
        bench.members.answer("DELETE /switchover", 200, "scheduled switchover deleted");
        assertThat(bench.run("flush batman switchover").out())
                .isEqualTo("Success: scheduled switchover deleted\n");
    }

    @Test
    void flush_clears_the_failover_key_if_no_member_responds() {
        bench.key(
                "failover", "{\"leader\":\"pg0\",\"scheduled_at\":\"2050-01-01T12:00:00+02:00\"}");
        bench.members.close();
        assertThat(bench.run("flush batman switchover").out())
                .isEqualTo(
                        "2026-11-23 18:00:00.00000 Could not find any accessible member of cluster batman\n");
        assertThat(bench.valueOf("failover")).isEqualTo("{}");
    }

    @Test
    void flush_needs_a_target() {
        CtlFixture.CommandRun ran = bench.run("flush batman pg1");
        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err())
                .endsWith(
                        "Error: The last argument must be 'restart' or 'switchover', not 'pg1'\n");
    }

    @Test
    void reload_gives_the_result_of_each_member_that_has_one() {
        bench.key(
                "members/pg1",
                "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"replica\",\"software\":\"tamada\"}");
        String request = "POST /reload?wait=true";

        bench.members.answer(request, 400, "node.yml:3: bad indentation");
        CtlFixture.CommandRun refused = bench.run("reload batman --force");
        assertThat(refused.code()).isEqualTo(3);
        assertThat(refused.out())
                .contains(
                        "received for member pg0",
                        "Failed: reload for member pg1",
                        "bad indentation");

        bench.members.answer(request, 200, "reloaded");
        assertThat(bench.run("reload batman pg1 --force").out()).endsWith("pg1: reloaded\n");

        bench.members.answer(request, 202, "reload scheduled");
        assertThat(bench.run("reload batman pg1 --force").code()).as("release 0.6.0").isZero();
    }

    @Test
    void patronictl_only_requests_a_reload() {
        bench.key(
                "members/pg1",
                "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"replica\",\"software\":\"tamada\"}");
        bench.members.answer("POST /reload", 202, "reload scheduled");
        bench.members.answer("POST /reload?wait=true", 503, "a setting is rejected");

        assertThat(bench.asPatronictl().run("reload batman pg1 --force").out())
                .endsWith(
                        "Reload request received for member pg1 and will be processed within 10 seconds\n");
        assertThat(bench.run("--strict-exit reload batman pg1 --force").code()).isNotZero();
    }
}
