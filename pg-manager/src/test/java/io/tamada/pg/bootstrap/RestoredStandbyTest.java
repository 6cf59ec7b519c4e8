package io.tamada.pg.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.timeline.HistoryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The first start of a standby that was restored from a backup, and reads the archive.
@Tag("integration")
class RestoredStandbyTest extends ServerFixture {
    private TestServer reading(String name, String restoreCommand) {
        return server(name, Map.of("recovery_conf", Map.of("restore_command", restoreCommand)));
    }

    private static void archive(TestServer server, Path archive) throws IOException {
        server.succeed(FAST);
        try (Stream<Path> files = Files.list(server.data().resolve("pg_wal"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!Files.exists(archive.resolve(file.getFileName()))) {
                    Files.copy(file, archive.resolve(file.getFileName()));
                }
            }
        }
    }

    private static void awaitRows(TestServer server, String rows) {
        TestServer.awaitTrue(
                "the rows " + rows,
                () ->
                        server.sql("SELECT string_agg(x::text, ',' ORDER BY x) FROM public.t")
                                .equals(rows));
    }

    /// As after two point-in-time recoveries, the archive has the rest of the first timeline and an
    /// abandoned second one. It has nothing of the leader's yet.
    @Test
    void a_restored_standby_follows_the_leaders_timeline_and_not_the_archives() throws Exception {
        Path archive = Files.createDirectory(folder.resolve("archive"));
        TestServer first = server("first");
        TestServer abandoned = server("abandoned");
        TestServer leader = server("leader");
        TestServer restored = reading("restored", "cp " + archive + "/%f %p");
        first.bootstrap();
        first.sql("CREATE TABLE public.t (x int)");
        restored.succeed(new PostgresTask.Clone(first.upstream(), false));
        abandoned.cloneAndStart(first);
        leader.cloneAndStart(first);
        first.sql("INSERT INTO public.t VALUES (1)");
        awaitRows(leader, "1");
        leader.succeed(
                new PostgresTask.Promote(
                        Leases.held(), TestServer.PATIENCE, List.of(Timeline.of(2))));
        first.sql("INSERT INTO public.t VALUES (2)");
        archive(first, archive);
        abandoned.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        archive(abandoned, archive);
        leader.sql("SELECT pg_create_physical_replication_slot('restored', true)");
        leader.sql("INSERT INTO public.t VALUES (3)");

        assertThat(restored.manager.divergenceFrom(leader.upstream(), restored.soon()))
                .isEqualTo(new Divergence.None());
        restored.succeed(
                new PostgresTask.StartStandby(leader.upstream(), false, TestServer.PATIENCE));

        awaitRows(restored, "1,3");
    }

    /// The leader was heading for the second timeline, and was promoted before that began, as in a
    /// second point-in-time recovery to an earlier point. Its history then has decreasing
    /// positions.
    @Test
    void a_restored_standby_leaves_a_timeline_at_the_earliest_later_switch_point()
            throws Exception {
        Path archive = Files.createDirectory(folder.resolve("archive"));
        TestServer first = server("first");
        TestServer abandoned = server("abandoned");
        TestServer leader = server("leader");
        TestServer ahead = server("ahead");
        TestServer restored = reading("restored", "cp " + archive + "/%f %p");
        first.bootstrap();
        first.sql("CREATE TABLE public.t (x int)");
        restored.succeed(new PostgresTask.Clone(first.upstream(), false));
        Stream.of(abandoned, leader, ahead).forEach(standby -> standby.cloneAndStart(first));
        first.sql("INSERT INTO public.t VALUES (1)");
        awaitRows(leader, "1");
        leader.succeed(FAST);
        first.sql("INSERT INTO public.t VALUES (2)");
        archive(first, archive);
        awaitRows(ahead, "1,2");
        abandoned.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        archive(abandoned, archive);
        String history = HistoryFiles.name(2);
        Files.copy(archive.resolve(history), leader.data().resolve("pg_wal").resolve(history));
        leader.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        leader.sql("SELECT pg_promote()");
        assertThat(Objects.requireNonNull(leader.primary().history()).switches())
                .extracting(TimelineHistory.Switch::at)
                .hasSize(2)
                .isSortedAccordingTo(Comparator.reverseOrder());
        leader.sql("SELECT pg_create_physical_replication_slot('restored', true)");
        leader.sql("INSERT INTO public.t VALUES (3)");

        assertThat(ahead.manager.divergenceFrom(leader.upstream(), ahead.soon()))
                .isInstanceOf(Divergence.Diverged.class);
        restored.succeed(
                new PostgresTask.StartStandby(leader.upstream(), false, TestServer.PATIENCE));

        awaitRows(restored, "1,3");
        // pg_rewind believes the first line of the history.
        leader.sql("CHECKPOINT");
        assertThat(ahead.run(new PostgresTask.Rewind(leader.upstream())))
                .isInstanceOfSatisfying(
                        TaskResult.Failed.class,
                        failed -> {
                            assertThat(failed.problem()).contains("would keep diverged data");
                            assertThat(failed.retry()).isFalse();
                        });
    }

    @Test
    void polling_the_archive_does_not_count_as_progress() throws Exception {
        TestServer first = server("first");
        TestServer restored = reading("restored", "head -c 1000000 /dev/zero >/dev/null; false");
        first.bootstrap();
        restored.succeed(new PostgresTask.Clone(first.upstream(), false));
        for (Path segment : new HistoryFiles(restored.site().data).segments().toList()) {
            Files.delete(segment);
        }
        first.succeed(FAST);

        assertThat(
                        restored.run(
                                new PostgresTask.StartStandby(
                                        first.upstream(), false, Duration.ofSeconds(1))))
                .isEqualTo(new TaskResult.StillStarting());

        // Longer than the interval between two attempts.
        restored.await(
                "a stall",
                _ ->
                        restored.manager.facts().health().progress()
                                        instanceof ServerHealth.Progress(_, Duration stalled)
                                && stalled.toSeconds() >= 6);
    }
}
