package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.client.ClusterClient;
import io.tamada.client.OperationResult;
import io.tamada.client.Reason;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What `edit-config` and the client say about an edit before they store it.
class EditPlanTest {
    private static final String CHECK = "POST /config-check";
    private static final String OVERRIDES =
            "{\"rejected\": [], \"overridden\": [\"postgresql.pg_hba\"]}";

    @TempDir private Path home;
    private CtlFixture bench;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair().reporting();
        bench.api("pg0").answer(CHECK, 200, "{\"rejected\": []}");
        bench.api("pg1").answer(CHECK, 200, "{\"rejected\": []}");
    }

    @AfterEach
    void end() {
        bench.close();
    }

    @ParameterizedTest
    @CsvSource({
        "work_mem, postgresql.parameters.work_mem",
        "Max_Connections, postgresql.parameters.max_connections",
        "postgresql.shared_buffers, postgresql.parameters.shared_buffers",
        "parameters.work_mem, postgresql.parameters.work_mem",
        "postgresql.restore_command, postgresql.recovery_conf.restore_command"
    })
    void a_parameter_at_the_wrong_level_is_refused_with_its_path(String wrong, String right) {
        String stored = bench.valueOf("config");

        CtlFixture.CommandRun ran = bench.run("edit-config --force -s " + wrong + "=64");

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).contains(wrong + ": ", "set " + right);
        try (ClusterClient client = bench.client()) {
            OperationResult result = client.editConfig(Map.of(wrong, 64));
            assertThat(result.reason()).isEqualTo(Reason.INVALID_CONFIG);
            assertThat(result.message()).contains("set " + right);
        }
        assertThat(bench.valueOf("config")).isEqualTo(stored);
    }

    @Test
    void a_key_of_the_user_and_one_that_is_already_stored_are_not_refused() {
        bench.key("config", "{\"work_mem\": 1, \"ttl\": \"soon\"}");

        try (ClusterClient client = bench.client()) {
            Map<String, ?> patch =
                    Map.of("work_mem", 2, "timezone", "UTC", "tool.work_mem", 3, "profile", "fast");
            assertThat(client.editConfig(patch).message()).isEqualTo("Configuration changed");
        }
        assertThat(bench.run("edit-config --force -s work_mem=4").code()).isZero();
    }

    @Test
    void patronictl_stores_a_parameter_at_the_wrong_level_with_a_warning() {
        CtlFixture.CommandRun ran = bench.asPatronictl().run("edit-config --force -s work_mem=64");

        assertThat(ran.code()).isZero();
        assertThat(ran.err()).contains("postgresql.parameters.work_mem");
        assertThat(bench.valueOf("config")).contains("work_mem");
    }

    @ParameterizedTest
    @CsvSource({
        "-s synchronous_mode=false, true",
        "-s synchronous_mode=null, true",
        "-p synchronous_commit=local, true",
        "-p synchronous_commit=remote_apply, false",
        "-s synchronous_mode=quorum, false"
    })
    void an_edit_that_ends_synchronous_replication_says_so(String edit, boolean ends) {
        bench.key("config", "{\"ttl\": 30, \"synchronous_mode\": true}");

        assertThat(bench.run("edit-config " + edit, "n").err().contains("commits can then be lost"))
                .isEqualTo(ends);
    }

    @Test
    void a_check_names_the_settings_that_a_member_overrides() {
        bench.api("pg1").answer(CHECK, 200, OVERRIDES);

        assertThat(bench.run("edit-config -s postgresql.pg_hba=[ban] --check").out())
                .contains("warning  pg1: postgresql.pg_hba: the change has no effect")
                .contains("pg0: no objection");
    }

    @Test
    void the_user_is_asked_again_if_a_member_begins_to_override_the_edit() {
        FakeMembers standby = bench.api("pg1");
        standby.effect(CHECK, () -> standby.answer(CHECK, 200, OVERRIDES));

        CtlFixture.CommandRun ran = bench.run("edit-config -s postgresql.pg_hba=[ban]", "y", "n");

        assertThat(ran.out()).contains("The cluster has changed meanwhile");
        assertThat(ran.err()).contains("Warning: pg1: postgresql.pg_hba", "Aborted");
        assertThat(bench.valueOf("config")).doesNotContain("ban");

        assertThat(bench.run("edit-config -s postgresql.pg_hba=[ban]", "y").code()).isZero();
        assertThat(bench.valueOf("config")).contains("ban");
    }
}
