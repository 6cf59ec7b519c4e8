package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Problem;
import io.tamada.pg.health.ServerReadBack;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.sql.Sql;
import io.tamada.testkit.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A running server differs from its configuration, although no order has failed.
@Tag("integration")
class ServerReadBackTest extends ServerFixture {

    private final ManualTime time = new ManualTime();
    private final ServerReadBack readBack = new ServerReadBack(time, List::of);

    /// Returns the messages once exactly these codes are reported.
    private String await(TestServer server, PostgresInstance instance, String... codes) {
        server.await(
                List.of(codes).toString(),
                seen -> {
                    time.advance(Duration.ofMinutes(1));
                    readBack.update(instance, seen);
                    return readBack.problems().stream()
                            .map(problem -> problem.code().id())
                            .toList()
                            .equals(List.of(codes));
                });
        return readBack.problems().stream().map(Problem::message).toList().toString();
    }

    private static String append(Path file, String lines) throws IOException {
        String before = Files.readString(file);
        Files.writeString(file, lines, StandardOpenOption.APPEND);
        return before;
    }

    @Test
    void whatIsWrittenButNotInEffectIsReportedWhileItLasts() throws IOException {
        notInEffect(Map.of());
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"10", "18"})
    void theSameOnOtherVersions(String major) throws IOException {
        notInEffect(UnpackedServer.settings(major));
    }

    private void notInEffect(Map<String, ?> version) throws IOException {
        TestServer server = server("one", version);
        server.section.put(
                "parameters", parameters(Map.of("work_mem", "8MB", "temp_buffers", "16MB")));
        server.restartAgent();
        server.bootstrap();
        PostgresInstance instance = server.site();

        // Neither the same value in another unit, nor a pending restart, nor an unusable hostssl
        // line.
        server.sql("ALTER SYSTEM SET temp_buffers = '16384kB'");
        server.sql("ALTER SYSTEM SET max_files_per_process = 500");
        server.sql("ALTER SYSTEM SET work_mem = '9MB'");
        append(instance.files.hba(), "hostssl all all 10.0.0.0/8 md5\n");
        server.sql("SELECT pg_reload_conf()");
        assertThat(await(server, instance, "parameter_overridden"))
                .contains("work_mem", "postgresql.auto.conf");
        server.sql("ALTER SYSTEM RESET work_mem");
        server.sql("SELECT pg_reload_conf()");

        String rules = append(instance.files.hba(), "host all all 10.0.0.0/8 md6\n");
        assertThat(await(server, instance, "access_rules_not_loaded"))
                .contains("pg_hba.conf line 7", "md6");
        Files.writeString(instance.files.hba(), rules);

        Path base = server.data().resolve("postgresql.base.conf");
        String valid = append(base, "enable_sort = 'unterminated\n");
        assertThat(await(server, instance, "configuration_file_invalid"))
                .contains("postgresql.base.conf line", "syntax error");
        Files.writeString(base, valid);
        await(server, instance);
        instance.sql.close();
    }

    @Test
    @Tag("full")
    void aStandbyThatFindsNoFreeWalSenderIsReportedOnThePrimary() throws Exception {
        TestServer server =
                server("one", Map.of("parameters", parameters(Map.of("max_wal_senders", 3))));
        server.bootstrap();
        server.sql("SELECT pg_create_physical_replication_slot('two')");
        PostgresInstance instance = server.site();
        Sql.Target sender =
                instance.target(
                                instance.localAddress(false),
                                instance.settings.replication,
                                "postgres")
                        .replicating(Sql.Replication.PHYSICAL);

        try (Connection _ = Sql.open(sender);
                Connection _ = Sql.open(sender);
                Connection _ = Sql.open(sender)) {
            assertThat(await(server, instance, "wal_senders_exhausted"))
                    .contains("all 3", "max_wal_senders", "two");
        }
        await(server, instance);
        instance.sql.close();
    }

    @Test
    @Tag("full")
    void theOldestVersionIsReadBackToo() {
        TestServer server = server("one", UnpackedServer.settings("9.6"));
        server.bootstrap();
        server.sql("ALTER SYSTEM SET wal_keep_segments = 77");
        server.sql("SELECT pg_reload_conf()");
        PostgresInstance instance = server.site();

        assertThat(await(server, instance, "parameter_overridden")).contains("wal_keep_segments");
        instance.sql.close();
    }
}
