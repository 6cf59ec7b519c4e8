package io.tamada.pg.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.operations.protocol.JsonBinding;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The agent does not lose the user's settings and files, and does not reveal their secrets.
@Tag("integration")
class UsersSettingsTest extends ServerFixture {
    @Test
    void a_deleted_password_file_is_restored() throws IOException {
        TestServer standby = server("two");
        server("one").bootstrap(standby);
        Path file = standby.site().settings.pgpass;
        String content = Files.readString(file);

        Files.delete(file);

        standby.await(
                "the file",
                _ -> standby.manager.facts().storageFault() == null && Files.exists(file));
        assertThat(file).hasContent(content);
    }

    @Test
    void a_missing_include_fails_the_start_and_one_without_archiving_is_observed()
            throws IOException {
        TestServer primary = server("one");
        TestServer standby = server("two");
        primary.bootstrap();
        Path site =
                Files.writeString(
                        folder.resolve("site.conf"), "archive_mode = on\narchive_command = true\n");
        Files.writeString(
                primary.data().resolve("postgresql.base.conf"), "include '" + site + "'\n");
        primary.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
        Files.delete(site);
        standby.succeed(new PostgresTask.Clone(primary.upstream(), false));
        PostgresTask start =
                new PostgresTask.StartStandby(primary.upstream(), false, TestServer.PATIENCE);

        assertThat(standby.run(start))
                .isInstanceOf(TaskResult.Failed.class)
                .asString()
                .contains(site.toString());

        Files.createFile(site);
        standby.succeed(start);
        for (TestServer server : List.of(primary, standby)) {
            server.await("the check", _ -> server.manager.observations().archives() != null);
            assertThat(JsonBinding.write(server.manager.observations()))
                    .containsEntry("archives", server.equals(primary))
                    .containsEntry("offers_tls", false);
        }
    }

    @Test
    void a_failed_start_does_not_quote_what_the_restore_command_printed() throws IOException {
        TestServer primary = server("one");
        TestServer standby =
                server(
                        "two",
                        Map.of(
                                "recovery_conf",
                                Map.of(
                                        "restore_command",
                                        "echo FATAL: could not use hush >&2; exit 200")));
        primary.bootstrap();
        standby.succeed(new PostgresTask.Clone(primary.upstream(), false));

        try (var segments = Files.newDirectoryStream(standby.data().resolve("pg_wal"), "0*")) {
            for (Path segment : segments) {
                Files.delete(segment);
            }
        }

        assertThat(
                        standby.run(
                                new PostgresTask.StartStandby(
                                        Upstream.none(), false, TestServer.PATIENCE)))
                .asString()
                .contains("could not restore file")
                .doesNotContain("hush");
    }

    @Test
    void a_failed_start_reports_the_location_of_a_misquoted_command_but_not_its_text()
            throws IOException {
        TestServer primary = server("one");
        primary.bootstrap();
        Files.writeString(
                primary.data().resolve("postgresql.base.conf"),
                "archive_command = 'KEY='hush' put %p'\n");

        assertThat(primary.run(new PostgresTask.Restart(null, TestServer.PATIENCE)))
                .asString()
                .contains("syntax error", "line 1")
                .doesNotContain("hush");
    }

    @Test
    void a_handover_writes_no_padding_for_its_standbys_to_receive() {
        TestServer primary = server("one");
        primary.bootstrap(server("two"));
        primary.configure(Map.of("synchronous_mode", true));
        assertThat(primary.apply(new PostgresOrder.SetSynchronousStandbys("two")))
                .isEqualTo(OrderResult.DONE);
        primary.sql("SELECT pg_switch_wal()");
        Lsn before =
                Lsn.parse(
                        primary.sql(
                                "SELECT pg_logical_emit_message(true, 'fill', repeat('x', 7000000))"));

        primary.succeed(FAST);

        assertThat(Objects.requireNonNull(primary.stopped().control()).checkpoint().minus(before))
                .isLessThan(1 << 20);
    }
}
