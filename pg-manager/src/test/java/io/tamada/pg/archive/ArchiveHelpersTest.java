package io.tamada.pg.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Timeline;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.os.OsProcess;
import io.tamada.testkit.internal.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The agent archives only what the server cannot, and leaves nothing behind. The archive works
/// once its directory exists.
@Tag("integration")
class ArchiveHelpersTest extends ServerFixture {

    private Path archive() {
        return folder.resolve("archive");
    }

    private TestServer archiving(String name) {
        String command = "cat %%p >%s/%%f".formatted(archive());
        return server(
                name,
                Map.of(
                        "basebackup",
                        List.of(),
                        "parameters",
                        parameters(Map.of("archive_mode", "on", "archive_command", command))));
    }

    private static String fill(TestServer primary) {
        primary.sql("SELECT txid_current()");
        return primary.sql("SELECT pg_walfile_name(pg_switch_wal())");
    }

    @Test
    void a_stopping_agent_delivers_its_backlog_or_says_that_it_could_not() throws Exception {
        TestServer one = archiving("one");
        TestServer two = archiving("two");
        one.bootstrap(two);
        String segment = fill(one);
        one.succeed(FAST);
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE, List.of()));
        two.sql("SELECT pg_create_physical_replication_slot('one', true)");
        one.succeed(new PostgresTask.StartStandby(two.upstream(), false, TestServer.PATIENCE));
        one.awaitStreaming(Timeline.of(2));
        one.succeed(FAST);
        two.succeed(FAST);
        one.manager.close();

        assertThat(one.manager.finishArchiving()).contains("not archived", "archive_command");
        Files.createDirectory(archive());
        assertThat(one.manager.finishArchiving()).isNull();

        assertThat(
                        PosixFilePermissions.toString(
                                Files.getPosixFilePermissions(archive().resolve(segment))))
                .as("the server's file mode")
                .isEqualTo("rw-------");
    }

    @Test
    void a_snapshot_of_another_member_has_no_backlog() throws Exception {
        TestServer one = archiving("one");
        TestServer copy = archiving("copy");
        one.bootstrap();
        fill(one);
        one.succeed(FAST);
        assertThat(
                        new ProcessBuilder(
                                        "cp", "-aT", one.data().toString(), copy.data().toString())
                                .start()
                                .waitFor())
                .isZero();

        for (TestServer server : List.of(one, copy)) {
            TestArchive.of(server, new ManualTime()).beforeStandbyStart();
        }

        assertThat(Archive.needsWal(one.site().data, one.site().settings.name)).isTrue();
        assertThat(Archive.needsWal(copy.site().data, copy.site().settings.name)).isFalse();
    }

    @Test
    void a_reinit_archives_what_it_cannot_copy() throws IOException {
        TestServer one = archiving("one");
        TestServer two = archiving("two");
        one.bootstrap(two);
        String segment = fill(one);
        one.manager.expectSystemId(one.primary().server().systemId());
        one.succeed(FAST);
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE, List.of()));
        Files.createFile(folder.resolve("one.unarchived"));
        Files.createDirectory(archive());

        one.succeed(new PostgresTask.Reinitialize(two.upstream(), false));

        assertThat(archive().resolve(segment)).exists();
    }

    @Test
    void an_archive_lookup_leaves_no_prefetch_running() throws Exception {
        TestServer one = server("one");
        Files.createDirectories(one.data());
        Path pid = folder.resolve("pid");

        assertThat(
                        Archive.tryRestore(
                                        one.site().data,
                                        "sleep 600 & echo $! >" + pid + "; : >%p",
                                        "segment",
                                        TestServer.PATIENCE)
                                .succeeded())
                .isTrue();

        OsProcess prefetch = OsProcess.of(Long.parseLong(Files.readString(pid).strip()));
        assertThat(prefetch == null || !prefetch.isAlive()).isTrue();
    }
}
