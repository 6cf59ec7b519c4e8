package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.io.file.Sizes;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoctorCommandTest {

    @TempDir Path home;
    private CtlFixture bench;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair().reporting();
    }

    @AfterEach
    void end() {
        bench.close();
    }

    @Test
    void a_healthy_cluster_passes_all_checks() {
        CtlFixture.CommandRun ran = bench.run("doctor");
        Golden.check("doctor-well", ran.out());
        assertThat(ran.code()).isZero();
    }

    @Test
    void warnings_alone_exit_with_3() {
        bench.key("config", "{\"pause\":true}");
        CtlFixture.CommandRun ran = bench.run("doctor");
        assertThat(ran.out())
                .contains("warning  cluster: paused")
                .endsWith("Problems: 0, warnings: 1\n");
        assertThat(ran.code()).isEqualTo(3);
    }

    @Test
    void a_stored_key_that_is_unknown_is_a_warning() {
        bench.key("config", "{\"of_a_later_release\":true}");
        CtlFixture.CommandRun ran = bench.run("doctor");
        assertThat(ran.out()).contains("warning  configuration: of_a_later_release: unknown key");
        assertThat(ran.code()).isEqualTo(3);
    }

    @Test
    void every_alarm_of_a_member_exits_with_1() {
        bench.api("pg0")
                .answer(
                        "GET /health",
                        200,
                        """
                        {"state":"running","role":"primary","xlog":{"location":50331744},
                         "tamada":{"alarms":[{"code":"x","severity":"warning","message":"a callback failed"}]}}
                        """);
        CtlFixture.CommandRun ran = bench.run("doctor");
        assertThat(ran.out()).contains("problem  pg0: a callback failed", "health: degraded");
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void the_problems_of_an_unhealthy_cluster_are_listed() {
        bench.key("status", "{\"optime\":5368709120,\"slots\":{\"report\":16777216}}")
                .key("config", "{\"synchronous_mode\":true,\"synchronous_mode_strict\":true}")
                .key("failover", "{\"member\":\"pg1\"}")
                .key(
                        "members/pg1",
                        "{\"conn_url\":\"postgres://127.0.0.1:15431/postgres\",\"api_url\":\"API\","
                                + "\"state\":\"running\",\"role\":\"replica\",\"xlog_location\":50331744,\"timeline\":7,"
                                + "\"pending_restart\":true,\"pending_restart_reason\":"
                                + "{\"max_connections\":{\"old_value\":\"100\",\"new_value\":\"200\"}}}");
        CtlFixture.CommandRun ran = bench.reporting().run("doctor");
        Golden.check("doctor-ill", ran.out());
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void a_standby_is_streaming_if_its_upstream_reports_that() {
        bench.key(
                "members/pg1",
                "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"replica\",\"xlog_location\":50331744,\"timeline\":1}");
        assertThat(bench.reporting().run("doctor").out())
                .contains("no WAL arrives", "no member can take over", "pg1 receives no WAL");
        bench.key(
                "members/pg0",
                """
                {"api_url":"API","state":"running","role":"primary","xlog_location":50331744,
                 "replication":[{"application_name":"pg1","state":"streaming"}]}
                """);
        assertThat(bench.reporting().run("doctor").out()).endsWith("All checks passed\n");
    }

    @Test
    void in_synchronous_mode_only_a_synchronous_standby_can_take_over() {
        bench.key("config", "{\"synchronous_mode\":true}").key("sync", "{\"leader\":\"pg0\"}");
        assertThat(bench.run("doctor").out())
                .contains(
                        "no member can take over",
                        "A failover would fail: pg1 is not a synchronous standby");
        bench.key("sync", "{\"leader\":\"pg0\",\"sync_standby\":\"pg1\"}");
        assertThat(bench.run("doctor").out())
                .contains(
                        "A failover would promote pg1; whether it would keep all commits is unknown");
    }

    @Test
    void a_leader_that_does_not_respond_is_unknown() {
        bench.api("pg0").answer("GET /health", 502, "Bad Gateway");
        CtlFixture.CommandRun ran = bench.run("doctor");
        assertThat(ran.out())
                .contains("warning  health: unknown. pg0 does not respond to this host")
                .doesNotContain("pg0 is the leader", "tamadactl failover");
        assertThat(ran.code()).isEqualTo(3);
    }

    @Test
    void a_note_that_is_also_a_reason_is_printed_once() {
        bench.api("pg0")
                .answer(
                        "GET /health",
                        200,
                        """
                        {"state":"running","role":"primary","xlog":{"location":50331744},
                         "tamada":{"notes":[{"code":"wal_not_archived","severity":"note",
                                             "message":"3 segments wait"}]}}
                        """);
        assertThat(bench.run("doctor").out()).containsOnlyOnce("pg0: 3 segments wait");
    }

    @Test
    void a_cluster_without_an_archive_gets_a_note() {
        bench.api("pg0")
                .answer(
                        "GET /health",
                        200,
                        """
                        {"state":"running","role":"primary","xlog":{"location":50331744},
                         "tamada":{"observed":{"archives":false}}}
                        """);
        CtlFixture.CommandRun ran = bench.run("doctor");
        assertThat(ran.out()).contains("note     cluster: there is no WAL archive");
        assertThat(ran.code()).isZero();
    }

    @Test
    void members_with_different_versions_or_clocks_get_a_warning() {
        String status =
                """
                {"state":"running","role":"%s","xlog":{"received_location":50331744},
                 "server_version":%d,"tamada":{"version":"%s"}}
                """;
        bench.api("pg0").answer("GET /health", 200, status.formatted("primary", 170002, "1.0"));
        bench.api("pg1").answer("GET /health", 200, status.formatted("replica", 170003, "0.7.0"));
        bench.api("pg0").answer("GET /live", 200, "{\"at\":\"2027-01-10T03:00:00+00:00\"}");
        bench.api("pg1").answer("GET /live", 200, "{\"at\":\"2027-01-10T03:01:00+00:00\"}");
        assertThat(bench.run("doctor").out())
                .contains(
                        "warning  versions: the agents differ: Tamada 0.7.0 on pg1; Tamada 1.0 on pg0",
                        "warning  versions: the PostgreSQL servers differ: 17.2 on pg0; 17.3 on pg1",
                        "warning  clocks: pg0 and pg1 are ");
    }

    @Test
    void the_json_output_is_one_list() {
        assertThat(bench.run("doctor --json").out())
                .startsWith("[{\"level\": \"ok\", \"about\": \"store\"")
                .hasLineCount(1);
    }

    @Test
    void an_unknown_cluster_is_an_error() {
        CtlFixture.CommandRun ran = bench.run("doctor nobody");
        assertThat(ran.err())
                .isEqualTo(
                        "Error: Cluster 'nobody' does not exist in the DCS; check the cluster name and the namespace\n");
        assertThat(ran.code()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"0, 0 bytes", "1023, 1023 bytes", "1024, 1.0 kB", "5368709120, 5.0 GB"})
    void sizes_are_shown_in_readable_units(long bytes, String text) {
        assertThat(Sizes.text(bytes)).isEqualTo(text);
    }

    @Test
    void a_read_only_database_is_a_warning() {
        bench.api("pg0")
                .answer(
                        "GET /health",
                        200,
                        """
                        {"state":"running","role":"primary","xlog":{"location":50331744},
                         "tamada":{"observed":{"read_only":["a database"]}}}
                        """);
        assertThat(bench.run("doctor").out())
                .contains(
                        "warning  pg0: writes fail, because default_transaction_read_only is on for a database");
    }
}
