package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.testkit.internal.StoreNetwork;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The DCS is down, the leader `pg0` is lost, and the agent of `pg1` runs on this host.
class DcsOutageTest {
    private static final String STATUS =
            """
            {"state": "running", "role": "replica", "timeline": 3, "xlog": {"received_location": 99, "replayed_location": 99},
             "patroni": {"scope": "batman", "name": "pg1"},
             "tamada": {"alarm": "no majority", "alarms": [{"code": "dcs_no_majority", "severity": "critical", "message": "no majority", "remedy": "start the voters"}]}}
            """;

    @TempDir private Path home;
    private CtlFixture bench;

    @BeforeEach
    void start() {
        bench = new CtlFixture(home, _ -> new StoreNetwork.Fate.RequestLost());
        bench.config(
                "restapi: {connect_address: '%s'}"
                        .formatted(URI.create(bench.members.url()).getAuthority()));
        String lost;
        try (FakeMembers gone = new FakeMembers()) {
            lost = gone.url();
        }
        bench.members
                .answer("GET /patroni", 200, STATUS)
                .answer("GET /health", 200, STATUS)
                .answer("GET /journal?limit=1000", 200, "[]")
                .answer(
                        "GET /cluster",
                        200,
                        "{\"members\": [{\"name\": \"pg0\", \"role\": \"leader\", \"state\": \"running\", \"api_url\": \"%s\"}]}"
                                .formatted(lost));
    }

    @AfterEach
    void stop() {
        bench.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"list", "why", "doctor"})
    void a_command_shows_what_the_agents_know_and_still_fails(String command) {
        CtlFixture.CommandRun ran = bench.run(command);

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.out())
                .startsWith("The DCS is unavailable. This is what the agents report")
                .contains(
                        "no majority",
                        "start the voters",
                        "pg0",
                        "unavailable, 0 of 2 members healthy")
                .doesNotContain("| Leader", "Leader:");
    }

    @Test
    void the_last_leader_is_not_called_a_replica() {
        assertThat(bench.run("list").out()).containsPattern("pg0 .* Last Leader \\| unknown");
    }

    @Test
    void machine_readable_output_keeps_its_format() {
        CtlFixture.CommandRun ran = bench.run("list -f json");

        assertThat(ran.code()).isEqualTo(1);
        assertThat((List<?>) Json.parse(ran.out())).hasSize(2);
        assertThat(ran.err()).contains("what the agents report", "Error: Could not read the DCS: ");
    }

    @Test
    void the_agent_of_another_cluster_is_ignored() {
        assertThat(bench.run("list other").out()).isEmpty();
    }
}
