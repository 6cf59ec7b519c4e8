package io.tamada.dist.integrations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dist.integrations.HttpDouble.Request;
import io.tamada.harness.Shell.Result;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/// Tests the restore and the configuration switch against a fake of Barman's API.
@EnabledIf(
        value = "io.tamada.dist.integrations.Integrations#hasCurl",
        disabledReason = "curl is not installed")
class BarmanTest {

    private static final String[] RECOVER = {
        "recover",
        "--barman-server",
        "main",
        "--ssh-command",
        "ssh \"postgres\"@node1",
        "--loop-wait",
        "0.05"
    };
    private static final String[] SWITCH = {
        "config-switch", "--barman-server", "main", "--barman-model", "node1", "--loop-wait=0.05"
    };

    private final Deque<String> answers = new ArrayDeque<>();
    private HttpDouble barman;

    @BeforeEach
    void start() throws IOException {
        barman = new HttpDouble(this::answer);
    }

    @AfterEach
    void stop() {
        barman.close();
    }

    private @Nullable String answer(Request request) {
        return request.path().equals("/status") ? "\"OK\"" : answers.poll();
    }

    private Result call(String[] task, String... more) throws IOException, InterruptedException {
        return Integrations.script(
                Map.of(),
                "tamada-barman",
                Stream.of(
                                List.of("--api-url", barman.url(), "--retry-wait", "0.05"),
                                List.of(task),
                                List.of(more))
                        .flatMap(List::stream)
                        .toArray(String[]::new));
    }

    @Test
    void restores_a_backup_and_ignores_what_agents_append() throws Exception {
        answers.addAll(
                List.of(
                        "{\"operation_id\": \"7\"}",
                        "{\"status\": \"IN_PROGRESS\"}",
                        "{}",
                        "{\"recovery\": {}, \"status\": \"DONE\"}"));

        Result ended =
                call(
                        RECOVER,
                        "--scope=demo",
                        "--role=replica",
                        "--datadir=/data",
                        "--connstring=host=x");

        assertThat(ended.code()).as(ended.both()).isZero();
        assertThat(barman.requests().get(1))
                .satisfies(request -> {
                    assertThat(request.path()).isEqualTo("/servers/main/operations");
                    assertThat(request.body())
                            .isEqualTo(
                                    "{\"type\": \"recovery\", \"backup_id\": \"latest\", \"remote_ssh_command\":"
                                            + " \"ssh \\\"postgres\\\"@node1\", \"destination_directory\": \"/data\"}");
                });
        assertThat(barman.requests().getLast().path()).isEqualTo("/servers/main/operations/7");
    }

    @Test
    void a_failed_restore_and_a_failed_api_have_different_exit_codes() throws Exception {
        answers.addAll(List.of("{\"operation_id\": \"7\"}", "{\"status\": \"FAILED\"}"));
        assertThat(call(RECOVER, "--datadir=/data").code()).isEqualTo(1);

        assertThat(call(RECOVER, "--datadir=/data").code()).isEqualTo(2);

        barman.close();
        assertThat(call(RECOVER, "--datadir=/data").code()).isEqualTo(254);
    }

    @Test
    void switches_the_configuration_when_the_role_is_the_one_asked_for() throws Exception {
        answers.addAll(List.of("{\"operation_id\": \"8\"}", "{\"status\": \"DONE\"}"));

        assertThat(
                        call(
                                        SWITCH,
                                        "--switch-when",
                                        "promoted",
                                        "on_role_change",
                                        "replica",
                                        "demo")
                                .code())
                .isEqualTo(1);
        assertThat(barman.requests()).isEmpty();
        assertThat(
                        call(
                                        SWITCH,
                                        "--switch-when",
                                        "promoted",
                                        "on_role_change",
                                        "primary",
                                        "demo")
                                .code())
                .isZero();
        assertThat(barman.requests().get(1).body())
                .isEqualTo("{\"type\": \"config_switch\", \"model_name\": \"node1\"}");
    }

    @Test
    void invalid_arguments_cause_no_api_request() throws Exception {
        assertThat(
                        call(
                                SWITCH,
                                "--reset",
                                "--switch-when=always",
                                "on_role_change",
                                "primary",
                                "demo"))
                .satisfies(ended -> assertThat(ended.code()).isEqualTo(4))
                .satisfies(ended ->
                        assertThat(ended.both()).contains("either --barman-model or --reset"));
        assertThat(call(RECOVER, "--datadir=/data", "--loop-wait=soon"))
                .satisfies(ended -> assertThat(ended.code()).isEqualTo(4))
                .satisfies(ended -> assertThat(ended.both()).contains("'soon' is not a number"));
        assertThat(barman.requests()).isEmpty();
    }
}
