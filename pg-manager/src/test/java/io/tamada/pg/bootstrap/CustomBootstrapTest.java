package io.tamada.pg.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.Scripts;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Bootstraps clusters with a custom method that restores a real server's backup, instead of
/// `initdb`.
@Tag("integration")
class CustomBootstrapTest {

    @TempDir Path folder;
    private TestServer made;

    @BeforeEach
    void begin() {
        made = new TestServer("made", folder);
    }

    @AfterEach
    void end() {
        made.close();
    }

    private void use(Map<String, ?> method) {
        made.bootstrapSection.putAll(Map.of("method", "restore", "restore", method));
        made.restartAgent();
    }

    @Test
    void a_login_that_times_out_does_not_fail_the_bootstrap() {
        made.succeed(new PostgresTask.Initialize());
        ProcessHandle postmaster = ProcessHandle.of(made.postmasterPid()).orElseThrow();
        TaskProgress thawing =
                new TaskProgress() {
                    @Override
                    public void state(PostgresState state) {}

                    @Override
                    public void detail(String text) {
                        Freezer.thaw(postmaster);
                    }
                };
        Freezer.freeze(postmaster);
        try {
            assertThat(made.manager.run(new PostgresTask.FinishBootstrap(), thawing))
                    .isInstanceOf(TaskResult.Succeeded.class);
        } finally {
            Freezer.thaw(postmaster);
        }
    }

    private Map<String, ?> archiving(Path archive, int connections) {
        String part = archive + "/%f.part";
        return Map.of(
                "unix_socket_directories",
                folder.toString(),
                "max_connections",
                connections,
                "archive_mode",
                "on",
                "archive_command",
                "cp %p " + part + " && mv " + part + " " + archive + "/%f");
    }

    /// Makes a backup, and an archive that goes on to a restore point and further.
    ///
    /// @return how the archive is read
    private String backUp() throws IOException {
        Path archive = Files.createDirectory(folder.resolve("archive"));
        try (TestServer old = new TestServer("old", folder)) {
            // More than the new cluster is to have.
            old.section.put("parameters", archiving(archive, 150));
            old.restartAgent();
            old.bootstrap();
            try (TestServer backup = new TestServer("backup", folder)) {
                backup.succeed(new PostgresTask.Clone(old.upstream(), false));
            }
            // And still more after the backup.
            old.section.put("parameters", archiving(archive, 180));
            old.restartAgent();
            old.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
            old.sql("CREATE TABLE public.t AS SELECT 1 AS x");
            old.sql("SELECT pg_create_restore_point('here')");
            old.sql("INSERT INTO public.t VALUES (2)");
            String file = old.sql("SELECT pg_walfile_name(pg_switch_wal())");
            TestServer.awaitTrue("the archive", () -> Files.exists(archive.resolve(file)));
        }
        return "cp " + archive + "/%f %p";
    }

    /// A command that brings the backup.
    private String restoring(String more) {
        String script =
                """
                printf '%%s\\n' "$@" > '%s'
                cp -a '%s' '%s'; cd '%3$s'; rm -f standby.signal; chmod 755 .
                """
                        .formatted(
                                folder.resolve("arguments"), folder.resolve("backup"), made.data());
        return Scripts.write(folder, "restore", script + more).toString();
    }

    @Test
    void the_new_cluster_ends_at_the_recovery_target() throws IOException {
        String fromArchive = backUp();
        use(
                Map.of(
                        "command",
                        restoring(""),
                        "no_params",
                        true,
                        "from",
                        "old",
                        "recovery_conf",
                        Map.of(
                                "restore_command",
                                fromArchive,
                                "recovery_target_name",
                                "here",
                                "recovery_target_action",
                                "promote")));
        made.bootstrapSection.put(
                "post_bootstrap",
                Scripts.write(folder, "post", "psql -d \"$1\" -c 'CREATE TABLE public.born()'")
                        .toString());
        made.restartAgent();

        made.succeed(new PostgresTask.Initialize());
        made.await("the end of recovery", s -> s instanceof LocalPostgres.Primary);
        made.succeed(new PostgresTask.FinishBootstrap());

        assertThat(Files.readAllLines(folder.resolve("arguments")))
                .isEqualTo(List.of("--from=old"));
        assertThat(made.sql("SELECT max(x) FROM public.t")).isEqualTo("1");
        assertThat(made.sql("SELECT count(*) FROM public.born")).isEqualTo("0");
        assertThat(made.sql("SELECT current_user", made.serverSettings().rewind))
                .isEqualTo("rewinder");
        assertThat(made.primary().server().timeline()).isNotNull();
        assertThat(made.primary().server().pendingRestart().reasons())
                .doesNotContainKey("hot_standby");
        assertThat(Files.readString(made.data().resolve("postgresql.conf")))
                .doesNotContain("recovery_target");
    }

    @Test
    void an_interrupted_recovery_is_resumed_with_its_target() throws IOException {
        Path held = folder.resolve("held");
        Path released = folder.resolve("released");
        String slowly =
                "until test -e %s; do touch %s; sleep 0.05; done; %s"
                        .formatted(released, held, backUp());
        use(
                Map.of(
                        "command",
                        restoring(""),
                        "recovery_conf",
                        Map.of(
                                "restore_command",
                                slowly,
                                "recovery_target_name",
                                "here",
                                "recovery_target_action",
                                "promote")));
        TestServer first = made;
        CompletableFuture<TaskResult> bootstrap =
                CompletableFuture.supplyAsync(() -> first.run(new PostgresTask.Initialize()));
        TestServer.awaitTrue("the recovery", () -> Files.exists(held));
        assertThat(made.manager.fence(made.soon())).isTrue();
        assertThat(bootstrap.join().succeeded()).isFalse();
        Files.createFile(released);
        Files.delete(folder.resolve("arguments"));

        made.restartAgent();
        made.stopped();
        assertThat(made.manager.facts().data().interrupted())
                .isEqualTo(DataFacts.Interrupted.BOOTSTRAP);
        made.succeed(new PostgresTask.Initialize());
        made.await("the end of recovery", s -> s instanceof LocalPostgres.Primary);
        made.succeed(new PostgresTask.FinishBootstrap());

        assertThat(folder.resolve("arguments")).as("the method ran again").doesNotExist();
        assertThat(made.sql("SELECT max(x) FROM public.t")).isEqualTo("1");
        made.primary();
        assertThat(made.manager.facts().data().interrupted())
                .isEqualTo(DataFacts.Interrupted.NOTHING);
    }

    @Test
    void a_method_may_set_the_recovery_target_itself() throws IOException {
        String fromArchive = backUp();
        String target =
                """
                touch recovery.signal
                cat >>postgresql.auto.conf <<END
                restore_command = '%s'
                recovery_target_name = 'here'
                recovery_target_action = 'promote'
                END
                """
                        .formatted(fromArchive);
        use(Map.of("command", restoring(target), "keep_existing_recovery_conf", true));

        made.succeed(new PostgresTask.Initialize());
        made.await("the end of recovery", s -> s instanceof LocalPostgres.Primary);
        made.succeed(new PostgresTask.FinishBootstrap());

        assertThat(Files.readAllLines(folder.resolve("arguments")))
                .isEqualTo(List.of("--scope=test", "--datadir=" + made.data()));
        assertThat(made.sql("SELECT max(x) FROM public.t")).isEqualTo("1");
        made.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
        assertThat(made.sql("SHOW hot_standby")).isEqualTo("on");
    }

    @Test
    void a_method_that_fails_says_why_and_the_member_can_try_again() {
        use(Map.of("command", "sh -c 'echo no backup in the vault >&2; exit 7' x"));

        TaskResult.Failed failed = (TaskResult.Failed) made.run(new PostgresTask.Initialize());

        assertThat(failed.problem()).contains("restore", "exit code 7").doesNotContain("vault");
        assertThat(made.look()).isEqualTo(new LocalPostgres.NoData(null));
        made.bootstrapSection.put("method", "initdb");
        made.restartAgent();
        made.bootstrap();
    }

    @Test
    void data_that_is_copied_in_after_a_method_has_left_nothing_is_started() throws Exception {
        made.bootstrap();
        made.sql("CREATE TABLE public.t AS SELECT 1 AS x");
        made.succeed(ServerFixture.FAST);
        Path backup = Files.move(made.data(), folder.resolve("backup"));
        use(Map.of("command", "false"));
        assertThat(made.run(new PostgresTask.Initialize()).succeeded()).isFalse();

        Process copy =
                new ProcessBuilder("cp", "-a", backup.toString(), made.data().toString()).start();
        assertThat(copy.waitFor()).isZero();
        made.restartAgent();

        made.stopped();
        assertThat(made.manager.facts().data().interrupted())
                .isEqualTo(DataFacts.Interrupted.NOTHING);
        made.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
        assertThat(made.sql("SELECT x FROM public.t")).isEqualTo("1");
    }

    @Test
    void a_failed_post_bootstrap_fails_the_bootstrap() {
        made.bootstrapSection.put("post_init", "sh -c 'echo seeds are missing >&2; exit 1' x");
        made.restartAgent();
        made.succeed(new PostgresTask.Initialize());

        TaskResult.Failed failed = (TaskResult.Failed) made.run(new PostgresTask.FinishBootstrap());

        assertThat(failed.problem()).contains("post_bootstrap failed").doesNotContain("seeds");
    }

    @Test
    void roles_are_created_even_if_the_server_exceeds_the_usual_query_timeout() {
        Path held = folder.resolve("held");
        made.bootstrapSection.put(
                "post_init",
                Scripts.write(
                                folder,
                                "busy",
                                """
                                mkfifo '%1$s'
                                psql -d "$1" -c BEGIN -c 'LOCK TABLE pg_authid IN SHARE MODE' \\
                                    -c '\\! echo >%1$s' -c 'SELECT pg_sleep(5)' >/dev/null 2>&1 &
                                cat '%1$s'
                                """
                                        .formatted(held))
                        .toString());
        made.restartAgent();
        made.succeed(new PostgresTask.Initialize());

        made.succeed(new PostgresTask.FinishBootstrap());

        assertThat(made.sql("SELECT current_user", made.serverSettings().rewind))
                .isEqualTo("rewinder");
    }

    @Test
    void boolean_and_empty_options_are_passed_as_patroni_does() throws IOException {
        Path arguments = folder.resolve("arguments");
        Path command =
                Scripts.write(folder, "print", "printf '%s\\n' \"$@\" > '" + arguments + "'");
        Map<String, @Nullable Object> method =
                new HashMap<>(Map.of("command", command.toString(), "delta", true, "force", false));
        method.put("target", null);
        use(method);

        assertThat(made.run(new PostgresTask.Initialize())).isInstanceOf(TaskResult.Failed.class);

        assertThat(Files.readAllLines(arguments))
                .contains("--delta=True", "--force=False", "--target=None");
    }
}
