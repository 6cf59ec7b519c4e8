package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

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

/// What playbooks and operators rely on: prompts, standard output and exit codes.
class ScriptedUseTest {

    @TempDir private Path home;
    private CtlFixture bench;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair();
    }

    @AfterEach
    void end() {
        bench.close();
    }

    @Test
    void remove_asks_in_patronis_words() {
        CtlFixture.CommandRun ran =
                bench.asPatronictl().run("remove batman", "batman", "Yes I am aware", "pg0");

        assertThat(ran.out())
                .endsWith(
                        """
                        +
                        Please confirm the cluster name to remove: batman
                        You are about to remove all information in DCS for batman, please type: "Yes I am aware": Yes I am aware
                        This cluster currently is healthy. Please specify the leader name to continue: pg0
                        """);
        assertThat(ran.code()).isZero();
        assertThat(bench.valueOf("initialize")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "restart batman pg1 --force",
                "restart batman pg1 --force --scheduled 2050-01-01T12:00Z",
                "reload batman pg1 --force",
                "reinit batman pg1 --force",
                "reinit batman pg1 --force --wait",
                "flush batman pg1 restart --force"
            })
    void a_request_that_has_not_arrived_is_an_error(String command) {
        bench.key(
                "members/pg1",
                "{\"api_url\":\"API\",\"state\":\"running\",\"role\":\"replica\","
                        + "\"scheduled_restart\":{\"schedule\":\"2050-01-01T00:00:00+00:00\"}}");
        bench.members.close();

        CtlFixture.CommandRun own = bench.run(command);
        assertThat(own.out()).contains("Failed: ", "connection refused");
        assertThat(own.code()).isEqualTo(3);
        assertThat(bench.run("--strict-exit " + command).code()).isEqualTo(3);

        CtlFixture.CommandRun patronis = bench.asPatronictl().run(command);
        assertThat(patronis.out()).endsWith("+\n");
        assertThat(patronis.err()).contains("connection refused");
        assertThat(patronis.code()).isEqualTo(1);
    }

    @Test
    void a_request_that_a_member_has_rejected_is_an_error_only_in_tamadactl() {
        bench.members.answer("POST /reload", 403, "Access is denied");

        assertThat(bench.run("reload batman --force").code()).isEqualTo(3);
        assertThat(bench.asPatronictl().run("reload batman --force").code()).isZero();
    }

    @Test
    void a_statement_that_was_not_sent_is_an_error_only_in_tamadactl() {
        List<String> query = List.of("query", "-m", "pg9", "--delimiter", ";", "-c", "SELECT 1");

        assertThat(bench.run(query).code()).isEqualTo(3);
        assertThat(bench.asPatronictl().run(query))
                .isEqualTo(
                        new CtlFixture.CommandRun(
                                0,
                                "2026-11-23 18:00:00;No connection to member pg9 is available\n",
                                ""));
    }

    @Test
    void patronictl_shows_the_verdict_only_on_a_terminal() {
        bench.key("config", "{\"pause\":true}").asPatronictl();

        CtlFixture.CommandRun piped = bench.run("list");
        assertThat(piped.out()).endsWith("+\n Maintenance mode: on\n");
        assertThat(piped.err()).isEmpty();
        assertThat(bench.members.requests()).isEmpty();

        CtlFixture.CommandRun seen = bench.onTerminal().run("list");
        assertThat(seen.out()).isEqualTo(piped.out());
        assertThat(seen.err()).startsWith(" Health: ");
    }

    @Test
    void patronictl_prints_no_table_without_the_dcs() {
        try (CtlFixture outage = new CtlFixture(home, _ -> new StoreNetwork.Fate.RequestLost())) {
            outage.config(
                    "restapi: {connect_address: '%s'}"
                            .formatted(URI.create(outage.members.url()).getAuthority()));
            outage.members
                    .answer(
                            "GET /patroni",
                            200,
                            "{\"role\": \"replica\", \"patroni\": {\"scope\": \"batman\", \"name\": \"pg1\"}}")
                    .answer("GET /cluster", 200, "{\"members\": []}");
            assertThat(outage.run("list -f json").out()).contains("pg1");

            CtlFixture.CommandRun ran = outage.asPatronictl().run("list -f json");

            assertThat(ran.out()).isEmpty();
            assertThat(ran.code()).isEqualTo(1);
        }
    }

    /// Ansible's `expect` gives the tool a terminal.
    @Test
    void patronictl_resumes_without_a_prompt() {
        bench.key("config", "{\"pause\":true}").key("leader", "");
        bench.members.answer("PATCH /config", 200, "{}");

        CtlFixture.CommandRun ran = bench.onTerminal().asPatronictl().run("resume");

        assertThat(ran.out()).isEqualTo("Success: cluster management is resumed\n");
        assertThat(ran.err()).contains("stop any former primary");
    }

    @Test
    void the_last_value_of_a_repeated_option_is_used() {
        bench.members.answer("POST /reload", 202, "reload scheduled");

        assertThat(bench.run("-k -k list -f yaml -f json -w 0"))
                .isEqualTo(bench.run("list -f json"));
        assertThat(bench.run("reload batman pg1 --force --force").out()).endsWith("seconds\n");
    }
}
