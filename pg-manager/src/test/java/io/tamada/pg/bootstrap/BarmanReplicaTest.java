package io.tamada.pg.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Creates a replica from a Barman backup.
@Tag("integration")
@Tag("full")
class BarmanReplicaTest extends ServerFixture {

    private Path program;

    @BeforeEach
    void find() {
        program = UnpackedServer.programs("barman", "bin").resolve("barman");
    }

    private void configure(TestServer source) throws IOException {
        Files.createDirectory(folder.resolve("barman"));
        Files.writeString(
                folder.resolve("barman.conf"),
                """
                [barman]
                barman_user = %1$s
                barman_home = %2$s/barman
                log_file = %2$s/barman.log
                [main]
                description = the source
                conninfo = host=%2$s port=%3$d user=super dbname=postgres
                streaming_conninfo = host=%2$s port=%3$d user=super
                backup_method = postgres
                streaming_archiver = on
                slot_name = barman
                path_prefix = %4$s
                """
                        .formatted(
                                System.getProperty("user.name"),
                                folder,
                                source.port,
                                UnpackedServer.ofThisMachine()));
    }

    private Command barman(String... task) {
        return Command.of(
                Stream.concat(
                                Stream.of(program.toString(), "-c", folder + "/barman.conf"),
                                Stream.of(task))
                        .toList());
    }

    private void run(String... task) throws InterruptedException {
        CommandResult result = new CommandRunner().run(barman(task), Duration.ofMinutes(2));
        assertThat(result.succeeded()).as(result.problem(String.join(" ", task))).isTrue();
    }

    @Test
    void a_replica_is_restored_and_streams() throws Exception {
        Map<String, ?> trusting =
                Map.of(
                        "pg_hba",
                        List.of(
                                "local all all trust",
                                "local replication all trust",
                                "host all all 127.0.0.1/32 scram-sha-256",
                                "host replication all 127.0.0.1/32 scram-sha-256"));
        TestServer source = server("one", trusting);
        source.bootstrap();
        configure(source);
        run("receive-wal", "--create-slot", "main");
        Thread receiver =
                Thread.ofVirtual()
                        .start(() -> {
                            try {
                                var _ =
                                        new CommandRunner()
                                                .run(
                                                        barman("receive-wal", "main"),
                                                        CommandRunner.UNLIMITED);
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        });
        try {
            TestServer.awaitTrue(
                    "Barman receives WAL",
                    () -> source.sql("SELECT active FROM pg_replication_slots").equals("t"));
            source.sql("CREATE TABLE public.t AS SELECT 1 AS x");
            run("switch-wal", "--force", "--archive", "--archive-timeout", "100", "main");
            run("backup", "--wait", "main");
        } finally {
            receiver.interrupt();
            receiver.join();
        }
        source.sql("INSERT INTO public.t VALUES (2)");

        TestServer replica =
                server(
                        "two",
                        Map.of(
                                "create_replica_methods",
                                List.of("barman"),
                                "barman",
                                Map.of(
                                        "command",
                                        String.join(" ", barman("recover", "main", "latest").argv())
                                                + " "
                                                + folder.resolve("two"),
                                        "no_params",
                                        true)));
        replica.cloneAndStart(source);

        assertThat(replica.sql("SELECT pg_is_in_recovery()")).isEqualTo("t");
        TestServer.awaitTrue(
                "the row after the backup",
                () -> replica.sql("SELECT count(*) FROM public.t").equals("2"));
    }
}
