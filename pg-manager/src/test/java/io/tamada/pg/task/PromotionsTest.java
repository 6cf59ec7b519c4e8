package io.tamada.pg.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Promotion identities, skipped timeline numbers and foreign history files, on real servers.
@Tag("integration")
class PromotionsTest extends ServerFixture {

    private static final Timeline THIRD = Timeline.of(3);

    private static Lineage lineage(TestServer server) {
        server.look();
        return server.manager.facts().data().lineage();
    }

    private static void promote(TestServer server, Timeline... skipped) {
        server.succeed(
                new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE, List.of(skipped)));
        server.sql("CHECKPOINT");
    }

    private static void awaitTable(TestServer server, String name) {
        TestServer.awaitTrue(
                "table " + name,
                () ->
                        server.sql("SELECT to_regclass('public." + name + "') IS NOT NULL")
                                .equals("t"));
    }

    private Path archive() throws IOException {
        return Files.createDirectories(folder.resolve("archive"));
    }

    /// The command never overwrites a file. Each file has its own temporary name, because the agent
    /// delivers a placeholder while the server's archiver runs.
    private Map<String, Object> archiving() throws IOException {
        return Map.of(
                "parameters",
                parameters(
                        Map.of(
                                "fsync",
                                false,
                                "archive_mode",
                                "on",
                                "archive_command",
                                "test ! -f A/%f && cp %p A/%f.tmp && mv A/%f.tmp A/%f"
                                        .replace("A/", archive() + "/"))),
                "recovery_conf",
                Map.of("restore_command", "cp " + archive() + "/%f %p"));
    }

    @Test
    void two_promotions_at_one_position_differ_and_keep_their_identity() {
        TestServer one = server("one");
        TestServer two = server("two");
        TestServer three = server("three");
        one.bootstrap(two, three);
        one.succeed(FAST);
        promote(two);
        promote(three);
        Lineage second = lineage(two);

        assertThat(three.primary().history()).isEqualTo(two.primary().history());
        assertThat(second.conflictsWith(lineage(three))).isTrue();

        createSlot(two, "one");
        createSlot(two, "three");
        one.succeed(new PostgresTask.StartStandby(two.upstream(), false, TestServer.PATIENCE));
        one.await(
                "the identity of its primary",
                _ -> one.manager.facts().data().lineage().equals(second));

        // A clone has no WAL from the promotion.
        Path saved = two.data().resolve("tamada.history");
        two.await(
                "the saved lineage",
                _ -> two.manager.facts().storageFault() == null && Files.exists(saved));
        switchWal(two);
        three.succeed(new PostgresTask.Reinitialize(two.upstream(), false));
        three.succeed(new PostgresTask.StartStandby(two.upstream(), false, TestServer.PATIENCE));
        three.awaitStreaming();
        three.succeed(FAST);
        three.restartAgent();
        three.stopped();
        assertThat(lineage(three)).isEqualTo(second);
    }

    @Test
    void after_a_skipped_timeline_standbys_follow_and_its_former_primary_rewinds() {
        TestServer one = server("one");
        TestServer lost = server("lost");
        TestServer next = server("next");
        one.bootstrap(lost, next);
        one.succeed(FAST);
        promote(lost);
        lost.sql("CREATE TABLE public.abandoned ()");
        lost.succeed(FAST);

        promote(next, Timeline.of(2));
        next.sql("CREATE TABLE public.kept ()");
        assertThat(next.primary().server().timeline()).isEqualTo(THIRD);

        lost.succeed(new PostgresTask.Rewind(next.upstream()));
        for (TestServer standby : List.of(one, lost)) {
            createSlot(next, standby.name.value());
            standby.succeed(
                    new PostgresTask.StartStandby(next.upstream(), false, TestServer.PATIENCE));
            standby.awaitStreaming(THIRD);
            awaitTable(standby, "kept");
            assertThat(standby.sql("SELECT to_regclass('public.abandoned') IS NULL"))
                    .isEqualTo("t");
        }
    }

    @Test
    void a_recovery_from_the_archive_finds_the_timeline_after_a_skipped_number()
            throws IOException {
        TestServer one = server("one", archiving());
        TestServer next = server("next", archiving());
        TestServer reader = server("reader", archiving());
        one.bootstrap(next, reader);
        reader.follow(Upstream.none());
        one.succeed(FAST);

        promote(next, Timeline.of(2));
        next.sql("CREATE TABLE public.kept ()");
        switchWal(next);
        // The probes of the new primary deliver the placeholder.
        next.await(
                "the table",
                _ -> reader.sql("SELECT to_regclass('public.kept') IS NULL").equals("f"));
    }

    @Test
    void a_standby_ignores_a_foreign_history_file_and_still_follows_a_failover()
            throws IOException {
        TestServer one = server("one", archiving());
        TestServer next = server("next", archiving());
        TestServer standby = server("standby", archiving());
        one.bootstrap(next, standby);
        Files.writeString(
                archive().resolve("00000002.history"),
                "1\t0/1000100\tno recovery target specified\n");

        for (TestServer server : List.of(next, standby)) {
            server.manager.expectTimelines(Set.of(Timeline.FIRST));
            server.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
            server.awaitStreaming();
            server.configure(Map.of());
            assertThat(server.standby().server().pendingRestart().isPending()).isFalse();
        }

        one.succeed(FAST);
        promote(next);
        assertThat(next.primary().server().timeline()).isEqualTo(THIRD);
        next.configure(Map.of());
        assertThat(next.primary().server().pendingRestart().isPending()).isFalse();
        next.sql("CREATE TABLE public.kept ()");
        createSlot(next, "standby");

        standby.manager.expectTimelines(Set.of(Timeline.FIRST, THIRD));
        standby.await(
                "a request to be restarted",
                s -> s instanceof LocalPostgres.Standby up && up.upstream() == null);
        standby.follow(next.upstream());
        standby.awaitStreaming(THIRD);
        awaitTable(standby, "kept");
    }

    /// Promotes a server, and gives the standbys its history file as their WAL receivers would.
    private static void promoteAndLose(TestServer lost, TestServer... standbys) throws IOException {
        promote(lost);
        lost.succeed(FAST);
        for (TestServer standby : standbys) {
            Path file =
                    Path.of(
                            Files.exists(lost.data().resolve("pg_wal")) ? "pg_wal" : "pg_xlog",
                            "00000002.history");
            Files.copy(lost.data().resolve(file), standby.data().resolve(file));
            // After a start it aims at that timeline for certain.
            standby.succeed(new PostgresTask.Restart(Upstream.none(), TestServer.PATIENCE));
        }
    }

    @Test
    void a_standby_targeting_an_abandoned_timeline_is_restarted_to_follow_the_next()
            throws IOException {
        TestServer one = server("one");
        TestServer lost = server("lost");
        TestServer standby = server("standby");
        one.bootstrap(lost, standby);
        one.succeed(FAST);
        promoteAndLose(lost, standby);
        one.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        promote(one, Timeline.of(2));
        one.sql("CREATE TABLE public.kept ()");

        standby.manager.expectTimelines(Set.of(Timeline.FIRST, THIRD));
        standby.follow(one.upstream());
        standby.await(
                "a request to be restarted",
                s -> s instanceof LocalPostgres.Standby up && up.upstream() == null);
        assertThat(standby.standby().server().timeline()).isEqualTo(Timeline.FIRST);
        standby.follow(one.upstream());
        awaitTable(standby, "kept");
    }

    @Test
    void a_promotion_before_the_fork_of_an_abandoned_timeline_does_not_descend_from_it()
            throws IOException {
        TestServer one = server("one");
        TestServer lost = server("lost");
        TestServer next = server("next");
        one.bootstrap(lost, next);
        next.follow(Upstream.none());
        next.await(
                "the end of its stream",
                s -> s instanceof LocalPostgres.Standby up && !up.isStreaming());
        one.sql("CREATE TABLE public.abandoned ()");
        one.succeed(FAST);
        promoteAndLose(lost, next);

        promote(next, Timeline.of(2));
        next.sql("CREATE TABLE public.kept ()");

        assertThat(next.primary().server().timeline()).isEqualTo(THIRD);
        assertThat(lineage(next).promotions())
                .extracting(Lineage.Promotion::timeline)
                .containsExactly(Timeline.FIRST, THIRD);
        one.succeed(new PostgresTask.Rewind(next.upstream()));
        createSlot(next, "one");
        one.succeed(new PostgresTask.StartStandby(next.upstream(), false, TestServer.PATIENCE));
        awaitTable(one, "kept");
        assertThat(one.sql("SELECT to_regclass('public.abandoned') IS NULL")).isEqualTo("t");
    }

    @Test
    void a_standby_reports_a_timeline_that_it_received_between_two_probes() {
        TestServer one = server("one");
        TestServer next = server("next");
        TestServer standby = server("standby");
        one.bootstrap(next, standby);
        one.succeed(FAST);
        promote(next);
        createSlot(next, "standby");
        next.sql("CREATE TABLE public.kept ()");
        assertThat(standby.standby().server().timeline()).isEqualTo(Timeline.FIRST);

        standby.follow(next.upstream());
        awaitTable(standby, "kept");
        next.succeed(FAST);
        TestServer.awaitTrue(
                "the end of its stream",
                () -> standby.sql("SELECT count(*) FROM pg_stat_wal_receiver").equals("0"));

        assertThat(standby.standby().server().timeline()).isEqualTo(Timeline.of(2));
    }

    private static void switchWal(TestServer primary) {
        primary.sql(
                primary.primary().server().version() < 100_000
                        ? "SELECT pg_switch_xlog()"
                        : "SELECT pg_switch_wal()");
    }

    private static void createSlot(TestServer primary, String name) {
        primary.sql("SELECT pg_create_physical_replication_slot('" + name + "', true)");
    }
}
