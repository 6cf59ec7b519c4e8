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
    private Bench bench;

    @BeforeEach
    void begin() {
        bench = new Bench(home).pair().reporting();
    }

    @AfterEach
    void end() {
        bench.close();
    }

    @Test
    void aClusterThatIsWell() {
        Bench.Ran ran = bench.run("doctor");
        Golden.check("doctor-well", ran.out());
        assertThat(ran.code()).isZero();
    }

    @Test
    void warningsAloneEndWith3() {
        bench.key("config", "{\"pause\":true}");
        Bench.Ran ran = bench.run("doctor");
        assertThat(ran.out())
                .contains("warning  cluster: paused")
                .endsWith("Problems: 0, warnings: 1\n");
        assertThat(ran.code()).isEqualTo(3);
    }

    @Test
    void aStoredKeyThatIsUnknownIsAWarning() {
        bench.key("config", "{\"of_a_later_release\":true}");
        Bench.Ran ran = bench.run("doctor");
        assertThat(ran.out()).contains("warning  configuration: of_a_later_release: unknown key");
        assertThat(ran.code()).isEqualTo(3);
    }

    @Test
    void everyAlarmOfAMemberEndsWith1() {
        bench.api("pg0")
                .answer(
                        "GET /health",
                        200,
                        """
                        {"state":"running","role":"primary","xlog":{"location":50331744},
                         "tamada":{"alarms":[{"code":"x","severity":"warning","message":"a callback failed"}]}}
                        """);
        Bench.Ran ran = bench.run("doctor");
        assertThat(ran.out()).contains("problem  pg0: a callback failed", "health: degraded");
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void aClusterThatIsIll() {
        bench.key("status", "{\"optime\":5368709120,\"slots\":{\"report\":16777216}}")
                .key("config", "{\"synchronous_mode\":true,\"synchronous_mode_strict\":true}")
                .key("failover", "{\"member\":\"pg1\"}")
                .key(
                        "members/pg1",
                        "{\"conn_url\":\"postgres://127.0.0.1:15431/postgres\",\"api_url\":\"API\","
                                + "\"state\":\"running\",\"role\":\"replica\",\"xlog_location\":50331744,\"timeline\":7,"
                                + "\"pending_restart\":true,\"pending_restart_reason\":"
                                + "{\"max_connections\":{\"old_value\":\"100\",\"new_value\":\"200\"}}}");
        Bench.Ran ran = bench.reporting().run("doctor");
        Golden.check("doctor-ill", ran.out());
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void whoDoesNotPublishThatItStreamsIsKnownByItsSource() {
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
    void inSynchronousModeOnlyASynchronousStandbyCanTakeOver() {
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
    void aLeaderThatDoesNotRespondIsUnknown() {
        bench.api("pg0").answer("GET /health", 502, "Bad Gateway");
        Bench.Ran ran = bench.run("doctor");
        assertThat(ran.out())
                .contains("warning  health: unknown. pg0 does not respond to this host")
                .doesNotContain("pg0 is the leader", "tamadactl failover");
        assertThat(ran.code()).isEqualTo(3);
    }

    @Test
    void aNoteThatIsAlsoAReasonIsPrintedOnce() {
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
    void aClusterWithoutAnArchiveGetsANote() {
        bench.api("pg0")
                .answer(
                        "GET /health",
                        200,
                        """
                        {"state":"running","role":"primary","xlog":{"location":50331744},
                         "tamada":{"observed":{"archives":false}}}
                        """);
        Bench.Ran ran = bench.run("doctor");
        assertThat(ran.out()).contains("note     cluster: there is no WAL archive");
        assertThat(ran.code()).isZero();
    }

    @Test
    void membersWithDifferentVersionsOrClocksGetAWarning() {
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
    void programsGetOneList() {
        assertThat(bench.run("doctor --json").out())
                .startsWith("[{\"level\": \"ok\", \"about\": \"store\"")
                .hasLineCount(1);
    }

    @Test
    void anUnknownClusterIsAnError() {
        Bench.Ran ran = bench.run("doctor nobody");
        assertThat(ran.err())
                .isEqualTo(
                        "Error: Cluster 'nobody' does not exist in the DCS; check the cluster name and the namespace\n");
        assertThat(ran.code()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"0, 0 bytes", "1023, 1023 bytes", "1024, 1.0 kB", "5368709120, 5.0 GB"})
    void amountsForPeople(long bytes, String text) {
        assertThat(Sizes.text(bytes)).isEqualTo(text);
    }

    @Test
    void aReadOnlyDatabaseIsAWarning() {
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
