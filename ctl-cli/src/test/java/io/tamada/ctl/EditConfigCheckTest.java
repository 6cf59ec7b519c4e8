package io.tamada.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `edit-config --check` and `--undo`, with a Tamada leader and a Patroni standby.
class EditConfigCheckTest {

    private static final String REJECTS =
            """
            {"rejected": ["postgresql.parameters.work_mem: bad", "postgresql.pg_hba: old"], "already_rejected": ["postgresql.pg_hba: old"],
             "restart": {"max_connections": {"old_value": "100", "new_value": "200"}}}\
            """;

    @TempDir Path home;
    CtlFixture bench;
    String stored;

    @BeforeEach
    void begin() {
        bench = new CtlFixture(home).pair().reporting();
        bench.api("pg0").answer("POST /config-check", 200, REJECTS);
        bench.api("pg1").answer("POST /config-check", 501, "Unsupported method");
        stored = bench.valueOf("config");
    }

    @AfterEach
    void end() {
        bench.close();
    }

    @Test
    void a_check_reports_each_member_and_changes_nothing() {
        CtlFixture.CommandRun ran =
                bench.run(
                        "edit-config batman -p work_mem=lots -p max_connections=200 -s synchronus_mode=true --check");

        assertThat(ran.out())
                .isEqualTo(
                        """
                        postgresql.parameters.max_connections: 100 -> 200
                        postgresql.parameters.work_mem: (not set) -> lots
                        synchronus_mode: (not set) -> true
                        problem  configuration: synchronus_mode: unknown key; did you mean 'synchronous_mode'?
                        problem  pg0: postgresql.parameters.work_mem: bad
                        warning  pg0: postgresql.pg_hba: old (not caused by this change)
                        warning  pg1: not checked: Patroni cannot try a configuration, and applies it even if it is faulty
                        Needs a restart of pg0:
                          max_connections: 100 -> 200
                        Order of 'tamadactl restart --rolling':
                          1. switch over from pg0, which restarts as a standby
                        Nothing was changed
                        """);
        assertThat(ran.code()).isEqualTo(1);
        assertThat(bench.valueOf("config")).isEqualTo(stored);
    }

    @Test
    void an_edit_shows_the_findings_before_it_asks_and_force_stores_everything() {
        CtlFixture.CommandRun asked = bench.run("edit-config batman -p work_mem=lots", "n");
        assertThat(asked.err()).contains("Warning: pg0: postgresql.parameters.work_mem: bad");
        assertThat(bench.valueOf("config")).isEqualTo(stored);

        CtlFixture.CommandRun forced =
                bench.run("edit-config batman -p work_mem=lots -s synchronus_mode=true --force");
        assertThat(forced.code()).isZero();
        assertThat(forced.err()).contains("did you mean");
        assertThat(bench.valueOf("config")).contains("lots", "synchronus_mode");
    }

    @Test
    void an_undo_needs_a_history_and_never_demotes_the_cluster() {
        assertThat(bench.run("edit-config batman --undo --force").err())
                .contains("No member has returned a history");

        bench.api("pg0")
                .answer(
                        "GET /config-history",
                        200,
                        "[{\"time\": \"2026-11-23T17:00:00Z\", \"changes\": []}]")
                .answer(
                        "POST /config-previous",
                        200,
                        "{\"standby_cluster\": {\"host\": \"west\"}}");

        assertThat(bench.run("edit-config batman --undo --force").err())
                .contains("use promote-cluster or demote-cluster");
        assertThat(bench.valueOf("config")).isEqualTo(stored);
    }

    @Test
    void an_undo_asks_for_the_secrets_that_have_changed_and_never_stores_a_mask() {
        bench.api("pg0")
                .answer(
                        "GET /config-history",
                        200,
                        "[{\"time\": \"2026-11-23T17:00:00Z\", \"changes\": []}]")
                .answer(
                        "POST /config-previous",
                        200,
                        "{\"tool\": \"push --password ****** s3://me:******@host\"}");

        assertThat(bench.run("edit-config batman --undo --force").err())
                .contains("The secrets in tool have changed");
        assertThat(bench.run("edit-config batman --undo", "").err())
                .contains("no secret was given");
        assertThat(bench.valueOf("config")).isEqualTo(stored);

        CtlFixture.CommandRun asked =
                bench.run("edit-config batman --undo", "hunter", "falcon", "y");

        assertThat(asked.out()).contains("replaces in tool").doesNotContain("hunter");
        assertThat(bench.valueOf("config")).contains("--password hunter s3://me:falcon@host");
    }
}
