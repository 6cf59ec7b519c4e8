package io.tamada.pg.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.ArchiveNeed;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.BareServer;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.health.ServerChecks;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.testkit.internal.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Standbys read an archive that is slow or unresponsive, or has less or other WAL than they need.
@Tag("integration")
class StandbyArchiveTest extends ServerFixture {

    private Path archive;

    /// The number of seconds that each request takes.
    private Path delay;

    private String restore;
    private TestServer one;
    private TestServer two;

    @BeforeEach
    void start() throws IOException {
        archive = Files.createDirectory(folder.resolve("archive"));
        delay = Files.writeString(folder.resolve("delay"), "0");
        restore =
                "echo %%f >>%3$s; sleep $(cat %2$s); cp %1$s/%%f %%p || cp %1$s/%%f.unfinished %%p"
                        .formatted(archive, delay, folder.resolve("requests"));
        one = member("one");
        two = member("two");
        one.bootstrap(two);
        one.sql("CREATE TABLE public.t (i int)");
    }

    private TestServer member(String name) {
        return member(name, restore);
    }

    private TestServer member(String name, String restoreCommand) {
        return server(
                name,
                Map.of(
                        "recovery_conf",
                        Map.of("restore_command", restoreCommand),
                        "parameters",
                        parameters(
                                Map.of(
                                        "fsync",
                                        false,
                                        "archive_mode",
                                        "on",
                                        "archive_command",
                                        "cp %%p %1$s/.%%f && mv %1$s/.%%f %1$s/%%f"
                                                .formatted(archive)))));
    }

    private static void insert(TestServer primary) {
        primary.sql("INSERT INTO public.t SELECT generate_series(1, 100)");
    }

    private static void awaitRows(TestServer server, int rows) {
        server.await(
                rows + " rows on " + server.name,
                seen ->
                        seen.running() != null
                                && !server.sql("SELECT to_regclass('public.t')::text")
                                        .equals("null")
                                && server.sql("SELECT count(*) FROM public.t").equals("" + rows));
    }

    private static String segment(TestServer primary) {
        return primary.sql("SELECT pg_walfile_name(pg_current_wal_lsn())");
    }

    private String archiveSegment(TestServer primary) {
        String name = primary.sql("SELECT pg_walfile_name(pg_switch_wal())");
        TestServer.awaitTrue("archiving", () -> Files.exists(archive.resolve(name)));
        return name;
    }

    private static void lose(TestServer server) {
        assertThat(server.manager.fence(server.soon())).isTrue();
    }

    private static void startAlone(TestServer server) {
        server.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
    }

    private static void promote(TestServer server, ArchiveNeed need) {
        server.standby();
        server.manager.expectArchiveNeed(need);
        server.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        for (String slot : List.of("one", "three")) {
            server.sql("SELECT pg_create_physical_replication_slot('%s', true)".formatted(slot));
        }
        server.sql("CHECKPOINT");
    }

    private void silence() throws IOException {
        Files.writeString(delay, "3600");
    }

    private void awaitRequest(String name) throws IOException {
        Path requests = Files.writeString(folder.resolve("requests"), "");
        TestServer.awaitTrue("a request for " + name, () -> lines(requests).contains(name));
    }

    private static List<Finding> alarms(TestServer server, AlarmCode code) {
        return server.manager.currentProblems().stream()
                .filter(p -> p.code().equals(code))
                .toList();
    }

    /// The agent's checks of the standby, on a clock that advances by a minute at each look.
    private final class Access implements AutoCloseable {
        private final ManualTime time = new ManualTime();
        private final ServerParts site = two.site();
        private ServerSettings settings = site.settings;
        private final ServerChecks checks = TestArchive.checks(site, () -> settings, time);
        private volatile String lastArchived = "0000000100000007000000AB";

        Access() {
            checks.useLastArchivedWal(() -> Optional.of(lastArchived));
        }

        List<Finding> findings(LocalPostgres seen) {
            time.advance(Duration.ofMinutes(1));
            checks.update(seen, ClusterSettings.DEFAULT, null);
            return TestArchive.findings(checks);
        }

        String awaitMessage() {
            return findings(two.await("the finding", seen -> !findings(seen).isEmpty()))
                    .getFirst()
                    .message();
        }

        @Override
        public void close() {
            checks.close();
            site.sql.close();
        }
    }

    @Test
    void a_standby_reports_that_it_cannot_fetch_what_the_leader_has_archived() throws IOException {
        try (Access access = new Access()) {
            assertThat(access.awaitMessage()).contains("exit code 1 for " + access.lastArchived);

            // The segment arrives late, and by then the leader names one that has not arrived.
            Files.writeString(archive.resolve(access.lastArchived), "WAL");
            access.lastArchived = "0000000100000007000000AC";
            two.await("its end", seen -> access.findings(seen).isEmpty());
        }
    }

    @Test
    void a_restore_command_that_always_hangs_is_reported() {
        two.section.put("recovery_conf", Map.of("restore_command", "sleep 3600"));
        two.section.put("pg_ctl_timeout", 1);
        try (Access access = new Access()) {
            assertThat(access.awaitMessage()).contains("timed out for " + access.lastArchived);
        }
    }

    @Test
    void a_segment_that_the_cleanup_may_have_deleted_is_no_fault() {
        try (Access access = new Access()) {
            assertThat(access.awaitMessage()).contains(access.lastArchived);
            two.section.put(
                    "recovery_conf",
                    Map.of("restore_command", restore, "archive_cleanup_command", "true %r"));
            access.settings = two.site().settings;

            assertThat(access.findings(two.look())).isEmpty();
        }
    }

    @Test
    void an_unfinished_segment_erases_no_commit() throws IOException {
        String current = segment(one);
        byte[] wal = Files.readAllBytes(one.site().data.walDirectory().resolve(current));
        int written = (int) (one.primary().position().value() % wal.length);
        Files.write(
                archive.resolve(current + ".unfinished"),
                Arrays.copyOf(Arrays.copyOf(wal, written), wal.length));
        insert(one);
        awaitRows(two, 100);

        lose(one);
        awaitRequest(current);
        lose(two);
        startAlone(two);
        awaitRequest(current);
        promote(two, ArchiveNeed.NONE);

        assertThat(two.sql("SELECT count(*) FROM public.t")).isEqualTo("100");
    }

    @Test
    void a_standby_replays_its_own_wal_and_says_so_without_the_archive() throws IOException {
        for (int i = 0; i < 3; i++) {
            insert(one);
            archiveSegment(one);
        }
        insert(one);
        awaitRows(two, 400);
        Lsn end = two.standby().replayed();
        lose(two);
        lose(one);
        silence();

        startAlone(two);

        awaitReceived(two, end);
        promote(two, ArchiveNeed.NONE);
        assertThat(two.sql("SELECT count(*) FROM public.t")).isEqualTo("400");
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "LATEST_COMMITS"})
    void an_unresponsive_archive_blocks_neither_the_promotion_nor_the_other_standby(
            ArchiveNeed need) throws IOException {
        TestServer three = member("three");
        three.cloneAndStart(one);
        insert(one);
        awaitRows(two, 100);
        awaitRows(three, 100);
        silence();
        lose(one);

        promote(two, need);
        insert(two);
        three.follow(two.upstream());

        awaitRows(three, 200);
    }

    @Test
    void an_unresponsive_archive_does_not_keep_a_standby_from_its_restarted_primary()
            throws IOException {
        silence();

        one.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
        insert(one);

        awaitRows(two, 100);
    }

    @ParameterizedTest
    @EnumSource
    void a_promotion_takes_the_wal_that_only_the_archive_has(ArchiveNeed need) {
        two.succeed(FAST);
        for (int i = 0; i < 3; i++) {
            insert(one);
            archiveSegment(one);
        }
        lose(one);
        startAlone(two);

        promote(two, need);

        assertThat(two.sql("SELECT count(*) FROM public.t")).isEqualTo("300");
    }

    @Test
    @Tag("full")
    void an_archive_that_is_slower_than_the_first_limit_still_delivers() throws IOException {
        two.succeed(FAST);
        insert(one);
        archiveSegment(one);
        lose(one);
        Files.writeString(delay, "2.7");

        two.succeed(new PostgresTask.StartStandby(one.upstream(), false, TestServer.PATIENCE));

        awaitRows(two, 100);
    }

    @Test
    void a_timeline_number_seen_in_the_archive_is_skipped_while_the_archive_is_unresponsive()
            throws IOException {
        // The search begins with the first probe. That of another agent may still be running.
        Path searches = folder.resolve("searches");
        TestServer four = member("four", "echo %f >>" + searches + "; " + restore);
        one.sql("SELECT pg_create_physical_replication_slot('four', true)");
        four.succeed(new PostgresTask.Clone(one.upstream(), false));
        four.succeed(new PostgresTask.StartStandby(one.upstream(), false, TestServer.PATIENCE));
        TestServer.awaitTrue(
                "the stream",
                () -> four.sql("SELECT count(*) FROM pg_stat_wal_receiver").equals("1"));
        Files.writeString(archive.resolve("00000002.history"), "1\t0/1000000\ttrial\n");
        four.await("the search", _ -> lines(searches).contains("00000003.history"));
        silence();
        lose(one);

        promote(four, ArchiveNeed.NONE);

        assertThat(four.primary().server().timeline()).isEqualTo(Timeline.of(3));
    }

    @Test
    void a_standby_behind_a_slow_archive_says_that_it_has_replayed_its_own_wal()
            throws IOException {
        insert(one);
        awaitRows(two, 100);
        Lsn end = two.standby().replayed();
        lose(two);
        lose(one);
        Files.writeString(delay, "1.1");

        startAlone(two);

        awaitReceived(two, end);
    }

    private static void awaitReceived(TestServer server, Lsn end) {
        server.await(
                "the end of its WAL",
                seen -> seen instanceof LocalPostgres.Standby s && !s.received().isBefore(end));
    }

    @Test
    void while_paused_a_manual_promotion_gets_all_wal_from_a_slow_archive() throws IOException {
        two.configure(Map.of("pause", true));
        two.succeed(FAST);
        insert(one);
        archiveSegment(one);
        lose(one);
        Files.writeString(delay, "2.5");
        BareServer byHand = new BareServer(two);

        byHand.start();
        byHand.promote();

        two.await("the promotion", LocalPostgres.Primary.class::isInstance);
        assertThat(two.sql("SELECT count(*) FROM public.t")).isEqualTo("100");
    }

    @Test
    void while_paused_an_unresponsive_archive_does_not_keep_a_standby_from_its_live_primary()
            throws IOException {
        two.configure(Map.of("pause", true));
        silence();

        one.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_replication");
        insert(one);

        awaitRows(two, 100);
    }

    @Test
    void a_running_standby_gets_the_script_of_its_new_agent() throws IOException {
        Path script = two.data().resolve("tamada.restore");
        List<String> current = lines(script);
        Files.writeString(script, "exit 1\n");

        two.restartAgent();

        two.await("the script", _ -> lines(script).equals(current));
    }

    @Test
    void an_abandoned_segment_is_archived_only_after_its_replacement() throws IOException {
        awaitRows(two, 0);
        two.follow(Upstream.none());
        two.await("the end of the stream", _ -> !two.standby().isStreaming());
        insert(one);
        String abandoned = segment(one);
        lose(one);
        promote(two, ArchiveNeed.NONE);
        one.succeed(new PostgresTask.CrashRecovery());
        one.succeed(new PostgresTask.Rewind(two.upstream()));
        one.succeed(new PostgresTask.StartStandby(two.upstream(), false, TestServer.PATIENCE));
        one.awaitStreaming(Timeline.of(2));

        Path requests = Files.writeString(folder.resolve("requests"), "");
        one.await("a round", _ -> lines(requests).contains(segment(two)));
        assertThat(archive.resolve(abandoned)).doesNotExist();

        archiveSegment(two);
        one.await("the delivery", _ -> Files.exists(archive.resolve(abandoned)));
    }

    /// Clones the leader of a standby cluster, and returns the start with which it reads only the
    /// archive.
    private PostgresTask siteStart(TestServer site) {
        Map<String, ?> dynamic = Map.of("standby_cluster", Map.of("restore_command", restore));
        site.succeed(new PostgresTask.Clone(one.upstream(), false));
        site.configure(dynamic);
        var remote = ClusterSettings.of(ConfigDocument.of(dynamic)).standbyCluster();
        return new PostgresTask.StartStandby(
                new Upstream.Remote(Objects.requireNonNull(remote)), true, TestServer.PATIENCE);
    }

    /// The former primary archives a segment with 100 rows after the fork point.
    private void abandonRows() {
        insert(one);
        awaitRows(two, 100);
        two.succeed(FAST);
        insert(one);
        String abandoned = archiveSegment(one);
        lose(one);
        assertThat(archive.resolve(abandoned).toFile().renameTo(folder.resolve("late").toFile()))
                .isTrue();
        startAlone(two);
        promote(two, ArchiveNeed.NONE);
        TestServer.awaitTrue(
                "the history", () -> Files.exists(archive.resolve("00000002.history")));
        assertThat(folder.resolve("late").toFile().renameTo(archive.resolve(abandoned).toFile()))
                .isTrue();
    }

    @Test
    void a_standby_cluster_that_reads_the_archive_stops_at_the_fork() throws IOException {
        TestServer site = member("site");
        PostgresTask start = siteStart(site);
        abandonRows();

        site.succeed(start);
        awaitRows(site, 100);
        awaitRequest(segment(two));
        two.sql("INSERT INTO public.t VALUES (0)");
        archiveSegment(two);

        awaitRows(site, 101);
    }

    @Test
    @Tag("full")
    void a_standby_cluster_that_starts_with_a_slow_archive_finds_the_new_timeline()
            throws IOException {
        TestServer site = member("site");
        PostgresTask start = siteStart(site);
        site.succeed(start);
        site.succeed(FAST);
        abandonRows();
        two.sql("INSERT INTO public.t VALUES (0)");
        archiveSegment(two);
        Files.writeString(delay, "3.2");

        site.succeed(start);

        awaitRows(site, 101);
    }

    @Test
    void a_promotion_first_follows_the_archive_to_a_lost_primarys_timeline() throws IOException {
        TestServer three = member("three");
        three.cloneAndStart(one);
        three.succeed(FAST);
        for (int i = 0; i < 3; i++) {
            one.sql("CHECKPOINT");
            archiveSegment(one);
        }
        abandonRows();
        two.sql("INSERT INTO public.t VALUES (0)");
        archiveSegment(two);
        lose(two);
        Files.writeString(delay, "0.5");
        startAlone(three);
        three.standby();

        three.succeed(
                new PostgresTask.Promote(
                        Leases.held(), TestServer.PATIENCE, List.of(Timeline.of(2))));

        assertThat(three.sql("SELECT count(*) FROM public.t")).isEqualTo("101");
    }

    @Test
    void a_standby_cluster_with_archive_mode_always_does_not_archive_a_segment_cut_at_the_fork()
            throws IOException {
        TestServer site = member("site");
        String verify = "cmp %%p %s/%%f".formatted(archive);
        site.section.put(
                "parameters",
                parameters(Map.of("archive_mode", "always", "archive_command", verify)));
        site.restartAgent();
        PostgresTask start = siteStart(site);
        abandonRows();
        site.succeed(start);
        awaitRows(site, 100);

        two.sql("INSERT INTO public.t VALUES (0)");
        String last = archiveSegment(two);

        site.await(
                "the archiver",
                _ -> site.sql("SELECT last_archived_wal FROM pg_stat_archiver").equals(last));
        assertThat(site.sql("SELECT failed_count FROM pg_stat_archiver")).isEqualTo("0");
    }

    @Test
    @Tag("full")
    void a_standby_cluster_that_has_passed_the_fork_raises_an_alarm() throws IOException {
        TestServer site = member("site");
        PostgresTask start = siteStart(site);
        abandonRows();
        Path history = Files.move(archive.resolve("00000002.history"), folder.resolve("history"));
        site.succeed(start);
        awaitRows(site, 200);

        Files.move(history, archive.resolve("00000002.history"));

        awaitStarved(site, "that timeline 2 does not continue");

        site.succeed(FAST);
        site.succeed(start);
        awaitRows(site, 200);
    }

    @Test
    @Tag("full")
    void a_standby_cluster_raises_an_alarm_until_a_gap_in_the_archive_is_filled()
            throws IOException {
        TestServer site = member("site");
        PostgresTask start = siteStart(site);
        insert(one);
        String missing = archiveSegment(one);
        insert(one);
        archiveSegment(one);
        Path aside = Files.move(archive.resolve(missing), folder.resolve("aside"));
        site.succeed(start);

        awaitStarved(site, "the archive lacks " + missing);

        Files.move(aside, archive.resolve(missing));
        awaitRows(site, 200);
        site.await("its end", _ -> alarms(site, AlarmCode.STANDBY_WITHOUT_WAL).isEmpty());
    }

    private static void awaitStarved(TestServer site, String cause) {
        site.await("the alarm", _ -> !alarms(site, AlarmCode.STANDBY_WITHOUT_WAL).isEmpty());
        assertThat(alarms(site, AlarmCode.STANDBY_WITHOUT_WAL).getFirst().text()).contains(cause);
    }

    @Test
    void a_standby_from_another_agent_gets_the_restore_script_or_an_alarm() throws Exception {
        boolean reloads = two.standby().server().version() >= 140_000;
        two.succeed(FAST);
        for (String name : List.of("postgresql.conf", "recovery.conf")) {
            Path file = two.data().resolve(name);
            if (Files.exists(file)) {
                Files.writeString(
                        file,
                        Files.readString(file)
                                .replaceAll(
                                        "(?m)^restore_command = .*", "restore_command = 'false'"));
            }
        }
        assertThat(
                        new ProcessBuilder(
                                        two.site().binaries.path("pg_ctl"),
                                        "start",
                                        "-w",
                                        "-D",
                                        two.data().toString(),
                                        "-l",
                                        folder.resolve("log").toString())
                                .start()
                                .waitFor())
                .isZero();
        two.restartAgent();
        two.await("a standby", LocalPostgres.Standby.class::isInstance);
        two.follow(one.upstream());
        two.configure(Map.of());

        two.standby();
        assertThat(alarms(two, AlarmCode.ARCHIVE_UNGUARDED).isEmpty()).isEqualTo(reloads);
        if (!reloads) {
            assertThat(two.standby().server().pendingRestart().isPending()).isTrue();
            two.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
            two.standby();
            assertThat(alarms(two, AlarmCode.ARCHIVE_UNGUARDED)).isEmpty();
        }
        assertThat(two.standby().server().pendingRestart().isPending()).isFalse();
    }
}
