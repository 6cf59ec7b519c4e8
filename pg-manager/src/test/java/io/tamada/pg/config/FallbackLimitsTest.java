package io.tamada.pg.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.dcs.Json;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ServerAction;
import io.tamada.pg.Scripts;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.testkit.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The settings that a fallback after a failed start must not revert.
@Tag("integration")
class FallbackLimitsTest extends ServerFixture {

    private static final PostgresTask START = new PostgresTask.StartPrimary(TestServer.PATIENCE);
    private static final List<String> REVOKED =
            List.of(
                    "host all contractor all reject",
                    "local all all md5",
                    "host all all all md5",
                    "host replication all all md5");

    /// Each line of the file `starts` is run in place of one start.
    private TestServer running() throws IOException {
        Path postgres =
                Scripts.write(
                        folder,
                        "postgres",
                        """
                        case "$*" in "-D "*--config-file=*--port=*)
                            line=$(head -n 1 '%1$s'); sed -i 1d '%1$s'; eval "$line" ;;
                        esac
                        exec '%2$s/postgres' "$@"
                        """
                                .formatted(
                                        Files.createFile(folder.resolve("starts")),
                                        UnpackedServer.ofThisMachine()));
        TestServer one =
                server(
                        "one",
                        Map.of(
                                "bin_dir",
                                UnpackedServer.ofThisMachine().toString(),
                                "bin_name",
                                Map.of("postgres", postgres.toString())));
        one.bootstrap();
        change(one, Map.of());
        return one;
    }

    private void change(TestServer server, Map<String, ?> parameters) {
        server.section.put("parameters", parameters(parameters));
        server.manager.settings(server.settings());
        server.configure(Map.of());
    }

    private void nextStarts(String... commands) throws IOException {
        Files.write(folder.resolve("starts"), List.of(commands));
    }

    private static String fatal(String message) {
        return "echo \"[$$] FATAL:  " + message + "\" >&2; exit 1";
    }

    @Test
    void a_fallback_needs_the_same_error_twice_and_restores_only_startup_parameters()
            throws IOException {
        TestServer one = running();
        one.section.put("pg_hba", REVOKED);
        change(
                one,
                Map.of(
                        "max_files_per_process",
                        500,
                        "work_mem",
                        "7MB",
                        "archive_mode",
                        "on",
                        "archive_command",
                        "true"));
        List<ServerAction> journal = new CopyOnWriteArrayList<>();
        var _ = one.manager.onAction(journal::add);
        String killed = fatal("the database system is starting up").replace("exit 1", "kill -9 $$");
        for (String[] failures :
                List.of(
                        new String[] {killed, killed},
                        new String[] {fatal("one"), fatal("another")})) {
            one.succeed(FAST);
            nextStarts(failures);
            assertThat(one.run(START)).isInstanceOf(TaskResult.Failed.class);
            assertThat(one.data().resolve("postgresql.conf"))
                    .content()
                    .contains("max_files_per_process");
        }

        assertThat(journal).isEmpty();

        nextStarts(fatal("same"), fatal("same"));
        one.succeed(START);
        // This start keeps the fallback.
        one.succeed(FAST);
        one.succeed(START);
        assertThat(journal)
                .hasSize(2)
                .allSatisfy(entry -> {
                    assertThat(entry.id()).isEqualTo("start_with_previous_values");
                    assertThat(entry.text())
                            .endsWith(": postgresql.parameters.max_files_per_process");
                    assertThat(entry.because()).contains("FATAL", "same");
                });
        assertThat(one.sql("SHOW max_files_per_process")).isEqualTo("1000");
        assertThat(one.sql("SHOW work_mem")).isEqualTo("7MB");
        assertThat(one.sql("SHOW archive_mode")).isEqualTo("on");
        assertThat(one.data().resolve("pg_hba.conf")).content().contains("contractor");
    }

    @Test
    void a_value_that_has_been_in_effect_is_not_blamed() throws IOException {
        TestServer one = running();
        Path record = one.data().resolve("postgresql.started.json");
        String earlier = Files.readString(record);
        change(one, Map.of("max_files_per_process", 500));
        one.succeed(FAST);
        nextStarts(fatal("once"));
        one.succeed(START);
        assertThat(one.sql("SHOW max_files_per_process")).isEqualTo("500");

        // As if an operator had made that start.
        Files.writeString(record, earlier);
        one.restartAgent();
        one.configure(Map.of());
        one.succeed(FAST);
        nextStarts(fatal("same"), fatal("same"));
        assertThat(one.run(START)).isInstanceOf(TaskResult.Failed.class);
    }

    @Test
    void an_unusable_key_is_an_ordinary_failure() throws Exception {
        TestServer one = running();
        Certificates.Signed tls =
                Certificates.authority(Files.createDirectory(folder.resolve("tls")))
                        .sign("one", "127.0.0.1");
        Files.setPosixFilePermissions(tls.key(), PosixFilePermissions.fromString("rw-------"));
        change(
                one,
                Map.of(
                        "ssl",
                        "on",
                        "ssl_cert_file",
                        tls.certificate().toString(),
                        "ssl_key_file",
                        tls.key().toString(),
                        "archive_command",
                        "ship %p"));
        assertThat(one.sql("SHOW ssl")).isEqualTo("on");
        one.succeed(FAST);
        Files.setPosixFilePermissions(tls.key(), PosixFilePermissions.fromString("rw-r--r--"));
        for (int agents = 0; agents < 2; agents++) {
            assertThat(one.run(START)).asString().contains("group or world access");
            assertThat(one.data().resolve("postgresql.conf"))
                    .content()
                    .contains("ssl = 'on'", "ship %p");
            one.restartAgent();
        }
    }

    @Test
    void a_fallback_stored_by_an_earlier_release_is_limited_to_restorable_parameters()
            throws IOException {
        TestServer one = running();
        Path file = one.data().resolve("postgresql.started.json");
        ConfigDocument record = ConfigDocument.of(Json.parseObject(Files.readString(file)));
        Map<String, String> wanted =
                Map.of("max_files_per_process", "500", "work_mem", "7MB", "ssl", "on");
        ConfigDocument failed =
                record.section("started")
                        .patched(
                                ConfigDocument.of(Map.of("parameters", wanted, "pg_hba", REVOKED)));
        Map<String, Object> fallback =
                Map.of(
                        "failed",
                        failed.root(),
                        "settings",
                        List.of("max_files_per_process", "pg_hba", "ssl", "work_mem"),
                        "reason",
                        "it failed");
        Files.writeString(
                file,
                Json.compact(
                        record.patched(ConfigDocument.of(Map.of("fallback", fallback))).root()));

        one.section.put("pg_hba", REVOKED);
        one.restartAgent();
        change(one, wanted);
        assertThat(one.sql("SHOW work_mem")).isEqualTo("7MB");
        assertThat(one.data().resolve("pg_hba.conf")).content().contains("contractor");
        assertThat(one.data().resolve("postgresql.conf"))
                .content()
                .contains("ssl = 'on'")
                .doesNotContain("max_files_per_process");
    }

    @Test
    void valid_rules_that_the_agent_cannot_evaluate_take_effect() throws IOException {
        TestServer one = server("one", UnpackedServer.settings("16"));
        one.bootstrap();
        String replication = "host replication all 127.0.0.1/32 md5";
        Path included = Files.writeString(folder.resolve("members.conf"), replication + "\n");
        Path users = Files.writeString(folder.resolve("users"), "contractor\n");
        List<String> forms =
                List.of(
                        "include " + included,
                        "host replication all \\\n 127.0.0.1/32 md5",
                        "\"host\" replication \"repl\" \"127.0.0.1/32\" \"md5\"",
                        "host replication all samenet md5",
                        "host all +pg_no_group all reject\n" + replication,
                        "host all @" + users + " all reject\n" + replication,
                        "host all all .invalid reject\n" + replication,
                        "host \"replication\" all all reject\n" + replication);
        for (String form : forms) {
            one.section.put("pg_hba", List.of("local all all md5", form, "host all all all md5"));
            change(one, Map.of());
            assertThat(one.data().resolve("pg_hba.conf")).content().contains(form);
            assertThat(one.sql("SELECT count(error) FROM pg_hba_file_rules"))
                    .as(form)
                    .isEqualTo("0");
        }
    }

    @Test
    void a_revoked_access_rule_is_removed_from_the_copy_for_new_members() throws IOException {
        Path directory = Files.createDirectory(folder.resolve("etc"));
        Files.createFile(directory.resolve("postgresql.conf"));
        TestServer one = server("one", Map.of("config_dir", directory.toString()));
        one.bootstrap();
        one.section.remove("pg_hba");
        change(one, Map.of());
        // This starts the periodic work.
        assertThat(one.look().running()).isNotNull();
        Files.write(directory.resolve("pg_hba.conf"), REVOKED);
        TestServer.awaitTrue(
                "a new copy",
                () -> lines(one.data().resolve("pg_hba.conf.backup")).equals(REVOKED));
    }
}
