package io.tamada.pg.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineOrigin;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.ha.port.internal.ServerAction;
import io.tamada.pg.IncompleteWal;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.health.ServerChecks;
import io.tamada.pg.server.ServerLog;
import io.tamada.testkit.internal.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Roles change while the archive is down. The archive refuses to overwrite files.
@Tag("integration")
class ArchiveDeliveryTest extends ServerFixture {

    private Map<String, ?> programs = Map.of();

    @Override
    protected Map<String, ?> version() {
        return programs;
    }

    private Path archive() {
        return folder.resolve("archive");
    }

    private TestServer archiving(String name) {
        return server(
                name,
                Map.of(
                        "basebackup",
                        List.of(),
                        "parameters",
                        parameters(
                                Map.of(
                                        "fsync",
                                        false,
                                        "wal_keep_size",
                                        "16MB",
                                        "archive_mode",
                                        "on",
                                        "archive_command",
                                        "test ! -e %1$s/%%f && cp %%p %1$s/%%f"
                                                .formatted(archive())))));
    }

    private static List<String> fill(TestServer primary, int segments) {
        return IntStream.range(0, segments)
                .mapToObj(_ -> {
                    primary.sql("SELECT txid_current()");
                    return primary.sql("SELECT pg_walfile_name(pg_switch_wal())");
                })
                .toList();
    }

    private static void catchUp(TestServer standby, TestServer primary) {
        Lsn end = primary.primary().position();
        standby.await(
                "the WAL",
                seen ->
                        seen instanceof LocalPostgres.Standby s
                                && s.replayed().compareTo(end) >= 0);
    }

    private static void promote(TestServer server, Timeline... skipped) {
        server.succeed(
                new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE, List.of(skipped)));
        server.sql("SELECT pg_create_physical_replication_slot('one', true)");
        server.sql("CHECKPOINT");
    }

    private static void follow(TestServer server, TestServer leader) {
        server.succeed(
                new PostgresTask.StartStandby(leader.upstream(), false, TestServer.PATIENCE));
        server.awaitStreaming(Timeline.of(2));
    }

    private static void awaitAlarm(TestServer server, String code, boolean raised) {
        server.await(
                code + " to be " + raised,
                _ ->
                        raised
                                == server.manager.currentProblems().stream()
                                        .anyMatch(p -> p.code().id().equals(code)));
    }

    private void awaitArchived(TestServer server, List<String> names) {
        server.await(
                "the archiving of " + names,
                _ -> names.stream().map(archive()::resolve).allMatch(Files::exists));
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"9.6", "18"})
    void a_former_primary_keeps_its_backlog_until_it_is_delivered(String major) throws IOException {
        programs = UnpackedServer.settings(major);
        TestServer one = archiving("one");
        TestServer two = archiving("two");
        one.bootstrap(two);
        List<String> backlog = fill(one, 3);
        one.succeed(FAST);
        promote(two);
        follow(one, two);
        one.sql("SELECT pg_drop_replication_slot('two')");
        for (int i = 0; i < 2; i++) {
            fill(two, 2);
            two.sql("CHECKPOINT");
            catchUp(one, two);
            one.sql("CHECKPOINT");
        }
        one.restartAgent();
        one.configure(Map.of());
        awaitAlarm(one, "wal_not_archived", true);
        Files.delete(one.site().data.walDirectory().resolve(backlog.getLast()));
        awaitAlarm(one, "archive_incomplete", true);

        Files.createDirectory(archive());
        awaitArchived(one, backlog.subList(0, 2));
        awaitAlarm(one, "wal_not_archived", false);
        one.await(
                "the configured retention",
                _ ->
                        one.sql(
                                        "SELECT setting::int < 1000 FROM pg_settings WHERE name ~ '^wal_keep'")
                                .equals("t"));
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(booleans = {true, false})
    void the_backlog_survives_a_rewind_or_a_new_clone(boolean rewinds) throws IOException {
        TestServer one = archiving("one");
        TestServer two = archiving("two");
        one.bootstrap(two);
        List<String> backlog = fill(one, 3);
        catchUp(two, one);
        promote(two);
        one.sql("CREATE TABLE public.abandoned ()");
        assertThat(one.manager.fence(one.soon())).isTrue();
        one.succeed(new PostgresTask.CrashRecovery());
        PostgresTask repair =
                rewinds
                        ? new PostgresTask.Rewind(two.upstream())
                        : new PostgresTask.Reinitialize(two.upstream(), false);
        Path obstacle = Files.createFile(folder.resolve("one.unarchived"));
        assertThat(one.run(repair).toString()).contains("not archived would be lost");
        Files.delete(obstacle);
        one.succeed(repair);
        one.restartAgent();
        follow(one, two);
        awaitAlarm(one, "wal_not_archived", true);

        two.succeed(FAST);
        Files.createDirectory(archive());
        awaitArchived(one, backlog);
        awaitAlarm(one, "wal_not_archived", false);
        assertThat(archive().resolve("00000002.history"))
                .as("the other member's backlog")
                .doesNotExist();
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(booleans = {false, true})
    void a_slow_command_is_stopped_only_if_something_waits_for_it(boolean agentStops)
            throws Exception {
        Path begun = folder.resolve("begun");
        Path gate = folder.resolve("gate");
        Files.createDirectory(archive());
        // Only the agent runs it on a standby. It counts tenths of a second while the gate is shut.
        String slow =
                "test -e standby.signal && until test -e %2$s; do printf . >>%1$s; sleep 0.1; done && cp %%p %3$s/%%f"
                        .formatted(begun, gate, archive());
        TestServer one =
                server(
                        "one",
                        Map.of(
                                "parameters",
                                parameters(Map.of("archive_mode", "on", "archive_command", slow))));
        TestServer two = archiving("two");
        one.bootstrap(two);
        List<String> backlog = fill(one, 1);
        one.succeed(FAST);
        promote(two);
        follow(one, two);
        one.configure(Map.of("postgresql", Map.of("pg_ctl_timeout", 2)));
        one.await("the command", _ -> begun.toFile().length() > 0);
        Set<ProcessHandle> first = commandsWith(gate);

        if (agentStops) {
            assertThat(one.manager.finishArchiving()).contains("not archived");
            assertThat(first).isNotEmpty().noneMatch(ProcessHandle::isAlive);
        } else {
            one.await("twice pg_ctl_timeout", _ -> begun.toFile().length() > 40);
            assertThat(first).anyMatch(ProcessHandle::isAlive);
            Files.createFile(gate);
            awaitArchived(one, backlog);
        }
    }

    private static Set<ProcessHandle> commandsWith(Path argument) {
        return ProcessHandle.current()
                .children()
                .filter(child ->
                        child.info().commandLine().orElse("").contains(argument.toString()))
                .collect(Collectors.toSet());
    }

    @Test
    void the_wal_of_a_promotion_without_the_lease_is_not_kept_for_the_archive() throws Exception {
        TestServer one = archiving("one");
        TestServer two = archiving("two");
        one.bootstrap(two);
        promote(two);
        fill(two, 1);
        var _ = two.primary();
        two.manager.storeTimelineOrigin(
                new TimelineOrigin(
                        two.manager.facts().data().lineage().promotions().getLast(), false));
        Path statuses = two.site().data.walDirectory().resolve("archive_status");
        assertThat(statuses.resolve("00000002.history.ready")).exists();

        two.succeed(new PostgresTask.Reinitialize(one.upstream(), false));

        assertThat(Spool.of(two.site().data, two.site().control).size()).isZero();
    }

    @Test
    void crash_recovery_neither_waits_for_the_archive_nor_repeats_it() throws IOException {
        TestServer one = archiving("one");
        Files.createDirectory(archive());
        one.bootstrap();
        Path done =
                one.data().resolve("pg_wal/archive_status/" + fill(one, 1).getFirst() + ".done");
        TestServer.awaitTrue("the first segment", () -> Files.exists(done));
        Path away = Files.move(archive(), folder.resolve("away"));
        List<String> backlog = fill(one, 2);
        assertThat(one.manager.fence(one.soon())).isTrue();
        Files.move(away, archive());
        one.succeed(new PostgresTask.CrashRecovery());
        one.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        assertThat(archive().resolve(backlog.getFirst())).doesNotExist();
        promote(one);
        awaitArchived(one, backlog);
    }

    @Test
    void a_primary_reports_a_gap_and_a_foreign_timeline_in_the_archive() throws IOException {
        TestServer one = archiving("one");
        TestServer two = archiving("two");
        Path asked = Files.createFile(folder.resolve("asked"));
        two.section.put(
                "recovery_conf",
                Map.of(
                        "restore_command",
                        "echo %%f >>%s; cp %s/%%f %%p".formatted(asked, archive())));
        two.restartAgent();
        Files.createDirectory(archive());
        one.bootstrap(two);
        awaitArchived(one, fill(one, 1));
        Path earlier = Files.move(archive(), folder.resolve("earlier"));
        String last = fill(one, 2).getLast();
        one.sql("CREATE TABLE public.t ()");
        catchUp(two, one);
        assertThat(one.manager.fence(one.soon())).isTrue();
        Files.createDirectory(archive());
        promote(two);
        awaitArchived(two, fill(two, 1));
        ManualTime time = new ManualTime();
        ServerParts site = two.site();
        ServerChecks checks = TestArchive.checks(site, () -> site.settings, time);
        BiFunction<LocalPostgres, Integer, List<Finding>> problems =
                (seen, confirmed) -> {
                    time.advance(Duration.ofHours(1));
                    checks.update(
                            seen,
                            ClusterSettings.of(
                                    ConfigDocument.of(Map.of("archived_timeline", confirmed))),
                            two.manager.facts().data().history());
                    return TestArchive.findings(checks);
                };

        Files.writeString(asked, "");
        two.await(
                "several rounds on an archive whose earlier WAL has expired",
                seen -> {
                    assertThat(problems.apply(seen, 0)).isEmpty();
                    return Collections.frequency(lines(asked), last) > 10;
                });

        for (Path file : DataDirectory.entries(earlier)) {
            Files.move(file, archive().resolve(file.getFileName()));
        }
        two.await("the alarm", seen -> !problems.apply(seen, 0).isEmpty());
        assertThat(checks.findings().toString())
                .contains("archive_incomplete", last, "archived_timeline=2");
        assertThat(problems.apply(two.primary(), 2)).isEmpty();

        two.await("the alarm again", seen -> !problems.apply(seen, 0).isEmpty());
        Files.copy(one.site().data.walDirectory().resolve(last), archive().resolve(last));
        two.await("its end", seen -> problems.apply(seen, 0).isEmpty());

        Files.writeString(archive().resolve("00000003.history"), "of a trial restore");
        two.await(
                "the alarm for a later timeline",
                seen -> problems.apply(seen, 0).toString().contains("foreign_timeline"));
        site.sql.close();
    }

    @Test
    void the_segment_in_which_a_stream_broke_does_not_block_the_archiver_after_a_promotion()
            throws IOException {
        TestServer one = archiving("one");
        TestServer two = archiving("two");
        TestServer three = archiving("three");
        Files.createDirectory(archive());
        one.bootstrap(two, three);
        one.sql("CREATE TABLE public.t ()");
        String broken = one.sql("SELECT pg_walfile_name(pg_current_wal_lsn())");
        catchUp(three, one);
        three.succeed(FAST);
        catchUp(two, one);
        assertThat(one.manager.fence(one.soon())).isTrue();
        Files.writeString(archive().resolve(broken), "completed by the former primary");
        promote(two);
        awaitArchived(two, fill(two, 1));
        two.succeed(FAST);
        three.section.put(
                "recovery_conf",
                Map.of(
                        "restore_command",
                        "test %%f != %s && cp %s/%%f %%p".formatted(broken, archive())));
        three.restartAgent();
        three.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        three.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE, List.of()));

        fill(three, 2);
        three.sql("CHECKPOINT");

        assertThat(three.site().data.walDirectory().resolve(broken))
                .as("removed without archiving")
                .doesNotExist();
        awaitArchived(three, fill(three, 1));
    }

    @Test
    void a_placeholder_that_the_archive_refuses_blocks_nothing() throws IOException {
        TestServer one = archiving("one");
        Files.writeString(
                Files.createDirectory(archive()).resolve("00000002.history"),
                "1\t0/2000000\tof a lost member\n");
        one.bootstrap();
        one.succeed(FAST);
        one.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        String segment =
                Objects.requireNonNull(
                        one.sql("SELECT redo_wal_file FROM pg_control_checkpoint()"));
        Files.writeString(archive().resolve(segment + ".partial"), "of a lost member");
        promote(one, Timeline.of(2));
        awaitArchived(one, fill(one, 1));
        awaitAlarm(one, "wal_not_archived", true);
        Files.delete(
                folder.resolve(
                        "one.unarchived/"
                                + one.primary().server().systemId().value()
                                + "/archive_status/00000002.history.ready"));
        awaitAlarm(one, "wal_not_archived", false);
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"9.6", "18"})
    void a_restart_and_a_switchover_do_not_wait_for_a_slow_archive(String major) {
        programs = UnpackedServer.settings(major);
        TestServer one =
                server(
                        "one",
                        Map.of(
                                "parameters",
                                parameters(
                                        Map.of(
                                                "fsync",
                                                false,
                                                "archive_mode",
                                                "on",
                                                "archive_command",
                                                "sleep 2; cp %p " + folder.resolve("latest")))));
        one.bootstrap();
        String last = fill(one, 25).getLast();
        one.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
        one.succeed(FAST);
        assertThat(one.site().data.walDirectory().resolve("archive_status/" + last + ".ready"))
                .exists();
        assertThat(lines(ServerLog.file(one.site().settings, one.site().data)))
                .noneMatch(
                        line -> line.contains("immediate shutdown") || line.contains("abnormal"));
    }

    /// A server that is killed while it flushes a segment leaves it like this.
    @ParameterizedTest
    @ValueSource(strings = {"restart", "promotion", "rejoin"})
    void a_segment_that_a_crash_left_unmarked_is_archived(String next) throws IOException {
        TestServer one = archiving("one");
        TestServer two = archiving("two");
        one.bootstrap(two);
        List<String> segments = fill(one, 2);
        catchUp(two, one);
        assertThat(one.manager.fence(one.soon())).isTrue();
        WalQueue wal = new WalQueue(one.site().data.walDirectory());
        Files.delete(wal.ready(segments.getLast()));
        Files.createDirectory(archive());

        switch (next) {
            case "restart" -> one.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
            case "promotion" -> {
                one.succeed(
                        new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
                one.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
            }
            default -> {
                promote(two);
                one.succeed(new PostgresTask.CrashRecovery());
                one.succeed(new PostgresTask.Rewind(two.upstream()));
                follow(one, two);
            }
        }

        awaitArchived(one, segments);
    }

    /// The fork point is then inside a complete segment, and yet no rewind is needed.
    @Test
    void a_segment_that_ends_within_a_record_does_not_keep_all_wal_for_good() throws IOException {
        TestServer one = archiving("one");
        TestServer two = archiving("two");
        one.bootstrap(two);
        String last = IncompleteWal.crash(one, two);
        two.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        promote(two);
        Files.createDirectory(archive());
        IncompleteWal.join(one, two);
        one.sql("SELECT pg_drop_replication_slot('two')");

        one.await("the configured retention", _ -> one.sql("SHOW wal_keep_size").equals("16MB"));
        assertThat(archive().resolve(last)).doesNotExist();

        awaitArchived(two, fill(two, 4));
        two.sql("CHECKPOINT");
        catchUp(one, two);
        one.sql("CHECKPOINT");
        awaitArchived(one, List.of(last));
    }

    @Test
    void an_unmarked_segment_that_ends_within_a_record_is_archived() throws IOException {
        TestServer one = archiving("one");
        one.bootstrap();
        String last = IncompleteWal.crash(one);
        Path ready = new WalQueue(one.site().data.walDirectory()).ready(last);
        Files.delete(ready);

        one.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));

        one.await("the mark", _ -> Files.exists(ready));
        Files.createDirectory(archive());
        fill(one, 1);
        awaitArchived(one, List.of(last));
    }

    @Test
    void an_earlier_switchover_does_not_release_abandoned_wal_when_the_agent_stops()
            throws Exception {
        Files.createDirectory(archive());
        TestServer one = archiving("one");
        TestServer two = archiving("two");
        one.bootstrap(two);
        promote(two);
        String abandoned =
                "00000001" + two.sql("SELECT pg_walfile_name(pg_current_wal_lsn())").substring(8);
        String shared = "000000010000000000000000";
        var site = two.site();
        for (String name : List.of(abandoned, shared)) {
            Spool.of(site.data, site.control).add(List.of(Files.createFile(folder.resolve(name))));
        }

        try (Archive archive = TestArchive.of(two, new ManualTime())) {
            archive.handedOver();
            assertThat(archive.finish()).isEmpty();
        }

        assertThat(archive().resolve(shared)).exists();
        assertThat(archive().resolve(abandoned)).doesNotExist();
    }

    @Test
    void a_hung_command_that_delays_a_replacement_is_killed_and_recorded() throws Exception {
        String command =
                "if [ -e %1$s/%%f.slow ]; then touch %1$s/hangs; sleep 600; fi; cp %%p %1$s/%%f"
                        .formatted(folder);
        Map<String, ?> archiving = Map.of("archive_mode", "on", "archive_command", command);
        TestServer one =
                server("one", Map.of("pg_ctl_timeout", 5, "parameters", parameters(archiving)));
        one.bootstrap();
        String segment = fill(one, 1).getFirst();
        TestServer.awaitTrue("the archiver", () -> Files.exists(folder.resolve(segment)));
        one.succeed(FAST);
        one.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));
        promote(one);
        LocalPostgres primary = one.primary();
        ServerParts site = one.site();
        List<ServerAction> journal = new CopyOnWriteArrayList<>();
        var _ = site.actions.reportTo(journal::add);
        Files.createFile(folder.resolve(segment + ".slow"));
        Spool.of(site.data, site.control).add(List.of(folder.resolve(segment)));

        try (Archive archive = TestArchive.of(site, new ManualTime())) {
            archive.maintain(primary, () -> {});
            TestServer.awaitTrue("the command", () -> Files.exists(folder.resolve("hangs")));
            assertThat(archive.withDeliverySuspended(TaskResult::success).succeeded()).isTrue();
        }

        assertThat(journal).extracting(ServerAction::id).containsOnly("kill_delivery");
    }

    @Test
    void saved_wal_raises_an_alarm_only_if_its_member_fails_to_rejoin()
            throws IOException, InterruptedException {
        TestServer one = archiving("one");
        one.bootstrap();
        String segment = fill(one, 1).getFirst();
        one.succeed(FAST);
        ServerParts site = one.site();
        Spool.of(site.data, site.control).add(List.of(site.data.walDirectory().resolve(segment)));
        LocalPostgres stopped = one.stopped();
        ManualTime time = new ManualTime();
        AtomicInteger rounds = new AtomicInteger();

        try (Archive archive = TestArchive.of(one, time)) {
            TestServer.awaitTrue(
                    "a second round",
                    () -> {
                        time.advance(Duration.ofMillis(100));
                        archive.maintain(stopped, rounds::incrementAndGet);
                        return rounds.get() > 0;
                    });

            time.advance(Duration.ofMinutes(1));
            assertThat(archive.problems()).isEmpty();
            time.advance(Duration.ofMinutes(10));
            assertThat(archive.problems())
                    .extracting(problem -> problem.code().id())
                    .containsExactly("wal_not_archived");
        }
    }
}
