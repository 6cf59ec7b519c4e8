package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.LocalPostgres.Standby;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.SlotDefinition;
import io.tamada.ha.model.SlotFacts;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.login.ToolLogin;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Behaviour that does not depend on the PostgreSQL version, tested only with the version on the
/// PATH.
@Tag("integration")
class ServerManagementTest extends ServerFixture {

    @Test
    void the_servers_output_does_not_fill_the_disk() throws IOException {
        TestServer one = server("one");
        Path log = folder.resolve("server.log");
        one.section.put("server_log", log.toString());
        one.restartAgent();
        one.bootstrap();
        long size = 100L << 20;
        try (var file = new RandomAccessFile(log.toFile(), "rw")) {
            file.setLength(size);
        }

        // This starts the periodic work.
        assertThat(one.look().running()).isNotNull();

        TestServer.awaitTrue("a small file", () -> log.toFile().length() < size);
        assertThat(folder.resolve("server.log.1")).hasSize(32 << 20);
        one.sql("SELECT pg_reload_conf()");
        TestServer.awaitTrue(
                "what the server says now",
                () -> lines(log).stream().anyMatch(line -> line.contains("SIGHUP")));
    }

    @Test
    void a_standby_is_not_promoted_without_the_lease() {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);

        TaskResult result = two.run(new PostgresTask.Promote(Leases.lost(), TestServer.PATIENCE));

        assertThat(result).isInstanceOf(TaskResult.Failed.class);
        assertThat(two.look()).isInstanceOf(LocalPostgres.Standby.class);
    }

    @Test
    void a_standby_is_not_promoted_if_the_lease_expires_while_the_promote_file_is_written() {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);
        Path order = two.data().resolve("promote");

        TaskResult result =
                two.run(
                        new PostgresTask.Promote(
                                Leases.heldUntil(() -> Files.exists(order)), TestServer.PATIENCE));

        assertThat(result).isInstanceOf(TaskResult.Failed.class);
        assertThat(order).doesNotExist();
        assertThat(two.look()).isInstanceOf(LocalPostgres.Standby.class);
    }

    /// As by a standby that hangs, where `wal_sender_timeout` is off.
    @Test
    void a_hung_standby_does_not_block_a_restart_forever() throws Exception {
        TestServer one = server("one", Map.of("pg_ctl_timeout", 2));
        TestServer two = server("two");
        one.bootstrap(two);
        one.sql("ALTER SYSTEM SET wal_sender_timeout TO 0");
        one.sql("SELECT pg_reload_conf()");
        OsProcess receiver =
                Objects.requireNonNull(
                        OsProcess.of(
                                Long.parseLong(two.sql("SELECT pid FROM pg_stat_wal_receiver"))));
        assertThat(receiver.signal(Signal.STOP)).isTrue();
        long before = one.postmasterPid();
        Thread restart =
                Thread.ofVirtual()
                        .start(() ->
                                one.run(new PostgresTask.Restart(null, Duration.ofSeconds(2))));

        assertThat(restart.join(TestServer.PATIENCE)).isTrue();

        one.await("another server", s -> s instanceof LocalPostgres.Primary);
        assertThat(one.postmasterPid()).isNotEqualTo(before);
        receiver.signal(Signal.CONT);
    }

    @Test
    void a_frozen_server_is_unresponsive_and_can_be_fenced() throws Exception {
        TestServer one = server("one");
        one.bootstrap();
        one.look();
        for (OsProcess process : OsProcess.workingIn(one.data(), List.of("postgres"))) {
            process.signal(Signal.STOP);
        }

        LocalPostgres.Unresponsive frozen = (LocalPostgres.Unresponsive) one.look();
        assertThat(frozen.wasPrimary()).isTrue();
        assertThat(frozen.mayAcceptWrites()).isTrue();
        assertThat(((LocalPostgres.Unresponsive) one.look()).elapsed()).isPositive();
        assertThat(one.manager.fence(one.soon())).isTrue();
        assertThat(OsProcess.workingIn(one.data(), List.of("postgres"))).isEmpty();
        assertThat(((LocalPostgres.Stopped) one.look()).crashed()).isFalse();
    }

    /// Its own pid file is the first thing that an ending server removes.
    @Test
    void a_server_without_its_pid_file_has_not_ended_yet() throws Exception {
        TestServer one = server("one");
        one.bootstrap();
        assertThat(one.look()).isInstanceOf(LocalPostgres.Primary.class);
        OsProcess server = Objects.requireNonNull(OsProcess.of(one.postmasterPid()));
        Files.delete(one.data().resolve("postmaster.pid"));

        assertThat(one.look()).matches(s -> s.mayAcceptWrites());

        server.signal(Signal.QUIT);
        assertThat(one.stopped().crashed()).isTrue();
    }

    /// How much WAL it has shows only when it has replayed all of it.
    @Test
    void a_standby_reports_that_it_is_still_replaying_its_local_wal() {
        TestServer one = server("one");
        TestServer two =
                server("two", Map.of("recovery_conf", Map.of("recovery_min_apply_delay", "1h")));
        one.bootstrap(two);
        one.sql("CREATE TABLE public.t ()");
        // The end of a record, which replay can reach: the flush position may lie inside one.
        Lsn written = Lsn.parse(one.sql("SELECT pg_switch_wal()"));
        two.await("the WAL", s -> s instanceof Standby b && !b.position().isBefore(written));
        two.succeed(FAST);
        two.succeed(new PostgresTask.StartStandby(Upstream.none(), false, TestServer.PATIENCE));

        assertThat(two.look()).matches(s -> s instanceof Standby b && b.isReplayingLocalWal());
        assertThat(two.manager.facts().delaysReplay()).isTrue();

        two.sql("ALTER SYSTEM SET recovery_min_apply_delay = 0");
        two.sql("SELECT pg_reload_conf()");
        LocalPostgres ready =
                two.await("the end", s -> s instanceof Standby b && !b.isReplayingLocalWal());
        assertThat(((Standby) ready).position()).isGreaterThanOrEqualTo(written);
        assertThat(two.manager.facts().delaysReplay()).isFalse();
    }

    @Test
    void a_delayed_standby_distinguishes_a_pause_for_a_parameter_from_a_manual_pause() {
        TestServer one = server("one");
        TestServer two =
                server("two", Map.of("recovery_conf", Map.of("recovery_min_apply_delay", "1ms")));
        one.bootstrap(two);
        assumeTrue(Integer.parseInt(one.sql("SHOW server_version_num")) >= 140_000);
        two.sql("SELECT pg_wal_replay_pause()");
        two.await("the pause", s -> s instanceof Standby b && b.replayPaused());
        assertThat(two.manager.facts().delaysReplay()).isTrue();
        two.sql("SELECT pg_wal_replay_resume()");

        one.section.put("parameters", parameters(Map.of("max_connections", 150)));
        one.manager.settings(one.settings());
        one.configure(Map.of());
        one.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));

        two.await(
                "the pause for max_connections",
                s ->
                        s instanceof Standby b
                                && b.replayPaused()
                                && !two.manager.facts().delaysReplay());
    }

    @Test
    void a_concurrent_probe_neither_blocks_a_restart_nor_reports_a_crash() throws Exception {
        TestServer one = server("one");
        one.bootstrap();
        AtomicBoolean goesOn = new AtomicBoolean(true);
        Set<Boolean> crashed = ConcurrentHashMap.newKeySet();
        Thread onlooker =
                Thread.ofPlatform()
                        .start(() -> {
                            while (goesOn.get()) {
                                if (one.look() instanceof LocalPostgres.Stopped stopped) {
                                    crashed.add(stopped.crashed());
                                }
                            }
                        });
        try {
            for (int i = 0; i < 5; i++) {
                one.succeed(FAST);
                TestServer.awaitTrue("somebody to see it down", () -> !crashed.isEmpty());
                one.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
            }
        } finally {
            goesOn.set(false);
            onlooker.join();
        }
        assertThat(crashed).containsExactly(false);
    }

    @Test
    void a_base_backup_does_not_use_the_member_name_as_application_name() throws Exception {
        TestServer one = server("one");
        one.bootstrap();
        ServerParts site = one.site();
        try (ToolLogin login =
                site.logins.forTool(
                        site.logins.localAddress(false),
                        one.serverSettings().replication,
                        "postgres")) {
            assertThat(login.conninfo()).doesNotContain("application_name=one");
        }
    }

    @Test
    void a_primary_started_by_a_new_agent_keeps_its_synchronous_standbys() {
        TestServer one = server("one");
        one.bootstrap();
        one.configure(Map.of("synchronous_mode", true));
        one.apply(new PostgresOrder.SetSynchronousStandbys("\"two\""));
        assertThat(one.manager.fence(one.soon())).isTrue();

        one.restartAgent();
        one.succeed(new PostgresTask.StartPrimary(TestServer.PATIENCE));
        assertThat(one.primary().synchronousStandbyNames()).isEqualTo("\"two\"");
        one.configure(Map.of("synchronous_mode", true));
        assertThat(one.primary().synchronousStandbyNames()).isEqualTo("\"two\"");

        one.configure(Map.of());
        assertThat(one.primary().synchronousStandbyNames()).isEqualTo("\"two\"");
        one.apply(new PostgresOrder.SetSynchronousStandbys(""));
        assertThat(one.primary().synchronousStandbyNames()).isEmpty();
    }

    @Test
    void slots_on_a_standby_advance_to_the_planned_position() {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);
        assertThat(two.apply(slot("three", null))).isEqualTo(OrderResult.DONE);
        one.sql("CREATE TABLE public.t AS SELECT 1 AS x");
        Lsn position = one.primary().position();
        two.await(
                "replay",
                s -> s instanceof LocalPostgres.Standby b && !b.replayed().isBefore(position));

        assertThat(two.apply(slot("three", position))).isEqualTo(OrderResult.DONE);

        assertThat(two.standby().server().slots().get("three"))
                .extracting(SlotFacts::position)
                .isEqualTo(position);
    }

    private static PostgresOrder slot(String name, @Nullable Lsn position) {
        SlotPlan.Wanted wanted =
                new SlotPlan.Wanted(new SlotDefinition.Physical(null), position, false);
        return new PostgresOrder.SyncSlots(
                new SlotPlan(Map.of(name, wanted), List.of(), false, true));
    }

    @Test
    void configuration_files_may_be_elsewhere_and_include_a_custom_file() throws IOException {
        Path own = folder.resolve("own.conf");
        Files.writeString(own, "work_mem = 3MB\nmaintenance_work_mem = 33MB\n");
        TestServer one =
                server(
                        "one",
                        Map.of(
                                "config_dir",
                                folder.resolve("etc").toString(),
                                "custom_conf",
                                own.toString(),
                                "pg_ident",
                                List.of("people alice super"),
                                "parameters",
                                parameters(Map.of("work_mem", "5MB"))));
        one.bootstrap();
        assertThat(one.sql("SHOW config_file")).startsWith(folder.resolve("etc").toString());
        assertThat(one.sql("SHOW maintenance_work_mem")).isEqualTo("33MB");
        assertThat(one.sql("SHOW work_mem")).isEqualTo("5MB");
        assertThat(one.sql("SELECT pg_username FROM pg_ident_file_mappings")).isEqualTo("super");

        // What must be equal on all members nobody can change on one of them.
        one.sql("ALTER SYSTEM SET max_connections TO 30");
        one.sql("ALTER SYSTEM SET work_mem TO '6MB'");
        one.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
        assertThat(one.sql("SHOW max_connections")).isEqualTo("100");
        assertThat(one.sql("SHOW work_mem")).isEqualTo("6MB");
    }

    @Test
    void the_agent_can_connect_over_a_unix_socket() {
        TestServer one = server("one", Map.of("use_unix_socket", true));
        one.bootstrap();
        assertThat(one.look()).isInstanceOf(LocalPostgres.Primary.class);
        assertThat(one.site().logins.local().address().host()).isEqualTo(folder.toString());
    }

    @Test
    void a_port_in_use_is_reported_in_one_sentence() throws IOException {
        TestServer one = server("one");
        one.bootstrap();
        one.succeed(FAST);
        try (var _ = new ServerSocket(one.port, 1, InetAddress.getLoopbackAddress())) {
            TaskResult.Failed failed =
                    (TaskResult.Failed) one.run(new PostgresTask.StartPrimary(TestServer.PATIENCE));
            assertThat(failed.problem())
                    .contains("exited during startup")
                    .contains("could not bind");
        }
        assertThat(((LocalPostgres.Stopped) one.look()).lastFailure()).contains("could not bind");
    }

    @Test
    void foreign_files_are_not_touched() throws IOException {
        TestServer one = server("one");
        Files.createDirectories(one.data());
        Files.writeString(one.data().resolve("thesis.txt"), "years of work");

        assertThat(one.run(new PostgresTask.Initialize())).isInstanceOf(TaskResult.Failed.class);
        assertThat(
                        one.run(
                                new PostgresTask.Clone(
                                        new Upstream.Member(one.name, "postgres://127.0.0.1:1/x"),
                                        true)))
                .isInstanceOf(TaskResult.Failed.class);
        assertThat(((LocalPostgres.NoData) one.look()).problem()).contains("thesis.txt");
        assertThat(one.data().resolve("thesis.txt")).exists();
    }

    @Test
    void a_cancelled_clone_leaves_nothing_behind() throws Exception {
        TestServer one = server("one");
        one.bootstrap();
        Path method = folder.resolve("slow.sh");
        Files.writeString(
                method,
                "#!/bin/sh\ntouch '"
                        + folder
                        + "/begun'\nsleep 600 & echo $! > '"
                        + folder
                        + "/child'\nwait\n");
        Files.setPosixFilePermissions(method, PosixFilePermissions.fromString("rwx------"));
        TestServer two =
                server(
                        "two",
                        Map.of(
                                "create_replica_methods",
                                List.of("slow"),
                                "slow",
                                Map.of("command", method.toString())));
        List<TaskResult> results = new CopyOnWriteArrayList<>();
        Thread task =
                Thread.ofVirtual()
                        .start(() ->
                                results.add(
                                        two.run(new PostgresTask.Clone(one.upstream(), false))));
        TestServer.awaitTrue(
                "the method to begin", () -> !lines(folder.resolve("child")).isEmpty());

        task.interrupt();

        assertThat(task.join(Duration.ofSeconds(30))).isTrue();
        long child = Long.parseLong(Files.readString(folder.resolve("child")).strip());
        TestServer.awaitTrue("the method's child to end", () -> OsProcess.of(child) == null);
        assertThat(results).containsExactly(new TaskResult.Cancelled());
        assertThat(two.look()).isEqualTo(new LocalPostgres.NoData(null));
    }

    @Test
    void the_dynamic_configuration_decides_the_settings() {
        TestServer one = server("one");
        one.bootstrap();
        PostgresManager manager =
                new PostgresManager(
                        one.settings(),
                        TestServer.TIME,
                        cluster -> {
                            var merged =
                                    PostgresSettings.merge(
                                            cluster.document().section("postgresql"),
                                            ConfigDocument.of(one.section));
                            return PostgresSettings.of(
                                    "test", one.name, merged, ConfigDocument.EMPTY);
                        });
        one.manager.close();
        one.manager = manager;

        one.configure(
                Map.of(
                        "postgresql",
                        Map.of("parameters", Map.of("work_mem", "7MB", "max_connections", 150))));

        assertThat(one.sql("SHOW work_mem")).isEqualTo("7MB");
        assertThat(one.primary().server().pendingRestart().reasons())
                .containsOnlyKeys("max_connections");
        assertThat(ClusterSettings.DEFAULT.paused()).isFalse();
        assertThat(one.apply(new PostgresOrder.AssumeRole(MemberRole.PRIMARY)))
                .isEqualTo(OrderResult.DONE);
    }

    @Test
    void a_manager_with_local_settings_alone_applies_dynamic_parameters() {
        TestServer one = server("one");
        one.bootstrap();
        Map<String, ?> parameters =
                Map.of("work_mem", "7MB", "max_connections", 150, "shared_buffers", "32MB");

        one.configure(Map.of("postgresql", Map.of("parameters", parameters)));

        assertThat(one.sql("SHOW work_mem")).isEqualTo("7MB");
        assertThat(one.primary().server().pendingRestart().reasons())
                .containsOnlyKeys("max_connections");

        one.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));

        assertThat(one.sql("SHOW max_connections")).isEqualTo("150");
        assertThat(one.sql("SHOW shared_buffers")).as("the local value").isEqualTo("16MB");

        one.configure(Map.of());

        assertThat(one.sql("SHOW work_mem")).isEqualTo("4MB");
    }
}
