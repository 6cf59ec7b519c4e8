package io.tamada.pg.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.Detachment;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.data.Intent;
import io.tamada.pg.guard.Leases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/// Data of a real server that is not the agent's to delete, move or start.
@Tag("integration")
class KeptDataTest extends ServerFixture {

    @Test
    void a_directory_that_pg_upgrade_has_left_is_neither_cloned_over_nor_moved_aside()
            throws IOException {
        TestServer primary = server("one");
        TestServer old = server("two");
        primary.bootstrap(old);
        old.succeed(FAST);
        Path renamed =
                Files.move(
                        old.data().resolve("global/pg_control"),
                        old.data().resolve("global/pg_control.old"));
        old.restartAgent();

        assertThat(((LocalPostgres.NoData) old.look()).problem()).contains("pg_upgrade --link");
        assertThat(old.run(new PostgresTask.Clone(primary.upstream(), false)))
                .isInstanceOf(TaskResult.Failed.class);
        assertThat(old.run(new PostgresTask.Initialize())).isInstanceOf(TaskResult.Failed.class);
        old.succeed(new PostgresTask.DiscardBootstrap());
        assertThat(renamed).exists();

        old.succeed(new PostgresTask.Reinitialize(primary.upstream(), false));
        assertThat(renamed).doesNotExist();
    }

    @Test
    void a_reinit_keeps_wal_and_tablespaces_on_their_volumes() throws IOException {
        TestServer primary = server("one");
        TestServer standby = server("two");
        Path space = Files.createDirectory(folder.resolve("space"));
        Path moved = folder.resolve("moved space");
        primary.bootstrap();
        primary.sql("CREATE TABLESPACE s LOCATION '" + space + "'");
        primary.sql("CREATE TABLE public.t TABLESPACE s AS SELECT 7 AS x");
        standby.section.put(
                "basebackup", List.of("no-sync", "tablespace-mapping=" + space + "=" + moved));
        standby.restartAgent();
        standby.succeed(new PostgresTask.Clone(primary.upstream(), false));
        Path link = standby.data().resolve("pg_wal");
        Files.createSymbolicLink(link, Files.move(link, folder.resolve("wal")));
        standby.section.put("basebackup", List.of("no-sync"));
        standby.restartAgent();

        standby.succeed(new PostgresTask.Reinitialize(primary.upstream(), false));
        standby.succeed(
                new PostgresTask.StartStandby(primary.upstream(), false, TestServer.PATIENCE));

        assertThat(Files.readSymbolicLink(link)).isEqualTo(folder.resolve("wal"));
        assertThat(
                        standby.sql(
                                "SELECT pg_tablespace_location(oid) FROM pg_tablespace WHERE spcname = 's'"))
                .isEqualTo(moved.toString());
        assertThat(standby.sql("SELECT x FROM public.t")).isEqualTo("7");
    }

    @Test
    void a_reinit_moves_aside_what_remains_of_lost_data() throws Exception {
        Path wal = folder.resolve("wal");
        TestServer primary = server("one");
        TestServer standby =
                server("two", Map.of("basebackup", List.of("no-sync", "waldir=" + wal)));
        primary.bootstrap();
        standby.succeed(new PostgresTask.Clone(primary.upstream(), false));
        Detachment.run(standby.data(), "rm -r global/pg_control pg_wal; touch backup.manifest");
        assertThat(standby.run(new PostgresTask.Clone(primary.upstream(), false)))
                .isInstanceOf(TaskResult.Failed.class);

        TaskResult result = standby.run(new PostgresTask.Reinitialize(primary.upstream(), false));

        assertThat(result).isInstanceOf(TaskResult.Succeeded.class).asString().contains("wal.kept");
        assertThat(folder.resolve("wal.kept/archive_status")).exists();
        assertThat(folder.resolve("two.kept/backup.manifest")).exists();
        assertThat(standby.data().resolve("pg_wal").toRealPath()).isEqualTo(wal.toRealPath());
    }

    @Test
    void a_reinit_of_intact_data_moves_aside_what_occupies_the_wal_directory() throws IOException {
        TestServer primary = server("one");
        TestServer standby = server("two");
        primary.bootstrap(standby);
        long running = standby.postmasterPid();
        Path wal = Files.createDirectory(folder.resolve("wal"));
        Files.writeString(wal.resolve("000000010000000000000007"), "of an earlier server");

        standby.section.put("basebackup", List.of("no-sync", "waldir=" + folder));
        standby.restartAgent();
        assertThat(standby.run(new PostgresTask.Reinitialize(primary.upstream(), false)))
                .asString()
                .contains("contains the data directory");
        assertThat(standby.postmasterPid()).isEqualTo(running);

        standby.section.put("basebackup", List.of("no-sync", "waldir=" + wal));
        standby.restartAgent();
        TaskResult result = standby.run(new PostgresTask.Reinitialize(primary.upstream(), false));

        assertThat(result).isInstanceOf(TaskResult.Succeeded.class).asString().contains("wal.kept");
        assertThat(folder.resolve("wal.kept/000000010000000000000007"))
                .hasContent("of an earlier server");
        standby.succeed(
                new PostgresTask.StartStandby(primary.upstream(), false, TestServer.PATIENCE));
        standby.awaitStreaming();
    }

    @Test
    @Tag("full")
    void files_that_cannot_be_kept_beside_the_wal_volume_are_kept_beside_the_data(
            @TempDir(factory = OtherFileSystem.class) Path mounts) throws IOException {
        Path wal = mounts.resolve("wal");
        Files.writeString(
                Files.createDirectories(wal.resolve("archive_status")).resolve("old.ready"), "old");
        TestServer primary = server("one");
        TestServer standby =
                server("two", Map.of("basebackup", List.of("no-sync", "waldir=" + wal)));
        primary.bootstrap();
        Files.setAttribute(mounts, "unix:mode", 0500);

        standby.succeed(new PostgresTask.Reinitialize(primary.upstream(), false));

        assertThat(folder.resolve("two.wal.kept/archive_status/old.ready")).hasContent("old");
    }

    static final class OtherFileSystem implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test)
                throws IOException {
            Path memory = Path.of("/dev/shm");
            assumeTrue(Files.isWritable(memory), "/dev/shm is not writable");
            return Files.createTempDirectory(memory, "wal");
        }
    }

    @Test
    void a_reinit_does_not_move_the_tablespace_of_a_running_server() throws IOException {
        TestServer primary = server("one");
        Path space = Files.createDirectory(folder.resolve("space"));
        primary.bootstrap();
        primary.sql("CREATE TABLESPACE s LOCATION '" + space + "'");

        TaskResult result =
                server("two").run(new PostgresTask.Reinitialize(primary.upstream(), false));

        assertThat(((TaskResult.Failed) result).problem()).contains("in use by the server");
        assertThat(space).isNotEmptyDirectory();
    }

    @Test
    void a_backup_restored_over_an_interrupted_clone_is_not_bootstrapped_over() throws Exception {
        TestServer primary = server("one");
        TestServer restored = server("two");
        primary.bootstrap();
        restored.succeed(new PostgresTask.Clone(primary.upstream(), false));
        restored.site().store.plan(Intent.Kind.CLONE).startInPlace();

        assertThat(restored.run(new PostgresTask.Initialize()))
                .isInstanceOf(TaskResult.Failed.class);
        restored.succeed(new PostgresTask.DiscardBootstrap());

        assertThat(restored.data().resolve("backup_label")).exists();
    }

    @Test
    void a_point_in_time_recovery_prepared_by_hand_is_not_started_as_a_standby()
            throws IOException {
        TestServer server = server("one");
        server.bootstrap();
        server.succeed(FAST);
        Path auto = server.data().resolve("postgresql.auto.conf");
        Files.writeString(auto, "recovery_target_name = 'before'\n", StandardOpenOption.APPEND);
        Files.createFile(server.data().resolve("recovery.signal"));

        TaskResult result =
                server.run(
                        new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));

        assertThat(((TaskResult.Failed) result).problem())
                .contains("point-in-time", "recovery_target_name");
        assertThat(auto).content().contains("'before'");
    }

    /// The restored standby also has WAL after the target, as it came from the archive.
    @Test
    void a_point_in_time_recovery_follows_the_member_that_completed_it() throws Exception {
        TestServer old = server("one");
        TestServer promoted = server("two");
        TestServer restored = server("three");
        old.bootstrap(promoted, restored);
        restored.sql("SELECT pg_wal_replay_pause()");
        old.sql("CREATE TABLE public.t AS SELECT 1 AS x");
        awaitReceived(promoted, old);
        promoted.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        // Its agent starts it as a standby, and promotes it once more.
        promoted.sql("SELECT pg_create_physical_replication_slot('three', true)");
        promoted.sql("SELECT pg_switch_wal()");
        promoted.succeed(FAST);
        var start = new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE);
        promoted.succeed(start);
        promoted.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        old.sql("INSERT INTO public.t VALUES (2)");
        awaitReceived(restored, old);
        restored.succeed(FAST);
        Path data = restored.data();
        Files.writeString(
                data.resolve("postgresql.auto.conf"),
                "recovery_target_name = 'before'\n",
                StandardOpenOption.APPEND);
        Files.move(data.resolve("standby.signal"), data.resolve("recovery.signal"));

        var _ = restored.manager.divergenceFrom(old.upstream(), restored.soon());
        assertThat(((TaskResult.Failed) restored.run(start)).problem()).contains("point-in-time");

        var _ = restored.manager.divergenceFrom(promoted.upstream(), restored.soon());
        restored.succeed(start);
        promoted.sql("INSERT INTO public.t VALUES (3)");
        restored.follow(promoted.upstream());

        restored.awaitStreaming(Timeline.of(3));
        TestServer.awaitTrue(
                "the rows of the new timeline",
                () -> restored.sql("SELECT array_agg(x ORDER BY x) FROM public.t").equals("{1,3}"));
    }

    private static void awaitReceived(TestServer standby, TestServer primary) {
        String end = primary.sql("SELECT pg_current_wal_flush_lsn()");
        TestServer.awaitTrue(
                "the WAL has arrived",
                () -> standby.sql("SELECT pg_last_wal_receive_lsn() >= '" + end + "'").equals("t"));
    }

    /// Kubernetes does that to a volume with `fsGroup`.
    @Test
    void a_directory_that_became_group_writable_starts() throws IOException {
        TestServer server = server("one");
        server.bootstrap();
        server.succeed(FAST);
        Files.setAttribute(server.data(), "unix:mode", 02770);

        server.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
    }
}
