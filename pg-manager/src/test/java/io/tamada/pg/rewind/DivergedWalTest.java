package io.tamada.pg.rewind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.ha.model.ClusterStatus;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lineage;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.PostgresState;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskProgress;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.time.SystemTime;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalRecords;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.os.Background;
import io.tamada.pg.os.FileTrees;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.server.ServerAlarms;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `one` was the primary, and `two` was promoted without its last commits.
@Tag("integration")
@Isolated("changes user.home")
class DivergedWalTest {

    private static final String ROW = "the only copy of this row";
    private static final PostgresTask STOP =
            new PostgresTask.Stop(
                    PostgresTask.Stop.Mode.FAST, false, null, PostgresTask.Stop.Reason.SHUTDOWN);
    private static final ClusterStatus LOSSLESS =
            ClusterStatus.UNKNOWN.withLosslessEnds(Map.of(Timeline.FIRST, Lsn.of(1)));

    @TempDir Path folder;
    private final String home = System.getProperty("user.home");
    private TestServer one;
    private TestServer two;

    @BeforeEach
    void start() throws IOException {
        one = new TestServer("one", folder);
        two = new TestServer("two", folder);
        System.setProperty("user.home", Files.createDirectory(folder.resolve("home")).toString());
        one.bootstrap(two);
        two.apply(new PostgresOrder.Follow(Upstream.none(), false));
        two.await("detached", s -> s instanceof LocalPostgres.Standby b && !b.isStreaming());
    }

    @AfterEach
    void stop() {
        System.setProperty("user.home", home);
        one.close();
        two.close();
    }

    private void failOver() {
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        two.sql("CHECKPOINT");
        one.succeed(STOP);
    }

    private void loseACommit() {
        one.sql("CREATE TABLE public.lost AS SELECT '" + ROW + "'::text AS x");
        failOver();
    }

    private PostgresTask rewind() {
        return new PostgresTask.Rewind(two.upstream());
    }

    private PostgresTask reinit() {
        return new PostgresTask.Reinitialize(two.upstream(), false);
    }

    private String save(ClusterStatus status) throws IOException {
        try (Background background = new Background(new SystemTime())) {
            ServerParts site = one.site();
            DivergedWal wal =
                    new DivergedWal(
                            background,
                            site.instance,
                            site.store,
                            new RewindSource(() -> site.settings, site.logins, site.sources));
            wal.expect(status);
            return Objects.requireNonNull(wal.save(two.site().logins.localAddress(false), true));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private List<Finding> alarms() {
        return one.manager.currentProblems().stream()
                .filter(problem -> problem.code().equals(ServerAlarms.COMMITS_LOST))
                .toList();
    }

    private List<Path> saved() throws IOException {
        try (Stream<Path> all = Files.walk(folder, 3)) {
            return all.filter(path -> path.toString().matches(".*/one-timeline-[^/]*")).toList();
        }
    }

    private Path assertRowIsSaved(String ending) throws IOException {
        assertThat(saved()).singleElement().asString().endsWith(ending);
        Path directory = saved().getFirst();
        assertThat(mode(directory)).isEqualTo("rwx------");
        boolean found = false;
        for (Path file : DataDirectory.entries(directory)) {
            assertThat(mode(file)).isEqualTo("rw-------");
            found |= Files.readString(file, StandardCharsets.ISO_8859_1).contains(ROW);
        }
        assertThat(found).isTrue();
        return directory;
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    /// A file with the name of a place makes that place unusable.
    private void blockEveryPlace() throws IOException {
        Files.createFile(folder.resolve("one.diverged"));
        Path closed = folder.resolve("home");
        Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("r-x------"));
        one.section.put("pgpass", closed.resolve("pgpass").toString());
        one.restartAgent();
    }

    private void openHome() throws IOException {
        Files.setPosixFilePermissions(
                folder.resolve("home"), PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void the_alarm_after_a_rewind_outlasts_the_agent_and_ends_with_the_files() throws IOException {
        loseACommit();
        one.succeed(rewind());
        Path directory = assertRowIsSaved(".lost");
        assertThat(directory).hasParent(folder.resolve("one.diverged"));

        one.restartAgent();
        one.await("the alarm", _ -> !alarms().isEmpty());
        assertThat(alarms().getFirst().message()).contains(directory.toString());
        FileTrees.delete(directory);
        one.await("the end of the alarm", _ -> alarms().isEmpty());
    }

    @Test
    void a_clone_saves_the_commits_of_data_whose_control_file_is_damaged() throws IOException {
        loseACommit();
        Files.write(one.data().resolve("global/pg_control"), new byte[10]);
        one.succeed(reinit());
        assertRowIsSaved(".lost");
        assertThat(alarms()).hasSize(1);
    }

    @Test
    void a_clone_from_a_standby_that_is_still_on_the_old_timeline_saves_the_commits()
            throws IOException {
        String end = two.sql("SELECT pg_last_wal_replay_lsn()");
        one.sql("CREATE TABLE public.lost AS SELECT '" + ROW + "'::text AS x");
        one.succeed(STOP);
        var _ =
                save(
                        new ClusterStatus(
                                Lsn.ZERO,
                                Map.of(),
                                Set.of(),
                                Lineage.parse("1@0/0 2@" + end),
                                null));
        assertRowIsSaved(".lost");
    }

    /// `two` goes on without a promotion, as a primary does that is started from a disk snapshot.
    @Test
    void a_clone_saves_the_commits_that_the_source_has_written_over_on_the_same_timeline()
            throws IOException {
        one.sql("CREATE TABLE public.lost AS SELECT '" + ROW + "'::text AS x");
        one.succeed(STOP);
        two.succeed(STOP);
        Files.delete(two.data().resolve("standby.signal"));
        two.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
        assertThat(two.primary().server().timeline()).isEqualTo(Timeline.FIRST);
        two.sql("CREATE TABLE public.other AS SELECT generate_series(1, 10000)");

        one.succeed(reinit());

        assertRowIsSaved(".lost");
    }

    /// With `archive_timeout`, most WAL of a quiet database is padding, which is equal everywhere.
    @Test
    void padding_hides_no_commit_that_the_source_has_written_over() throws IOException {
        one.sql("CREATE TABLE public.lost AS SELECT '" + ROW + "'::text AS x");
        writeAndSwitch(one, 3);
        one.succeed(STOP);
        two.succeed(STOP);
        Files.delete(two.data().resolve("standby.signal"));
        two.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
        writeAndSwitch(two, 5);

        one.succeed(reinit());

        assertThat(Files.readAllLines(assertRowIsSaved(".lost").resolve("transactions.txt")))
                .as("a heading and the commits")
                .hasSize(5);
    }

    @Test
    void commits_in_segments_that_the_source_removed_are_saved_with_a_caveat() throws IOException {
        one.sql("CREATE TABLE public.lost AS SELECT '" + ROW + "'::text AS x");
        String forked = one.sql("SELECT pg_walfile_name(pg_current_wal_lsn())");
        writeAndSwitch(one, 3);
        one.succeed(STOP);
        two.succeed(STOP);
        Files.delete(two.data().resolve("standby.signal"));
        two.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
        writeAndSwitch(two, 5);
        for (Path segment : two.site().data.segments().toList()) {
            if (segment.getFileName().toString().compareTo(forked) <= 0) {
                Files.delete(segment);
            }
        }

        one.succeed(reinit());

        assertThat(assertRowIsSaved(".lost").resolve("transactions.txt"))
                .content()
                .contains("The earliest of them may have reached the source");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void commits_are_saved_although_the_fork_is_no_longer_in_the_local_wal(int written)
            throws IOException {
        writeAndSwitch(one, 2);
        one.sql("CREATE TABLE public.lost AS SELECT '" + ROW + "'::text AS x");
        String kept = one.sql("SELECT pg_walfile_name(pg_current_wal_lsn())");
        one.succeed(STOP);
        for (Path segment : one.site().data.segments().toList()) {
            if (segment.getFileName().toString().compareTo(kept) < 0) {
                Files.delete(segment);
            }
        }
        two.succeed(STOP);
        Files.delete(two.data().resolve("standby.signal"));
        two.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
        writeAndSwitch(two, written);

        one.succeed(reinit());

        assertThat(assertRowIsSaved(".lost").resolve("transactions.txt"))
                .content()
                .contains("This list is incomplete");
    }

    @Test
    void a_record_of_several_segments_hides_no_commit_that_the_source_has_written_over()
            throws IOException {
        one.sql("CREATE TABLE public.lost AS SELECT '" + ROW + "'::text AS x");
        one.sql("SELECT pg_logical_emit_message(true, '', repeat('x', 40 << 20))");
        one.succeed(STOP);
        two.succeed(STOP);
        Files.delete(two.data().resolve("standby.signal"));
        two.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));

        one.succeed(reinit());

        assertRowIsSaved(".lost");
    }

    @Test
    void the_last_common_commit_is_not_listed() throws IOException {
        two.follow(one.upstream());
        String common = one.sql("SELECT txid_current()");
        Lsn end = Lsn.parse(one.sql("SELECT pg_current_wal_insert_lsn()"));
        two.await(
                "the commit",
                s -> s instanceof LocalPostgres.Standby b && !b.replayed().isBefore(end));
        two.succeed(STOP);
        one.sql("CREATE TABLE public.lost AS SELECT '" + ROW + "'::text AS x");
        one.succeed(STOP);
        Files.delete(two.data().resolve("standby.signal"));
        two.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));

        one.succeed(reinit());

        assertThat(assertRowIsSaved(".lost").resolve("transactions.txt"))
                .content()
                .doesNotContain("\n" + common + "\t");
    }

    private static void writeAndSwitch(TestServer server, int times) {
        for (int i = 0; i < times; i++) {
            server.sql("CREATE TABLE public.t" + i + " ()");
            server.sql("SELECT pg_switch_wal()");
        }
    }

    @Test
    void padding_that_a_standby_has_not_received_is_no_difference() throws IOException {
        two.follow(one.upstream());
        one.sql("CREATE TABLE public.first ()");
        String padded = one.sql("SELECT pg_walfile_name(pg_switch_wal())");
        one.sql("CREATE TABLE public.second ()");
        two.await(
                "the table",
                _ -> "f".equals(two.sql("SELECT to_regclass('public.second') IS NULL")));
        Path segment = two.site().data.walDirectory().resolve(padded);
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(file.length() / 2);
            file.writeBytes("an earlier segment");
        }

        two.succeed(new PostgresTask.Reinitialize(one.upstream(), false));

        assertThat(folder.resolve("two.diverged")).doesNotExist();
    }

    @Test
    void a_clone_of_a_standby_that_is_only_behind_saves_nothing() throws IOException {
        one.sql("CREATE TABLE public.later AS SELECT generate_series(1, 10000)");

        two.succeed(new PostgresTask.Reinitialize(one.upstream(), false));

        assertThat(folder.resolve("two.diverged")).doesNotExist();
    }

    @Test
    void nothing_is_discarded_until_the_wal_can_be_saved() throws IOException {
        loseACommit();
        assertThat(DivergedWal.obstacle(one.site().settings)).isEmpty();
        blockEveryPlace();
        assertThat(DivergedWal.obstacle(one.site().settings).orElseThrow().text())
                .contains("not writable");
        for (PostgresTask task : List.of(rewind(), reinit())) {
            assertThat(one.run(task))
                    .isInstanceOfSatisfying(
                            TaskResult.Failed.class,
                            failed -> {
                                assertThat(failed.problem()).contains("keep_diverged_wal");
                                assertThat(failed.retry()).isTrue();
                            });
        }
        openHome();
        one.succeed(reinit());
        assertThat(assertRowIsSaved(".lost")).startsWith(folder.resolve("home"));
    }

    @Test
    void unconfirmed_commits_raise_no_alarm_and_displace_only_the_oldest_of_their_kind()
            throws IOException {
        loseACommit();
        List<String> earlier =
                List.of(
                        "one-timeline-1.unconfirmed",
                        "one-timeline-2.unconfirmed",
                        "one-timeline-3.unconfirmed",
                        "two-timeline-1.unconfirmed",
                        "one-timeline-1-0-3000148");
        Path place = folder.resolve("one.diverged");
        for (String name : earlier) {
            Path directory = Files.createDirectories(place.resolve(name));
            Files.createFile(directory.resolve("transactions.txt"));
            Files.setLastModifiedTime(
                    directory, FileTime.fromMillis(1000L * earlier.indexOf(name)));
        }
        one.manager.expectStatus(LOSSLESS);
        one.succeed(rewind());
        assertThat(alarms()).isEmpty();
        assertThat(place.resolve(earlier.getFirst())).doesNotExist();
        for (String name : earlier.subList(1, earlier.size())) {
            assertThat(place.resolve(name)).exists();
            FileTrees.delete(place.resolve(name));
        }
        assertRowIsSaved(".unconfirmed");
    }

    @Test
    void unconfirmed_commits_that_cannot_be_saved_do_not_block_the_rejoin() throws IOException {
        loseACommit();
        blockEveryPlace();
        assertThat(save(LOSSLESS)).contains("their WAL is not saved");
        openHome();
    }

    @Test
    void more_commits_than_max_connections_count_as_acknowledged() throws IOException {
        int sessions = Integer.parseInt(one.sql("SHOW max_connections"));
        one.sql(
                "DO $$ BEGIN FOR i IN 1..%d LOOP PERFORM txid_current(); COMMIT; END LOOP; END $$"
                        .formatted(sessions));
        loseACommit();

        assertThat(save(LOSSLESS)).doesNotContain("waiting");

        assertRowIsSaved(".lost");
    }

    @Test
    void unconfirmed_commits_leave_the_room_that_a_repair_needs() throws IOException {
        assumeTrue(Mounts.missingBytes(wal(), Long.MAX_VALUE) > 0, "the free space is not known");
        loseACommit();
        Path earlier = folder.resolve("one.diverged/one-timeline-1.unconfirmed");
        Files.createFile(Files.createDirectories(earlier).resolve("transactions.txt"));
        outgrowTheVolume();

        assertThat(one.run(rewind())).asString().contains("does not fit");
        assertThat(save(LOSSLESS)).contains("probably still waiting", "their WAL is not saved");

        assertThat(saved()).containsExactly(earlier);
    }

    /// The agent counts the source's segments by their names.
    private void outgrowTheVolume() throws IOException {
        long size = one.site().data.segmentSize();
        long count = 2 * wal().toFile().getUsableSpace() / size;
        assumeTrue(count < 100_000, "the volume is too large");
        for (long number = 100; number < 100 + count; number++) {
            String name = WalSegment.name(Timeline.of(2), Lsn.of(number * size), size);
            Files.createFile(two.site().data.walDirectory().resolve(name));
        }
    }

    @Test
    void certificates_are_saved_before_the_stop_at_any_place_that_works() throws IOException {
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        two.sql("CHECKPOINT");
        Path certificate = Files.writeString(one.data().resolve("server.crt"), "one");
        // As on a full volume, the parent directory is writable, but the copy fails.
        Path blocked = Files.createDirectory(folder.resolve(".one.host-files.0"));
        Files.createFile(blocked.resolve("file"));
        Files.setPosixFilePermissions(blocked, PosixFilePermissions.fromString("r-x------"));
        blockEveryPlace();
        long server = one.postmasterPid();

        for (PostgresTask task : List.of(rewind(), reinit())) {
            assertThat(one.run(task)).asString().contains("could not save the certificates");
            assertThat(one.postmasterPid()).isEqualTo(server);
        }
        openHome();
        one.succeed(reinit());

        assertThat(certificate).hasContent("one");
        assertThat(folder.resolve("home")).isDirectoryNotContaining("glob:**host-files*");
    }

    @Test
    void a_repeated_attempt_makes_no_second_copy() throws IOException {
        loseACommit();
        assertThat(save(ClusterStatus.UNKNOWN)).startsWith("1 committed transaction was lost");
        one.succeed(reinit());
        assertRowIsSaved(".lost");
    }

    @Test
    void wal_without_a_commit_is_not_saved() throws IOException {
        failOver();
        one.succeed(rewind());
        assertThat(saved()).isEmpty();
        assertThat(alarms()).isEmpty();
    }

    /// PostgreSQL creates segments ahead of time, and fills them with zeros.
    @Test
    void preallocated_segments_hide_neither_a_commit_nor_its_absence() throws Exception {
        failOver();
        long size = one.site().data.segmentSize();
        for (int number = 100; number < 200; number++) {
            String name = WalSegment.name(Timeline.FIRST, Lsn.of(number * size), size);
            try (var file = new RandomAccessFile(wal().resolve(name).toFile(), "rw")) {
                file.setLength(size);
            }
        }
        assertThat(save(ClusterStatus.UNKNOWN)).startsWith("no transaction was committed");
        assertThat(saved()).isEmpty();

        ServerParts site = one.site();
        Lsn checkpoint =
                Objects.requireNonNull(site.control.read(TestServer.PATIENCE)).checkpoint();
        assertThat(
                        new WalRecords(site.data, site.binaries, site.runner)
                                .mayContinue(Timeline.FIRST, checkpoint, size, TestServer.PATIENCE))
                .isTrue();
    }

    /// A diverged standby removes old segments, and fetches history files.
    @Test
    void a_later_attempt_keeps_the_segments_that_only_the_first_copy_has() throws IOException {
        one.sql("CREATE TABLE public.lost AS SELECT '" + ROW + "'::text AS x");
        Path removed = wal().resolve(one.sql("SELECT pg_walfile_name(pg_switch_wal())"));
        one.sql("CREATE TABLE public.later ()");
        failOver();
        assertThat(save(ClusterStatus.UNKNOWN)).startsWith("2 committed transactions");

        Files.delete(removed);
        Files.copy(
                two.site().data.walDirectory().resolve("00000002.history"),
                wal().resolve("00000002.history"));
        assertThat(save(ClusterStatus.UNKNOWN)).startsWith("at least 1 committed transaction was");
        assertThat(Files.readAllLines(assertRowIsSaved(".lost").resolve("transactions.txt")))
                .hasSize(3);
    }

    @Test
    void the_list_has_the_commits_of_a_segment_that_a_promotion_has_renamed() throws IOException {
        one.sql("CREATE TABLE public.lost AS SELECT '" + ROW + "'::text AS x");
        String transaction = one.sql("SELECT xmin FROM public.lost");
        Path last = wal().resolve(one.sql("SELECT pg_walfile_name(pg_current_wal_lsn())"));
        one.succeed(STOP);
        one.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        one.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        // As with archive_mode.
        Files.move(last, last.resolveSibling(last.getFileName() + ".partial"));
        assertThat(one.manager.fence(one.soon())).isTrue();
        two.succeed(
                new PostgresTask.Promote(
                        Leases.held(), TestServer.PATIENCE, List.of(Timeline.of(2))));

        assertThat(save(ClusterStatus.UNKNOWN)).startsWith("at least 1 committed");
        assertThat(assertRowIsSaved(".lost").resolve("transactions.txt"))
                .content()
                .contains("\n" + transaction + "\t", "This list is incomplete");
    }

    /// Saved WAL takes space too. Here the source's WAL outgrows the volume instead.
    @Test
    void the_space_is_checked_again_just_before_the_rewind() throws IOException {
        assumeTrue(Mounts.missingBytes(wal(), Long.MAX_VALUE) > 0, "the free space is not known");
        one.sql("CREATE TABLE public.lost AS SELECT '" + ROW + "'::text AS x");
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        two.sql("CHECKPOINT");
        assumeTrue(
                wal().toFile().getUsableSpace() < 50_000 * one.site().data.segmentSize(),
                "the volume is too large");
        TaskProgress growth =
                new TaskProgress() {
                    @Override
                    public void state(PostgresState state) {}

                    @Override
                    public void detail(String text) {}

                    @Override
                    public void beforeStop() {
                        try {
                            outgrowTheVolume();
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    }
                };

        assertThat(one.manager.run(rewind(), growth))
                .isInstanceOfSatisfying(
                        TaskResult.Failed.class,
                        failed -> assertThat(failed.problem()).contains("does not fit"));
        assertThat(one.site().store.state().startObstacle()).isEmpty();
    }

    @Test
    void data_of_another_cluster_has_lost_nothing_although_its_control_file_is_damaged()
            throws IOException {
        failOver();
        // The servers of a test otherwise share the result of one initdb.
        Map<String, ?> ownIdentifier =
                Map.of(
                        "bin_dir", Objects.requireNonNull(one.section.get("bin_dir")),
                        "bin_name", Map.of("initdb", "initdb"));
        try (TestServer other = new TestServer("other", folder, ownIdentifier)) {
            other.bootstrap();
            other.sql("CREATE TABLE public.own ()");
            for (int i = 0; i < 5; i++) {
                other.sql("SELECT pg_switch_wal(), txid_current()");
            }
            other.succeed(STOP);
            Files.write(other.data().resolve("global/pg_control"), new byte[10]);
            other.succeed(reinit());
        }
        assertThat(folder.resolve("other.diverged")).doesNotExist();
    }

    private Path wal() {
        return one.site().data.walDirectory();
    }

    @Test
    void unreadable_wal_is_not_treated_as_free_of_commits() throws IOException {
        loseACommit();
        for (Path file : one.site().data.segments().toList()) {
            Files.delete(file);
        }
        assertThat(save(ClusterStatus.UNKNOWN))
                .startsWith("it is unknown")
                .contains("could not find");
        assertThat(saved()).singleElement().asString().endsWith(".lost");
    }
}
