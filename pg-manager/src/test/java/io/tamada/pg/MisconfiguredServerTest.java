package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.config.file.RestoreGate;
import io.tamada.pg.guard.Leases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A mistake in the user's setup is reported and loses no data, and correcting it is enough to
/// recover.
@Tag("integration")
class MisconfiguredServerTest {

    private static final PostgresTask.Stop STOP =
            new PostgresTask.Stop(
                    PostgresTask.Stop.Mode.FAST, true, null, PostgresTask.Stop.Reason.SWITCHOVER);
    private static final PostgresTask RESTART = new PostgresTask.Restart(null, TestServer.PATIENCE);
    private static final PostgresTask START =
            new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE);

    @TempDir Path folder;
    private TestServer one;

    @BeforeEach
    void begin() {
        one = new TestServer("one", folder);
    }

    @AfterEach
    void end() {
        one.close();
    }

    private void use(String key, Object value) {
        one.section.put(key, value);
        one.restartAgent();
    }

    /// Changes a setting while the server runs, which follows with the next configuration.
    private void change(String key, Object value) {
        one.section.put(key, value);
        one.manager.settings(one.settings());
    }

    private String refused() {
        TaskResult result = one.run(START);
        assertThat(result).isInstanceOf(TaskResult.Failed.class);
        assertThat(one.data().resolve("global/pg_control")).exists();
        return ((TaskResult.Failed) result).problem();
    }

    /// People are told of what is wrong now, and it keeps the server from being restarted.
    private void keepsRunning(String... told) {
        one.manager.readFilesAgain();
        one.configure(Map.of());
        assertThat(one.problems()).singleElement().asString().contains(told);
        long server = one.postmasterPid();

        TaskResult result = one.run(RESTART);

        assertThat(((TaskResult.Failed) result).problem())
                .contains("restart refused, the server keeps running")
                .contains(told);
        assertThat(one.primary().server().timeline()).isNotNull();
        assertThat(one.postmasterPid()).isEqualTo(server);
    }

    private void startsAgain() {
        one.succeed(START);
        assertThat(one.standby().isStreaming()).isFalse();
    }

    @Test
    void invalid_parameters_are_reported() {
        one.bootstrap();
        Map<String, Object> right = settingsSection("parameters");
        Map<String, Object> wrong = new HashMap<>(right);
        wrong.putAll(Map.of("no_such", 1, "work_mem", "1kB", "deadlock_timeout", "7s"));
        change("parameters", wrong);
        one.configure(Map.of());

        assertThat(one.problems())
                .hasSize(2)
                .anyMatch(
                        p -> p.contains("parameters.no_such: unrecognized configuration parameter"))
                .anyMatch(p ->
                        p.contains("parameters.work_mem: '1kB' is outside the valid range 64"));
        assertThat(one.sql("SHOW work_mem")).isEqualTo("64kB");
        assertThat(one.sql("SHOW deadlock_timeout")).isEqualTo("7s");
        one.succeed(RESTART);

        change("parameters", right);
        one.configure(Map.of());
        assertThat(one.problems()).isEmpty();
    }

    @Test
    void a_missing_preloaded_library_is_reported() {
        one.bootstrap();
        Map<String, Object> right = settingsSection("parameters");
        Map<String, Object> wrong = new HashMap<>(right);
        wrong.put("shared_preload_libraries", "auto_explain, no_such_library");
        change("parameters", wrong);
        keepsRunning("shared_preload_libraries", "could not access file \"no_such_library\"");
        change("parameters", right);
        one.succeed(RESTART);

        change("parameters", wrong);
        one.succeed(STOP);

        startsAgain();
        assertThat(one.sql("SHOW shared_preload_libraries")).isEmpty();
        assertThat(one.problems()).singleElement().asString().contains("no_such_library");
    }

    @Test
    void invalid_recovery_settings_are_reported() {
        one.bootstrap();
        one.succeed(STOP);
        String restore = "true\nfalse # it isn't there\n";
        use(
                "recovery_conf",
                Map.of("recovery_min_apply_delay", "5 parsecs", "restore_command", restore));

        startsAgain();

        assertThat(one.problems())
                .singleElement()
                .asString()
                .contains("postgresql.recovery_conf.recovery_min_apply_delay", "'5 parsecs'");
        assertThat(RestoreGate.unwrap(one.sql("SHOW restore_command"))).isEqualTo(restore);
    }

    /// The member finds its programs through a link.
    private Path linkToPrograms() throws IOException {
        Path link = folder.resolve("programs");
        Files.createSymbolicLink(link, UnpackedServer.ofThisMachine());
        use("bin_dir", link.toString());
        return link;
    }

    @Test
    void missing_binaries_are_reported() throws IOException {
        Path programs = linkToPrograms();
        one.bootstrap();
        Files.delete(programs);
        keepsRunning("executable postgres not found", programs.toString(), "postgresql.bin_dir");
        one.succeed(STOP);

        assertThat(refused()).contains("executable postgres not found", "postgresql.bin_dir");
        assertThat(one.look()).isInstanceOf(LocalPostgres.Stopped.class);

        Files.createSymbolicLink(programs, UnpackedServer.ofThisMachine());
        startsAgain();
    }

    @Test
    void binaries_of_another_major_version_are_reported() throws IOException {
        Path programs = linkToPrograms();
        one.bootstrap();
        Path others = Files.createDirectory(folder.resolve("others"));
        for (String name : List.of("postgres", "pg_controldata")) {
            Path script = Scripts.write(others, name, "echo '" + name + " (PostgreSQL) 11.22'");
            Files.move(script, others.resolve(name));
        }
        Files.delete(programs);
        Files.createSymbolicLink(programs, others);
        keepsRunning("but the binaries are version 11", "postgresql.bin_dir");

        Files.delete(programs);
        Files.createSymbolicLink(programs, UnpackedServer.ofThisMachine());
        // Asked first, it begins to look around now and then.
        assertThat(one.look().running()).isNotNull();
        TestServer.awaitTrue("the end of it", () -> one.problems().isEmpty());
        one.succeed(RESTART);
    }

    @Test
    void data_of_another_major_version_is_reported() throws IOException {
        one.bootstrap();
        one.succeed(STOP);
        Path version = one.data().resolve("PG_VERSION");
        String right = Files.readString(version);
        Files.writeString(version, "11\n");

        assertThat(refused()).contains("was initialized by PostgreSQL 11", "postgresql.bin_dir");
        assertThat(one.look()).isInstanceOf(LocalPostgres.Stopped.class);

        Files.writeString(version, right);
        startsAgain();
    }

    @Test
    void a_hung_callback_is_reported_and_does_not_block_the_next() {
        Path begun = folder.resolve("begun");
        one.section.put("pg_ctl_timeout", 1);
        use(
                "callbacks",
                Map.of(
                        "on_start",
                        Scripts.write(folder, "hang", "touch " + begun + "; exec sleep 600")
                                .toString(),
                        "on_stop",
                        Scripts.write(folder, "next", "touch " + folder.resolve("next"))
                                .toString()));
        one.bootstrap();
        TestServer.awaitTrue("the callback", () -> Files.exists(begun));
        TestServer.awaitTrue("somebody to be told", () -> !one.problems().isEmpty());
        assertThat(one.problems())
                .singleElement()
                .asString()
                .startsWith("postgresql.callbacks.on_start is still running");
        Object all = Objects.requireNonNull(one.section.put("callbacks", Map.of()));
        one.manager.settings(one.settings());
        assertThat(one.problems()).isEmpty();
        one.section.put("callbacks", all);
        one.manager.settings(one.settings());

        one.succeed(STOP);

        TestServer.awaitTrue("the next one", () -> Files.exists(folder.resolve("next")));
        TestServer.awaitTrue("its success", () -> one.problems().isEmpty());
        startsAgain();
    }

    @SuppressWarnings("unchecked") // The section is made of such maps.
    private Map<String, Object> settingsSection(String key) {
        return (Map<String, Object>) Objects.requireNonNull(one.section.get(key));
    }

    @Test
    void hung_before_stop_and_pre_promote_scripts_do_not_block_forever() {
        String hangs = Scripts.write(folder, "hangs", "exec sleep 1000").toString();
        one.bootstrap();
        use("pg_ctl_timeout", 1);
        use("pre_promote", hangs);
        assertThat(one.run(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE)))
                .isInstanceOfSatisfying(
                        TaskResult.Failed.class,
                        failed -> assertThat(failed.problem()).contains("pre_promote timed out"));
        use("before_stop", hangs);
        one.succeed(STOP);
    }
}
