package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.Divergence;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Behaviour that may depend on the PostgreSQL version. This class uses the version on the PATH,
/// and its subclasses use the others.
@Tag("integration")
class RealPostgresTest extends ServerFixture {

    @Test
    void a_new_cluster_has_its_roles_and_is_writable() {
        TestServer one = server("one");
        assertThat(one.look()).isEqualTo(new LocalPostgres.NoData(null));

        one.bootstrap();

        LocalPostgres.Primary primary = one.primary();
        assertThat(primary.server().timeline()).isEqualTo(Timeline.FIRST);
        assertThat(primary.server().rewindable()).isTrue();
        assertThat(primary.checkpointed()).isTrue();
        assertThat(one.sql("SELECT rolreplication FROM pg_roles WHERE rolname = 'repl'"))
                .isEqualTo("t");
        if (primary.server().version() >= 110_000) {
            assertThat(one.sql("SELECT current_user", one.serverSettings().rewind))
                    .isEqualTo("rewinder");
        }
        assertThat(one.sql("SHOW cluster_name")).isEqualTo("test");
        assertThat(one.sql("SHOW wal_log_hints")).isEqualTo("on");
    }

    @Test
    void secrets_are_neither_in_arguments_nor_in_the_servers_log() throws IOException {
        TestServer one = server("one");
        one.section.put("server_log", folder.resolve("server.log").toString());
        one.restartAgent();
        one.bootstrap();

        assertThat(Files.readString(folder.resolve("server.log")))
                .doesNotContain("rep:", "SCRAM-SHA-256$");
        assertThat(
                        Files.readString(
                                Path.of("/proc", Long.toString(one.postmasterPid()), "cmdline")))
                .doesNotContain("rep:");
    }

    @Test
    void a_clone_streams_from_its_upstream_until_that_is_removed() throws IOException {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);

        assertThat(two.standby().upstream()).isEqualTo(one.upstream());
        assertThat(
                        PosixFilePermissions.toString(
                                Files.getPosixFilePermissions(folder.resolve("two.pgpass"))))
                .isEqualTo("rw-------");
        one.sql("CREATE TABLE public.t AS SELECT 1 AS x");
        two.await(
                "replay",
                s ->
                        s instanceof LocalPostgres.Standby b
                                && !b.replayed().isBefore(one.primary().position()));
        assertThat(two.sql("SELECT x FROM public.t")).isEqualTo("1");

        if (two.standby().server().version() >= 120_000) {
            // As where somebody had set up the standby by hand, before there was an agent.
            Files.writeString(
                    two.data().resolve("postgresql.base.conf"),
                    "primary_conninfo = "
                            + ConfigFiles.quoted(two.sql("SHOW primary_conninfo"))
                            + "\n",
                    StandardOpenOption.APPEND);
        }
        two.follow(Upstream.none());
        two.await("detached", s -> s instanceof LocalPostgres.Standby b && !b.isStreaming());
        assertThat(two.standby().upstream()).isEqualTo(Upstream.none());
        assertThat(two.standby().server().timeline()).isEqualTo(Timeline.FIRST);

        two.follow(one.upstream());
        two.awaitStreaming();
    }

    @Test
    void a_promoted_standby_is_followed_by_the_old_primary_after_a_clean_stop() throws Exception {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);

        one.succeed(FAST);
        LocalPostgres.Stopped stopped = one.stopped();
        assertThat(stopped.crashed()).isFalse();
        ControlData control = Objects.requireNonNull(stopped.control());
        Lsn shutdown = Objects.requireNonNull(control.shutdown()).checkpoint();
        assertThat(two.standby().position()).isGreaterThan(shutdown);

        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        assertThat(two.primary().server().timeline()).isEqualTo(Timeline.of(2));
        assertThat(Objects.requireNonNull(two.primary().history()).switches()).hasSize(1);
        assertThat(two.primary().server().pendingRestart().isPending())
                .as("what belongs to a standby waits for no restart on a primary")
                .isFalse();
        assertThat(two.apply(new PostgresOrder.StartCheckpoint())).isEqualTo(OrderResult.DONE);
        two.await("checkpoint", s -> s instanceof LocalPostgres.Primary p && p.checkpointed());

        assertThat(one.manager.divergenceFrom(two.upstream(), one.soon()))
                .isEqualTo(new Divergence.None());
        one.succeed(new PostgresTask.StartStandby(two.upstream(), false, TestServer.PATIENCE));
        two.sql("SELECT pg_create_physical_replication_slot('one')");
        one.awaitStreaming(Timeline.of(2));
    }

    @Test
    void a_promotion_since_the_last_probe_is_no_reason_for_a_rewind() throws Exception {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);
        ServerParts instance = two.site();
        Command promote =
                Command.of(
                        instance.binaries.path("pg_ctl"), "promote", "-D", two.data().toString());
        assertThat(instance.runner.run(promote, TestServer.PATIENCE).succeeded()).isTrue();
        TestServer.awaitTrue(
                "the promotion", () -> two.sql("SELECT pg_is_in_recovery()").equals("f"));

        assertThat(two.manager.divergenceFrom(one.upstream(), two.soon()))
                .isInstanceOf(Divergence.Undecided.class);
    }

    @Test
    void two_promotions_at_one_position_are_distinguished() throws Exception {
        TestServer one = server("one");
        TestServer two = server("two");
        TestServer three = server("three");
        one.bootstrap(two, three);
        one.succeed(FAST);
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        three.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        assertThat(three.primary().history()).isEqualTo(two.primary().history());

        assertThat(three.manager.divergenceFrom(two.upstream(), three.soon()))
                .isInstanceOfSatisfying(
                        Divergence.Diverged.class, d -> assertThat(d.rewindable()).isFalse());
        three.succeed(FAST);
        assertThat(three.manager.divergenceFrom(two.upstream(), three.soon()))
                .isInstanceOf(Divergence.Diverged.class);

        one.succeed(new PostgresTask.StartStandby(two.upstream(), false, TestServer.PATIENCE));
        two.sql("SELECT pg_create_physical_replication_slot('one')");
        one.awaitStreaming(Timeline.of(2));
        assertThat(one.manager.divergenceFrom(two.upstream(), one.soon()))
                .isEqualTo(new Divergence.None());
    }

    @Test
    void a_diverged_primary_is_rewound_and_its_lost_wal_is_reported_and_saved() throws Exception {
        Path kept = folder.resolve("kept");
        TestServer one = server("one", Map.of("keep_diverged_wal", kept.toString()));
        TestServer two = server("two");
        one.bootstrap(two);
        two.follow(Upstream.none());
        two.await("detached", s -> s instanceof LocalPostgres.Standby b && !b.isStreaming());
        one.sql("CREATE TABLE public.lost AS SELECT 1 AS x");
        one.sql("INSERT INTO public.lost VALUES (2)");
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        two.apply(new PostgresOrder.StartCheckpoint());
        two.await("checkpoint", s -> s instanceof LocalPostgres.Primary p && p.checkpointed());
        two.sql("CREATE TABLE public.kept AS SELECT 1 AS x");
        two.sql(
                "SELECT pg_create_physical_replication_slot('one') WHERE NOT EXISTS"
                        + " (SELECT FROM pg_replication_slots WHERE slot_name = 'one')");

        assertThat(one.manager.fence(one.soon())).isTrue();
        one.succeed(new PostgresTask.CrashRecovery());
        assertThat(one.manager.divergenceFrom(two.upstream(), one.soon()))
                .isInstanceOf(Divergence.Diverged.class);
        one.succeed(new PostgresTask.Rewind(two.upstream()));
        assertLostWritesAreKept(kept);
        one.succeed(new PostgresTask.StartStandby(two.upstream(), false, TestServer.PATIENCE));

        one.awaitStreaming();
        one.await(
                "replay",
                s ->
                        s instanceof LocalPostgres.Standby b
                                && !b.replayed().isBefore(two.primary().position()));
        assertThat(
                        one.sql(
                                "SELECT to_regclass('public.lost') IS NULL AND to_regclass('public.kept') IS NOT NULL"))
                .isEqualTo("t");
        // Before PostgreSQL 11 pg_rewind copies the source's slots as it does everything else.
        assertThat(one.standby().server().slots()).isEmpty();
    }

    private static void assertLostWritesAreKept(Path kept) throws IOException {
        try (Stream<Path> folders = Files.list(kept)) {
            Path own = folders.findFirst().orElseThrow();
            assertThat(own.getFileName().toString()).startsWith("one-timeline-1-0-");
            // A heading, and a line for each of the two transactions.
            assertThat(Files.readAllLines(own.resolve("transactions.txt")))
                    .hasSize(3)
                    .last()
                    .asString()
                    .matches("\\d+\t[0-9A-F]+/[0-9A-F]+\t\\d{4}-.* UTC");
            assertThat(own).isDirectoryContaining("glob:**/00000001*");
        }
    }

    @Test
    void a_killed_postmaster_is_reported_at_once_as_crashed() throws Exception {
        TestServer one = server("one");
        one.bootstrap();
        one.look();
        CountDownLatch told = new CountDownLatch(1);
        try (Subscription _ = one.manager.onChange(told::countDown)) {
            OsProcess postmaster = Objects.requireNonNull(OsProcess.of(one.postmasterPid()));
            assertThat(postmaster.signal(Signal.KILL)).isTrue();
            assertThat(told.await(60, TimeUnit.SECONDS)).isTrue();
        }
        LocalPostgres.Stopped stopped = one.stopped();
        assertThat(stopped.crashed()).isTrue();
        assertThat(Objects.requireNonNull(stopped.control()).state())
                .isEqualTo(ControlData.State.IN_PRODUCTION);

        assertThat(OsProcess.workingIn(one.data(), List.of("postgres"))).isEmpty();
        one.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
        assertThat(one.primary().server().timeline()).isEqualTo(Timeline.FIRST);
    }

    @Test
    void the_shutdown_checkpoint_is_reported_before_the_postmaster_exits() {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);
        // A standby that stands still keeps the primary's WAL sender, and with it the postmaster,
        // alive.
        OsProcess receiver =
                Objects.requireNonNull(
                        OsProcess.of(
                                Long.parseLong(two.sql("SELECT pid FROM pg_stat_wal_receiver"))));
        assertThat(receiver.signal(Signal.STOP)).isTrue();
        List<LocalPostgres> seen = new CopyOnWriteArrayList<>();
        try (Subscription _ = one.manager.onChange(() -> seen.add(one.look()))) {
            Thread stop = Thread.ofVirtual().start(() -> one.succeed(FAST));
            TestServer.awaitTrue(
                    "the shutdown checkpoint",
                    () ->
                            seen.stream()
                                    .anyMatch(s ->
                                            s instanceof LocalPostgres.Stopping stopping
                                                    && stopping.wasPrimary()
                                                    && stopping.control() != null
                                                    && stopping.control().shutdown() != null));
            receiver.signal(Signal.CONT);
            TestServer.awaitTrue("the stop", () -> !stop.isAlive());
        }
        assertThat(one.look()).isInstanceOf(LocalPostgres.Stopped.class);
    }

    /// With archiving, a WAL switch precedes the shutdown checkpoint.
    @ParameterizedTest
    @ValueSource(strings = {"off", "on"})
    void an_expected_shutdown_is_read_without_running_postgresql_programs(String archiving)
            throws Exception {
        TestServer one =
                server(
                        "one",
                        Map.of(
                                "parameters",
                                parameters(
                                        Map.of(
                                                "archive_mode",
                                                archiving,
                                                "archive_command",
                                                "true"))));
        one.bootstrap();
        // Keeps the last records away from the end of a page, where only pg_waldump reads them.
        one.sql(
                one.primary().server().version() >= 100_000
                        ? "SELECT pg_switch_wal()"
                        : "SELECT pg_switch_xlog()");
        one.sql("SELECT pg_create_restore_point('last')");
        ControlFile announced = one.site().control;
        announced.expectShutdown(TestServer.PATIENCE);
        one.succeed(FAST);

        // The control file's tool does not complete within this timeout.
        ControlData direct = Objects.requireNonNull(announced.read(Duration.ZERO));

        assertThat(direct).isEqualTo(one.site().control.read(TestServer.PATIENCE));
        ControlData.Shutdown shutdown = Objects.requireNonNull(direct.shutdown());
        assertThat(shutdown.checkpoint()).isEqualTo(direct.checkpoint());
        assertThat(shutdown.publish().isBefore(shutdown.checkpoint()))
                .isEqualTo(archiving.equals("on"));
    }

    @Test
    void an_announced_shutdown_is_read_although_the_tool_has_never_worked() throws Exception {
        TestServer one = server("one");
        one.bootstrap();
        ControlFile withTool = one.site().control;
        Path broken = Scripts.write(folder, "controldata", "exit 1");
        one.section.put("bin_name", Map.of("pg_controldata", broken.toString()));
        ControlFile announced = one.site().control;

        announced.expectShutdown(TestServer.PATIENCE);
        one.succeed(FAST);

        ControlData direct = Objects.requireNonNull(announced.read(TestServer.PATIENCE));
        assertThat(direct.shutdown()).isNotNull();
        assertThat(direct).isEqualTo(withTool.read(TestServer.PATIENCE));
    }

    @Test
    void a_new_manager_adopts_the_running_server() {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);
        long pid = two.postmasterPid();

        two.restartAgent();

        assertThat(two.standby().upstream()).isNull();
        two.configure(Map.of());
        assertThat(two.apply(new PostgresOrder.Follow(one.upstream(), false)))
                .isEqualTo(OrderResult.DONE);
        assertThat(two.standby().upstream()).isEqualTo(one.upstream());
        two.awaitStreaming();
        assertThat(two.postmasterPid()).isEqualTo(pid);
    }

    @Test
    void commits_that_wait_are_released_when_the_names_change() throws Exception {
        TestServer one = server("one");
        TestServer two = server("two");
        // Without a report of its own accord it has to be made to report.
        two.section.put(
                "parameters",
                Map.of(
                        "unix_socket_directories",
                        folder.toString(),
                        "wal_receiver_status_interval",
                        0));
        two.restartAgent();
        one.bootstrap(two);
        one.sql("CREATE TABLE public.t (x int)");
        one.configure(Map.of("synchronous_mode", true));
        one.apply(new PostgresOrder.SetSynchronousStandbys("gone"));
        // Before PostgreSQL 15 the order can't wait until the checkpointer has read the names.
        one.sql("CHECKPOINT");
        CountDownLatch committed = new CountDownLatch(1);
        Thread.ofVirtual()
                .start(() -> {
                    one.sql("INSERT INTO public.t VALUES (1)");
                    committed.countDown();
                });
        // PostgreSQL 9.6 doesn't tell what for.
        String waits =
                "SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'INSERT%' AND state = 'active'"
                        + (one.primary().server().version() < 100_000
                                ? ""
                                : " AND wait_event = 'SyncRep'");
        TestServer.awaitTrue("a commit that waits", () -> one.sql(waits).equals("1"));

        one.apply(new PostgresOrder.SetSynchronousStandbys("two"));

        assertThat(committed.await(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void synchronous_names_are_in_force_when_the_order_is_done_and_survive_the_agent() {
        TestServer one = server("one");
        one.bootstrap();
        one.configure(Map.of("synchronous_mode", true));

        assertThat(one.apply(new PostgresOrder.SetSynchronousStandbys("\"post-gres'2\"")))
                .isEqualTo(OrderResult.DONE);
        assertThat(one.primary().synchronousStandbyNames()).isEqualTo("\"post-gres'2\"");

        one.restartAgent();
        one.configure(Map.of("synchronous_mode", true));
        assertThat(one.primary().synchronousStandbyNames()).isEqualTo("\"post-gres'2\"");

        assertThat(one.apply(new PostgresOrder.SetSynchronousStandbys("")))
                .isEqualTo(OrderResult.DONE);
        assertThat(one.primary().synchronousStandbyNames()).isEmpty();
    }

    @Test
    void slots_follow_the_plan() {
        TestServer one = server("one");
        one.bootstrap();
        one.sql("SELECT pg_create_physical_replication_slot('old')");
        one.sql("SELECT pg_create_physical_replication_slot('foreign')");
        Map<String, SlotPlan.Wanted> wanted = new HashMap<>();
        wanted.put("two", wanted(new SlotDefinition.Physical(null)));
        if (hasOutputPlugin()) {
            wanted.put(
                    "change_data",
                    wanted(new SlotDefinition.Logical("postgres", "test_decoding", null)));
        }
        SlotPlan plan =
                new SlotPlan(
                        wanted,
                        List.of(new SlotDefinition.Matcher("foreign", null, null, null)),
                        false,
                        true);
        one.section.put("parameters", parameters(Map.of("wal_level", "logical")));
        one.manager.settings(one.settings());
        one.configure(Map.of());
        assertThat(one.primary().server().pendingRestart().reasons()).containsKey("wal_level");
        one.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
        assertThat(one.primary().server().pendingRestart().isPending()).isFalse();

        assertThat(one.apply(new PostgresOrder.SyncSlots(plan))).isEqualTo(OrderResult.DONE);

        assertThat(one.primary().server().slots().keySet())
                .containsAll(wanted.keySet())
                .contains("foreign")
                .doesNotContain("old");
        assertThat(Objects.requireNonNull(one.primary().server().slots().get("two")).position())
                .isNotNull();
    }

    private static SlotPlan.Wanted wanted(SlotDefinition definition) {
        return new SlotPlan.Wanted(definition, null, true);
    }

    /// Whether the server was built with `test_decoding`.
    boolean hasOutputPlugin() {
        return true;
    }

    @Test
    void a_standby_lowers_max_connections_after_the_primary_and_can_always_start() {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);
        PostgresTask.Restart restart = new PostgresTask.Restart(null, TestServer.PATIENCE);
        for (TestServer each : List.of(one, two)) {
            each.section.put(
                    "parameters",
                    parameters(Map.of("max_connections", 50, "max_worker_processes", 4)));
            each.manager.settings(each.settings());
            each.configure(Map.of());
        }

        two.succeed(restart);
        assertThat(two.sql("SHOW max_connections")).isEqualTo("100");
        assertThat(waiting(two)).containsEntry("max_connections", "50");

        two.succeed(FAST);
        one.succeed(restart);
        two.succeed(new PostgresTask.StartStandby(one.upstream(), false, TestServer.PATIENCE));
        two.awaitStreaming();
        two.await(
                "replay",
                s ->
                        s instanceof LocalPostgres.Standby b
                                && !b.replayed().isBefore(one.primary().position()));
        assertThat(two.sql("SHOW max_connections")).isEqualTo("100");

        two.succeed(restart);
        two.awaitStreaming();
        assertThat(two.sql("SHOW max_connections")).isEqualTo("50");
        assertThat(two.sql("SHOW max_worker_processes")).isEqualTo("4");
        assertThat(waiting(two)).isEmpty();
        assertThat(waiting(one)).isEmpty();
    }

    /// What waits for a restart, with the value that it will bring.
    private static Map<String, String> waiting(TestServer server) {
        Map<String, String> waiting = new TreeMap<>();
        Objects.requireNonNull(server.look().running())
                .pendingRestart()
                .reasons()
                .forEach((name, change) -> waiting.put(name, change.newValue()));
        return waiting;
    }

    @Test
    void an_equivalent_parameter_value_causes_no_pending_restart() {
        TestServer one = server("one");
        one.bootstrap();
        one.section.put(
                "parameters",
                Map.of(
                        "unix_socket_directories", folder.toString(),
                        "shared_buffers", "16384kB",
                        "wal_buffers", -1,
                        "archive_mode", "false",
                        "max_connections", "100"));
        one.manager.settings(one.settings());
        one.configure(Map.of());
        assertThat(one.primary().server().pendingRestart().reasons()).isEmpty();
    }

    @Test
    void a_missing_library_is_distinguished_from_installed_ones() {
        TestServer one = server("one");
        one.bootstrap();
        String libraries = "plpgsql, \"$libdir/plpgsql\", $libdir/plpgsql.so, gone";
        one.section.put(
                "parameters",
                Map.of(
                        "unix_socket_directories",
                        folder.toString(),
                        "shared_preload_libraries",
                        libraries));
        one.manager.settings(one.settings());
        one.configure(Map.of());
        assertThat(one.problems())
                .singleElement()
                .asString()
                .contains("shared_preload_libraries", "could not access file \"gone\"");
    }
}
