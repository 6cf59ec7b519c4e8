package io.tamada.pg.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.OsProcess;
import io.tamada.testkit.internal.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// With `archive-async`, pgBackRest starts a worker that pushes every file with a `.ready` status
/// beside the one that it was given. The archive works once its stanza exists.
@Tag("integration")
class AsyncArchiverTest extends ServerFixture {

    private String major = "";

    private String pgbackrest(String member) {
        return "%s --config=%s/%s.conf --stanza=test"
                .formatted(
                        UnpackedServer.programs("pgbackrest", "usr/bin").resolve("pgbackrest"),
                        folder,
                        member);
    }

    private TestServer archiving(String name, boolean async, String compression)
            throws IOException {
        TestServer server =
                server(
                        name,
                        Map.of(
                                "recovery_conf",
                                Map.of("restore_command", pgbackrest(name) + " archive-get %f %p"),
                                "parameters",
                                parameters(
                                        Map.of(
                                                "fsync",
                                                false,
                                                "wal_keep_size",
                                                "1GB",
                                                "archive_mode",
                                                "on",
                                                "archive_command",
                                                pgbackrest(name) + " archive-push %p"))));
        Files.writeString(
                folder.resolve(name + ".conf"),
                """
                [global]
                repo1-path=%1$s/repository
                lock-path=%1$s/%2$s.locks
                spool-path=%1$s/%2$s.spool
                log-level-file=off
                compress-type=%3$s
                [global:archive-push]
                archive-async=%4$s
                [test]
                pg1-path=%5$s
                """
                        .formatted(folder, name, compression, async ? "y" : "n", server.data()));
        return server;
    }

    private void run(String arguments) throws InterruptedException {
        CommandResult result =
                new CommandRunner()
                        .run(
                                Command.of("/bin/sh", "-c", pgbackrest("one") + " " + arguments),
                                TestServer.PATIENCE);
        assertThat(result.succeeded()).as(result.problem(arguments)).isTrue();
    }

    private void createStanza() throws InterruptedException {
        run("--no-online --lock-path=" + folder.resolve("locks") + " stanza-create");
    }

    private boolean isArchived(String segment) {
        Path directory =
                folder.resolve("repository/archive/test")
                        .resolve(major + "-1")
                        .resolve(segment.substring(0, 16));
        return Arrays.stream(Objects.requireNonNullElse(directory.toFile().list(), new String[0]))
                .anyMatch(name -> name.startsWith(segment + "-") && !name.endsWith(".tmp"));
    }

    private void bootstrap(TestServer primary, TestServer... standbys) throws IOException {
        primary.bootstrap(standbys);
        major = Files.readString(primary.data().resolve("PG_VERSION")).strip();
    }

    private boolean hasWorker() {
        String config = "--config=" + folder.resolve("one.conf");
        return OsProcess.withArgument("pgbackrest", List.of(config)).stream()
                .anyMatch(process -> process.arguments().contains("archive-push:async"));
    }

    private static String fill(TestServer primary) {
        primary.sql("SELECT txid_current()");
        return primary.sql("SELECT pg_walfile_name(pg_switch_wal())");
    }

    private static void promoteWhenCaughtUp(TestServer standby, TestServer primary) {
        Lsn end = primary.primary().position();
        standby.await(
                "the WAL",
                seen -> seen instanceof LocalPostgres.Standby s && !s.replayed().isBefore(end));
        standby.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE, List.of()));
        standby.sql("SELECT pg_create_physical_replication_slot('one', true)");
        standby.sql("CHECKPOINT");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void abandoned_wal_waits_for_its_replacement_and_is_then_delivered(boolean async)
            throws Exception {
        TestServer one = archiving("one", async, "lz4");
        TestServer two = archiving("two", async, "lz4");
        bootstrap(one, two);
        String shared = fill(one);
        promoteWhenCaughtUp(two, one);
        String abandoned = fill(one);
        assertThat(one.manager.fence(one.soon())).isTrue();
        TestServer.awaitTrue("the end of the server's worker", () -> !hasWorker());
        createStanza();

        one.succeed(new PostgresTask.CrashRecovery());
        one.succeed(new PostgresTask.Rewind(two.upstream()));

        TestServer.awaitTrue("the end of the worker", () -> !hasWorker());
        assertThat(isArchived(shared)).isTrue();
        assertThat(isArchived(abandoned)).isFalse();

        one.succeed(new PostgresTask.StartStandby(two.upstream(), false, TestServer.PATIENCE));
        one.awaitStreaming(Timeline.of(2));
        fill(two);
        one.await("the abandoned segment", _ -> isArchived(abandoned));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_copy_beside_the_data_directory_is_delivered(boolean async) throws Exception {
        TestServer one = archiving("one", async, "lz4");
        bootstrap(one);
        String segment = fill(one);
        assertThat(one.manager.fence(one.soon())).isTrue();
        TestServer.awaitTrue("the end of the server's worker", () -> !hasWorker());
        var site = one.site();
        Spool.of(site.data, site.control).add(List.of(site.data.walDirectory().resolve(segment)));
        Files.delete(site.data.walDirectory().resolve("archive_status/" + segment + ".ready"));
        createStanza();

        try (Archive archive = TestArchive.of(one, new ManualTime())) {
            archive.handedOver();
            assertThat(archive.finish()).isEmpty();
        }

        assertThat(isArchived(segment)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_segment_with_the_shutdown_checkpoint_is_delivered(boolean async) throws Exception {
        TestServer one = archiving("one", async, "lz4");
        bootstrap(one);
        createStanza();
        one.succeed(FAST);

        try (Archive archive = TestArchive.of(one, new ManualTime())) {
            assertThat(archive.deliverShutdownCheckpoint(() -> {})).isEmpty();
        }
    }

    /// `pg_rewind` empties each segment that the source has too, and fills it again later.
    @Test
    @Tag("full")
    void no_worker_reads_the_wal_during_a_rewind() throws Exception {
        TestServer one = archiving("one", true, "bz2");
        TestServer two = archiving("two", true, "bz2");
        bootstrap(one, two);
        one.sql(
                "CREATE TABLE public.noise AS SELECT string_agg(md5(i::text), '') AS x FROM generate_series(1, 450000) i");
        List<String> backlog = new ArrayList<>();
        for (int i = 0; i < 14; i++) {
            one.sql("SELECT pg_logical_emit_message(true, '', x) FROM public.noise");
            backlog.add(fill(one));
        }
        promoteWhenCaughtUp(two, one);
        createStanza();
        fill(one);
        TestServer.awaitTrue("the worker", () -> isArchived(backlog.getFirst()));
        assertThat(one.manager.fence(one.soon())).isTrue();

        one.succeed(new PostgresTask.CrashRecovery());
        one.succeed(new PostgresTask.Rewind(two.upstream()));

        boolean survived = hasWorker();
        TestServer.awaitTrue("the end of the worker", () -> !hasWorker());
        for (String segment : backlog.stream().filter(this::isArchived).toList()) {
            Path restored = folder.resolve("restored");
            run("archive-get " + segment + " " + restored);
            assertThat(Files.size(restored)).as(segment).isEqualTo(16 << 20);
        }
        assertThat(survived).isFalse();
    }
}
