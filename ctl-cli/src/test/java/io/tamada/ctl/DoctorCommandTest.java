package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.internal.Sizes;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoctorCommandTest {

    private static final String WELL =
            "{\"state\":\"running\",\"role\":\"replica\",\"server_version\":150018,"
                    + "\"xlog\":{\"received_location\":50331744},\"patroni\":{\"version\":\"4.1.4\"},"
                    + "\"tamada\":{\"version\":\"1.0\"}}";

    @TempDir Path home;
    private Bench bench;

    @BeforeEach
    void begin() {
        bench = new Bench(home).pair();
        bench.members.answer("GET /patroni", 200, WELL);
        bench.members.answer("GET /live", 200, "{\"at\":\"2026-11-23T18:00:00+00:00\"}");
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
    void aClusterThatIsIll() {
        bench.key("status", "{\"optime\":5368709120,\"slots\":{\"report\":16777216}}")
                .key("config", "{\"synchronous_mode\":true,\"synchronous_mode_strict\":true}")
                .key("failover", "{\"member\":\"pg1\"}")
                .key(
                        "members/pg1",
                        "{\"conn_url\":\"postgres://127.0.0.1:15431/postgres\",\"api_url\":\"http://127.0.0.1:1/patroni\","
                                + "\"state\":\"running\",\"role\":\"replica\",\"xlog_location\":50331744,\"timeline\":7,"
                                + "\"pending_restart\":true,\"pending_restart_reason\":"
                                + "{\"max_connections\":{\"old_value\":\"100\",\"new_value\":\"200\"}}}");
        Bench.Ran ran = bench.run("doctor");
        Golden.check("doctor-ill", ran.out());
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void whoDoesNotPublishThatItStreamsIsKnownByItsSource() {
        bench.key(
                "members/pg1",
                "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"replica\",\"xlog_location\":50331744,\"timeline\":1}");
        assertThat(bench.run("doctor").out()).contains("replication is broken");
        bench.members.answer(
                "GET /patroni",
                200,
                WELL.replace(
                        "{\"state\"",
                        "{\"replication\":[{\"application_name\":\"pg1\",\"state\":\"streaming\"}],\"state\""));
        assertThat(bench.run("doctor").out()).endsWith("All checks passed\n");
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
}
