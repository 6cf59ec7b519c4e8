package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.ClusterClient;
import io.tamada.client.Outcome;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `tamadactl` exits with 0 only if the command has had its effect.
class ExitCodeTest {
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

    @ParameterizedTest
    @CsvSource({
        "pause, 3",
        "reload batman --force, 3",
        "restart batman pg1 --force, 3",
        "switchover --force, 3",
        "version batman, 3",
        "version batman pg9, 1",
        "reinit batman --force, 1",
        "query -m pg9 -c 1, 3",
        "query -m pg9 -c 1 --format csv, 1",
        "show-config robin, 1"
    })
    void a_command_without_effect_fails_except_as_patronictl(String command, int code) {
        bench.members.answer("GET /patroni", 500, "");
        assertThat(bench.run(command).code()).isEqualTo(code);
        assertThat(bench.asPatronictl().run(command).code()).isZero();
        assertThat(bench.run("--strict-exit " + command).code()).isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource({"edit-config -s ttl=40, n", "edit-config --apply -, ttl: 40"})
    void an_unconfirmed_edit_fails(String command, String input) {
        assertThat(bench.run(command, input).code()).isEqualTo(1);
        assertThat(bench.asPatronictl().run(command, input).code()).isZero();
        assertThat(bench.valueOf("config")).doesNotContain("40");
    }

    @Test
    void a_switchover_to_another_member_than_the_candidate_fails() {
        bench.members
                .answer("POST /switchover", 200, "Switched over")
                .effect("POST /switchover", () -> bench.key("leader", "pg2"));
        assertThat(bench.run("switchover --force --candidate pg1").code()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"pg1, 0", "pg0, 3"})
    void a_request_through_the_dcs_ends_with_its_result(String leader, int code) {
        bench.members.close();
        String serving = "{\"state\":\"running\",\"role\":\"primary\"}";
        bench.whileWaiting(
                5,
                () ->
                        bench.key("leader", leader)
                                .key("members/" + leader, serving)
                                .key("failover", ""));
        assertThat(bench.run("failover --force --candidate pg1").code()).isEqualTo(code);
    }

    @Test
    void a_request_that_nobody_takes_from_the_dcs_has_an_unknown_result() {
        bench.members.close();
        assertThat(bench.run("switchover --force").code()).isEqualTo(4);
    }

    /// The leader `pg9` has no member key, so it cannot be asked.
    @ParameterizedTest
    @ValueSource(strings = {"", "pg9"})
    void a_resume_without_a_leader_needs_consent_also_without_a_terminal(String leader) {
        bench.key("config", "{\"pause\":true}").key("leader", leader);
        bench.members.answer("PATCH /config", 200, "{}");
        assertThat(bench.run("resume").code()).isEqualTo(1);
        try (ClusterClient client = bench.client()) {
            assertThat(client.resume().outcome()).isEqualTo(Outcome.REFUSED);
        }
        assertThat(bench.members.commands()).isEmpty();

        assertThat(bench.run("resume", "y").code()).isZero();
        assertThat(bench.run("resume --force").code()).isZero();
        assertThat(bench.members.commands()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({
        "restart conditions are not satisfied, 0",
        "restart failed, 3",
        "restart status unknown after 9 seconds, 4"
    })
    void a_member_that_has_the_version_needs_no_restart(String response, int code) {
        bench.reporting().api("pg1").answer("POST /restart", 503, response);
        assertThat(bench.run("restart batman pg1 --force --pg-version 15.18").code())
                .isEqualTo(code);
    }

    @ParameterizedTest
    @CsvSource({
        "resume, Cluster is not paused",
        "switchover --force --candidate pg0, Member pg0 is already the leader of cluster batman",
        "failover --force --candidate pg0, Member pg0 is already the leader of cluster batman",
        "promote-cluster --force, Cluster is already in the required state"
    })
    void a_request_for_the_current_state_succeeds_except_as_patronictl(
            String command, String message) {
        CtlFixture.CommandRun own = bench.reporting().run(command);
        CtlFixture.CommandRun compatible = bench.asPatronictl().run(command);

        assertThat(own.code()).isZero();
        assertThat(own.out()).endsWith(message + "\n");
        assertThat(compatible.code()).isEqualTo(1);
        assertThat(compatible.err()).isEqualTo("Error: " + message + "\n");
        assertThat(bench.api("pg0").commands()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"401, 3", "504, 4", "400, 1"})
    void the_reason_of_an_error_decides_its_code_except_as_patronictl(int status, int code) {
        bench.members.answer("PATCH /config", status, "no");
        String command = "demote-cluster --force --host elsewhere";

        assertThat(bench.run(command).code()).isEqualTo(code);
        assertThat(bench.asPatronictl().run(command).code()).isEqualTo(1);
    }
}
