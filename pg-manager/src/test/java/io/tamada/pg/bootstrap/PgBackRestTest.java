package io.tamada.pg.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Creates a replica from a pgBackRest backup, with the usual settings.
@Tag("integration")
class PgBackRestTest {

    private static final String STANZA = "test";

    @TempDir Path folder;
    private Path program;
    private TestServer source;
    private TestServer replica;

    @BeforeEach
    void begin() throws IOException {
        program = UnpackedServer.programs("pgbackrest", "usr/bin").resolve("pgbackrest");
        source = server("one");
        replica = server("two");
    }

    @AfterEach
    void end() {
        if (replica != null) {
            replica.close();
            source.close();
        }
    }

    private TestServer server(String name) throws IOException {
        TestServer server = new TestServer(name, folder);
        Path configuration =
                Files.writeString(
                        folder.resolve(name + ".conf"),
                        """
                        [global]
                        repo1-path=%1$s/repository
                        lock-path=%1$s/%2$s.locks
                        spool-path=%1$s/%2$s.spool
                        log-level-file=off
                        start-fast=y
                        [%3$s]
                        pg1-path=%4$s
                        pg1-port=%5$d
                        pg1-socket-path=%1$s
                        pg1-user=super
                        """
                                .formatted(folder, name, STANZA, server.data(), server.port));
        String command = program + " --config=" + configuration + " --stanza=" + STANZA;
        Map<String, Object> parameters = new LinkedHashMap<>();
        if (server.section.get("parameters") instanceof Map<?, ?> given) {
            given.forEach((key, value) -> parameters.put(String.valueOf(key), value));
        }
        parameters.put("archive_mode", true);
        parameters.put("archive_command", command + " archive-push %p");
        server.section.put("parameters", parameters);
        server.section.put(
                "pg_hba",
                List.of(
                        "local all all trust",
                        "host all all 127.0.0.1/32 scram-sha-256",
                        "host replication all 127.0.0.1/32 scram-sha-256"));
        server.section.put("create_replica_methods", List.of("pgbackrest"));
        server.section.put(
                "pgbackrest",
                Map.of(
                        "command",
                        command + " --delta restore",
                        "keep_data",
                        true,
                        "no_params",
                        true));
        server.restartAgent();
        return server;
    }

    private void pgbackrest(String action) throws InterruptedException {
        CommandResult result =
                new CommandRunner()
                        .run(
                                Command.of(
                                        program.toString(),
                                        "--config=" + folder.resolve("one.conf"),
                                        "--stanza=" + STANZA,
                                        action),
                                Duration.ofMinutes(1));
        assertThat(result.succeeded()).as(result.problem(action)).isTrue();
    }

    @Test
    void a_replica_is_restored_and_streams() throws Exception {
        source.bootstrap();
        pgbackrest("stanza-create");
        source.sql("CREATE TABLE public.t AS SELECT 1 AS x");
        pgbackrest("backup");
        source.sql("INSERT INTO public.t VALUES (2)");

        replica.cloneAndStart(source);
        assertThat(replica.sql("SELECT pg_is_in_recovery()")).isEqualTo("t");
        TestServer.awaitTrue(
                "the row after the backup",
                () -> replica.sql("SELECT count(*) FROM public.t").equals("2"));

        // With keep_data only what differs is copied, over the data that is there.
        assertThat(replica.manager.fence(replica.soon())).isTrue();
        replica.succeed(new PostgresTask.Clone(source.upstream(), false));
        replica.succeed(
                new PostgresTask.StartStandby(source.upstream(), false, TestServer.PATIENCE));
        replica.awaitStreaming();
    }
}
