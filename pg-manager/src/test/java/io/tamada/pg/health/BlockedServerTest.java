package io.tamada.pg.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.ServerHealth;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import io.tamada.pg.server.Checkpoint;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.sql.Sql;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Servers that lock the agent out, accept nobody, or can't finish a checkpoint, a shutdown or a
/// promotion.
@Tag("integration")
@Tag("full")
class BlockedServerTest extends ServerFixture {

    private static final Map<String, ?> CHECKED_OFTEN = Map.of("primary_start_timeout", 10);
    private static final String CHECKPOINTER =
            "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'";
    private static final String CHECKPOINTS =
            "SELECT count(*) FROM pg_stat_activity WHERE query = 'CHECKPOINT'";

    private TestServer checked(Map<String, ?> settings) {
        TestServer server = server("one", settings);
        server.bootstrap();
        server.configure(CHECKED_OFTEN);
        server.primary();
        return server;
    }

    private static OsProcess postmaster(TestServer server) {
        return Objects.requireNonNull(OsProcess.of(server.postmasterPid()));
    }

    private static void promote(TestServer standby) {
        standby.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
    }

    @Test
    void a_hung_postmaster_is_noticed_though_the_session_works() {
        TestServer one = checked(Map.of());

        postmaster(one).signal(Signal.STOP);
        one.awaitConnections(Cause.NOT_ACCEPTING);
        assertThat(one.look()).isInstanceOf(LocalPostgres.Primary.class);

        postmaster(one).signal(Signal.CONT);
        one.awaitConnections(null);
    }

    @Test
    void a_hung_postmaster_is_noticed_while_the_password_is_refused() {
        TestServer one = checked(Map.of());
        one.sql("ALTER ROLE CURRENT_USER PASSWORD 'another'");
        one.awaitConnections(Cause.LOGIN_REFUSED);

        postmaster(one).signal(Signal.STOP);
        one.awaitConnections(Cause.NOT_ACCEPTING);

        postmaster(one).signal(Signal.CONT);
        one.awaitConnections(Cause.LOGIN_REFUSED);
    }

    @Test
    void a_server_whose_backends_can_not_start_accepts_nobody() {
        TestServer one = checked(Map.of());

        one.sql("ALTER DATABASE postgres SET session_preload_libraries = 'missing'");

        one.awaitConnections(Cause.NOT_ACCEPTING);
    }

    @Test
    void a_deleted_socket_file_affects_only_monitoring() throws IOException {
        TestServer one = checked(Map.of("use_unix_socket", true));

        Files.delete(folder.resolve(".s.PGSQL." + one.port));

        one.awaitConnections(Cause.MONITORING_FAILS);
    }

    @Test
    void a_rejected_password_is_known_after_the_first_probe() {
        TestServer one = checked(Map.of());
        assertThat(one.manager.wasPasswordRejected()).isFalse();
        one.sql("ALTER ROLE CURRENT_USER PASSWORD 'another'");
        one.restartAgent();

        one.await("the failed login", s -> s instanceof LocalPostgres.Unresponsive);

        assertThat(one.manager.wasPasswordRejected()).isTrue();
    }

    @Test
    void a_rule_that_locks_the_agent_out_is_reverted_without_a_login() {
        TestServer one = checked(Map.of());
        one.section.put("trial_start", false);
        Object good = one.section.put("pg_hba", List.of("host all all all reject"));
        one.manager.settings(one.settings());
        one.configure(CHECKED_OFTEN);
        one.awaitConnections(Cause.LOGIN_REFUSED);
        one.section.put("pg_hba", good);
        one.restartAgent();

        one.apply(new PostgresOrder.Configure(ClusterSettings.DEFAULT));

        one.await("the login", s -> s instanceof LocalPostgres.Primary);
    }

    @Test
    void one_checkpoint_is_in_flight_and_one_that_times_out_is_cancelled()
            throws InterruptedException {
        TestServer one = checked(Map.of());
        one.process(CHECKPOINTER).signal(Signal.STOP);

        assertThat(Checkpoint.run(one.site().logins.local(), Duration.ofSeconds(1), () -> false))
                .isFalse();
        TestServer.awaitTrue("the cancellation", () -> one.sql(CHECKPOINTS).equals("0"));

        TestServer.awaitTrue(
                "the alarm",
                () -> {
                    one.apply(new PostgresOrder.StartCheckpoint());
                    return one.problems().toString().contains("is making no progress");
                });
        assertThat(one.sql(CHECKPOINTS)).isEqualTo("1");
    }

    @Test
    void a_shutdown_that_a_frozen_session_blocks_becomes_immediate() throws SQLException {
        TestServer one = checked(Map.of("pg_ctl_timeout", 5));
        try (Connection client = one.connect(one.serverSettings().superuser)) {
            one.process("SELECT " + Sql.one(client, "SELECT pg_backend_pid()")).signal(Signal.STOP);

            one.succeed(FAST);
        }

        assertThat(one.stopped().control()).isNotNull().extracting(ControlData::shutdown).isNull();
    }

    @Test
    void a_frozen_standby_does_not_hold_up_the_shutdown() {
        TestServer one =
                server("one", Map.of("parameters", parameters(Map.of("wal_sender_timeout", 0))));
        TestServer two = server("two");
        one.bootstrap(two);
        two.process("SELECT pid FROM pg_stat_wal_receiver").signal(Signal.STOP);

        one.succeed(FAST);

        assertThat(one.stopped().control())
                .isNotNull()
                .extracting(ControlData::shutdown)
                .isNotNull();
    }

    @Test
    void
            without_process_titles_a_shutdown_ends_only_the_sender_of_a_standby_that_stopped_reading() {
        TestServer one =
                server(
                        "one",
                        Map.of(
                                "parameters",
                                parameters(
                                        Map.of(
                                                "wal_sender_timeout",
                                                0,
                                                "update_process_title",
                                                false))));
        TestServer frozen = server("frozen");
        TestServer healthy = server("healthy");
        one.bootstrap(frozen, healthy);
        frozen.process("SELECT pid FROM pg_stat_wal_receiver").signal(Signal.STOP);
        // More than the buffers of the connection hold.
        one.sql("SELECT pg_logical_emit_message(true, 'x', repeat('x', 50000000))");
        // Each commit wakes the sender, which then fills the rest of its buffer.
        for (int i = 0; i < 50; i++) {
            one.sql("SELECT pg_logical_emit_message(true, 'x', '')");
        }

        one.succeed(FAST);

        ControlData control = Objects.requireNonNull(one.stopped().control());
        assertThat(control.shutdown()).isNotNull();
        healthy.await(
                "the shutdown checkpoint",
                seen ->
                        seen instanceof LocalPostgres.Standby s
                                && s.position().isAfter(control.checkpoint()));
    }

    @Test
    void
            without_process_titles_a_receiver_that_is_slow_to_exit_does_not_force_an_immediate_shutdown() {
        TestServer one = server("one");
        TestServer two = server("two", withoutTitles());
        one.bootstrap(two);
        one.sql("CREATE TABLE public.t ()");
        TestServer.awaitTrue(
                "the table", () -> two.sql("SELECT to_regclass('public.t') IS NULL").equals("f"));
        OsProcess receiver = two.process("SELECT pid FROM pg_stat_wal_receiver");
        receiver.signal(Signal.STOP);
        CompletableFuture<Void> stop = CompletableFuture.runAsync(() -> two.succeed(FAST));

        Eventually.holdsFor("the shutdown goes on", Duration.ofSeconds(4), () -> !stop.isDone());
        receiver.signal(Signal.CONT);
        stop.join();

        assertThat(Objects.requireNonNull(two.stopped().control()).state())
                .isEqualTo(ControlData.State.SHUT_DOWN_IN_RECOVERY);
    }

    @Test
    void without_process_titles_any_client_may_be_logged_in_or_waiting_to_be() throws SQLException {
        TestServer one = checked(withoutTitles());
        try (Connection client = one.connect(one.serverSettings().superuser)) {
            OsProcess backend = one.process("SELECT " + Sql.one(client, "SELECT pg_backend_pid()"));
            List<OsProcess> processes = List.of(backend, one.process(CHECKPOINTER));

            assertThat(processes).filteredOn(ServerProcesses::isSession).containsOnly(backend);
            assertThat(processes).filteredOn(ServerProcesses::isLoginWaiting).containsOnly(backend);
            assertThat(processes).noneMatch(ServerProcesses::isLoginWaitingForLock);
        }
    }

    private Map<String, ?> withoutTitles() {
        return Map.of("parameters", parameters(Map.of("update_process_title", false)));
    }

    @Test
    void a_query_on_the_standby_does_not_hold_up_the_promotion() throws SQLException {
        TestServer one = server("one");
        TestServer two =
                server(
                        "two",
                        Map.of(
                                "parameters",
                                parameters(
                                        Map.of(
                                                "max_standby_streaming_delay",
                                                -1,
                                                "max_standby_archive_delay",
                                                -1))));
        one.bootstrap();
        one.sql("CREATE TABLE public.t (x int)");
        two.cloneAndStart(one);
        try (Connection reader = two.connect(two.serverSettings().superuser)) {
            Sql.execute(reader, "BEGIN; SELECT FROM public.t");
            one.sql("DROP TABLE public.t");
            TestServer.awaitTrue(
                    "the conflict",
                    () -> two.sql("SELECT count(*) FROM pg_locks WHERE NOT granted").equals("1"));

            promote(two);
        }

        assertThat(two.sql("SELECT to_regclass('public.t') IS NULL")).isEqualTo("t");
    }

    @Test
    void a_stalled_promotion_is_measured() {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);
        OsProcess startup =
                two.process("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'");
        startup.signal(Signal.STOP);
        CompletableFuture<Void> promotion = CompletableFuture.runAsync(() -> promote(two));

        two.await(
                "the stall",
                _ -> {
                    ServerHealth.Progress progress = two.manager.facts().health().progress();
                    return progress != null && progress.stalled().toSeconds() >= 3;
                });

        startup.signal(Signal.CONT);
        promotion.join();
    }

    @Test
    void a_recovery_that_makes_progress_outlasts_its_timeout() throws IOException {
        Path busy = Files.createFile(folder.resolve("busy"));
        Path started = folder.resolve("started");
        String copies =
                "touch %s; while test -e %s; do head -c 1000000 /dev/zero >/dev/null; sleep 0.1; done"
                        .formatted(started, busy);
        TestServer one = server("one");
        TestServer two =
                server("two", Map.of("recovery_conf", Map.of("recovery_end_command", copies)));
        one.bootstrap(two);
        CompletableFuture<TaskResult> promotion =
                CompletableFuture.supplyAsync(() ->
                        two.run(new PostgresTask.Promote(Leases.held(), Duration.ofSeconds(3))));
        TestServer.awaitTrue("the command", () -> Files.exists(started));

        Eventually.holdsFor(
                "the promotion goes on", Duration.ofSeconds(6), () -> !promotion.isDone());

        Files.delete(busy);
        assertThat(promotion.join().succeeded()).isTrue();
    }
}
