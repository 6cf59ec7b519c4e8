package io.tamada.pg.rewind;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A standby followed a promotion to timeline 2, and is rewound to a source that never left
/// timeline 1. PostgreSQL refuses to start it with timeline 2 as its target.
@Tag("integration")
class RewindToEarlierTimelineTest extends ServerFixture {

    private static final String HISTORY = "00000002.history";

    private Path archive;
    private TestServer source;
    private TestServer promoted;
    private TestServer standby;

    @BeforeEach
    void rewind() throws IOException {
        archive = Files.createDirectory(folder.resolve("archive"));
        source = server("source");
        promoted = server("promoted");
        standby =
                server(
                        "standby",
                        Map.of(
                                "recovery_conf",
                                Map.of("restore_command", "cp " + archive + "/%f %p")));
        source.bootstrap(promoted, standby);
        promoted.sql("SELECT pg_create_physical_replication_slot('standby', true)");
        standby.follow(promoted.upstream());
        promoted.apply(new PostgresOrder.Follow(Upstream.none(), false));
        promoted.await("detached", s -> s instanceof LocalPostgres.Standby b && !b.isStreaming());
        promoted.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        promoted.sql("CREATE TABLE public.abandoned (x int)");
        standby.awaitStreaming(Timeline.of(2));
        awaitTable("abandoned");
        source.sql("CREATE TABLE public.kept (x int)");
        standby.succeed(new PostgresTask.Rewind(source.upstream()));
    }

    private void awaitTable(String name) {
        String exists = "SELECT to_regclass('public." + name + "') IS NOT NULL";
        TestServer.awaitTrue("table " + name, () -> standby.sql(exists).equals("t"));
    }

    private void assertFollowsSource() {
        standby.succeed(
                new PostgresTask.StartStandby(source.upstream(), false, TestServer.PATIENCE));
        source.sql("CREATE TABLE public.later (x int)");
        awaitTable("later");
        assertThat(standby.sql("SELECT to_regclass('public.abandoned') IS NULL")).isEqualTo("t");
    }

    @Test
    void an_upstream_on_the_abandoned_timeline_does_not_keep_it_from_starting() {
        // It may need WAL from the source before it accepts connections.
        var start =
                new PostgresTask.StartStandby(promoted.upstream(), false, Duration.ofSeconds(2));
        assertThat(standby.run(start)).isNotInstanceOf(TaskResult.Failed.class);
        standby.succeed(FAST);

        assertFollowsSource();
    }

    @Test
    void an_archive_with_the_abandoned_timeline_does_not_keep_it_from_starting()
            throws IOException {
        Files.copy(promoted.data().resolve("pg_wal").resolve(HISTORY), archive.resolve(HISTORY));

        assertFollowsSource();
    }

    @Test
    void files_of_the_abandoned_timeline_in_its_wal_directory_do_not_keep_it_from_starting()
            throws IOException {
        try (var files = Files.newDirectoryStream(promoted.data().resolve("pg_wal"), "00000002*")) {
            for (Path file : files) {
                Path copy = standby.data().resolve("pg_wal").resolve(file.getFileName());
                Files.write(copy, Files.readAllBytes(file));
            }
        }

        assertFollowsSource();
    }
}
