package io.tamada.pg.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.DataFacts;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.Scripts;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rewinds a primary that was isolated for so long that its WAL before the fork is only in the
/// archive.
@Tag("integration")
class RewindTest extends ServerFixture {

    private TestServer old;
    private TestServer leader;

    @BeforeEach
    void diverge() throws IOException {
        Path archive = Files.createDirectory(folder.resolve("archive"));
        old =
                server(
                        "one",
                        Map.of(
                                "parameters",
                                parameters(
                                        Map.of(
                                                "archive_mode",
                                                "on",
                                                "archive_command",
                                                "cp %p " + archive + "/%f")),
                                "recovery_conf",
                                Map.of("restore_command", "cp " + archive + "/%f \"%p\""),
                                "data_dir",
                                folder.resolve("it's pg data").toString(),
                                "rewind",
                                List.of("no-sync", "dry-run")));
        leader = server("two");
        old.bootstrap(leader);
        leader.apply(new PostgresOrder.Follow(Upstream.none(), false));
        leader.await("detached", s -> s instanceof LocalPostgres.Standby b && !b.isStreaming());
        leader.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        leader.apply(new PostgresOrder.StartCheckpoint());
        leader.await("checkpoint", s -> s instanceof LocalPostgres.Primary p && p.checkpointed());
        leader.sql("SELECT pg_create_physical_replication_slot('one')");

        old.sql("CREATE TABLE public.lost (x int)");
        old.succeed(FAST);
        removeArchivedWal();
    }

    private void removeArchivedWal() throws IOException {
        try (var archived = Files.newDirectoryStream(folder.resolve("archive"))) {
            for (Path file : archived) {
                Files.deleteIfExists(old.data().resolve("pg_wal").resolve(file.getFileName()));
            }
        }
    }

    @Test
    @Tag("full")
    void a_standby_that_was_killed_is_rewound_too() {
        old.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        assertThat(old.manager.fence(old.soon())).isTrue();
        rewinds();
    }

    private void rewinds() {
        old.succeed(new PostgresTask.Rewind(leader.upstream()));
        old.succeed(new PostgresTask.StartStandby(leader.upstream(), false, TestServer.PATIENCE));
        old.awaitStreaming();
        assertThat(old.sql("SELECT to_regclass('public.lost') IS NULL")).isEqualTo("t");
    }

    @Test
    void missing_wal_is_restored_from_the_archive() {
        rewinds();
    }

    /// Since PostgreSQL 13 by `pg_rewind` itself, where the server's configuration says how.
    @Test
    void missing_wal_is_restored_for_a_former_primary_that_ran_as_a_standby() throws IOException {
        old.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        old.succeed(FAST);
        removeArchivedWal();
        rewinds();
    }

    /// After a segment switch the insert position is behind a page header, where no record ends.
    @Test
    @Tag("full")
    void a_standby_rewound_from_an_idle_source_accepts_connections() {
        OsProcess writer =
                leader.process(
                        "SELECT pid FROM pg_stat_activity WHERE backend_type = 'background writer'");
        leader.sql("ALTER SYSTEM SET autovacuum = off");
        leader.sql("SELECT pg_reload_conf()");
        // Otherwise it logs a snapshot every 15 s, and the first reads prune the catalogs.
        writer.signal(Signal.STOP);
        try {
            leader.sql("VACUUM FREEZE");
            leader.sql("SELECT pg_switch_wal()");
            rewinds();
        } finally {
            writer.signal(Signal.CONT);
        }
    }

    @Test
    void a_read_only_key_does_not_break_the_rewind() throws IOException {
        var readOnly = PosixFilePermissions.fromString("r--------");
        for (TestServer server : List.of(old, leader)) {
            Path key = Files.writeString(server.data().resolve("server.key"), "key");
            Files.setPosixFilePermissions(key, readOnly);
        }
        rewinds();
        assertThat(Files.getPosixFilePermissions(old.data().resolve("server.key")))
                .isEqualTo(readOnly);
    }

    @Test
    void half_rewound_data_is_never_started() throws IOException {
        Path blocked = old.data().resolve("global/pg_filenode.map");
        Files.setPosixFilePermissions(blocked, PosixFilePermissions.fromString("r--------"));
        TaskResult result = old.run(new PostgresTask.Rewind(leader.upstream()));
        assertThat(((TaskResult.Failed) result).problem()).contains("pg_filenode.map");
        assertThat(old.problems()).anyMatch(alarm -> alarm.contains("pg_filenode.map"));

        old.restartAgent();
        old.stopped();
        assertThat(old.manager.facts().data().interrupted())
                .isEqualTo(DataFacts.Interrupted.REWIND);
        result =
                old.run(
                        new PostgresTask.StartStandby(
                                leader.upstream(), false, TestServer.PATIENCE));
        assertThat(((TaskResult.Failed) result).problem()).contains("interrupted rewind");

        old.succeed(new PostgresTask.Reinitialize(leader.upstream(), false));
        old.succeed(new PostgresTask.StartStandby(leader.upstream(), false, TestServer.PATIENCE));
        old.awaitStreaming();
    }

    @Test
    @Tag("full")
    void a_rewind_that_failed_before_it_changed_anything_may_run_again() {
        old.section.put("rewind", List.of("no-such-option"));
        old.restartAgent();
        assertThat(old.run(new PostgresTask.Rewind(leader.upstream())))
                .isInstanceOf(TaskResult.Failed.class);

        old.section.put("rewind", List.of("progress"));
        old.restartAgent();
        rewinds();
    }

    @Test
    @Tag("full")
    void a_rewind_is_flushed_even_if_the_options_say_otherwise() {
        Path arguments = folder.resolve("arguments");
        Path recording =
                Scripts.write(
                        folder,
                        "recording",
                        "echo \"$@\" >'%s'; exec '%s/pg_rewind' \"$@\""
                                .formatted(arguments, UnpackedServer.ofThisMachine()));
        old.section.put("bin_dir", UnpackedServer.ofThisMachine().toString());
        old.section.put("bin_name", Map.of("pg_rewind", recording.toString()));
        old.section.put("rewind", List.of("no-sync", "progress"));
        old.restartAgent();
        rewinds();
        assertThat(arguments).content().contains("--progress").doesNotContain("--no-sync");
    }
}
