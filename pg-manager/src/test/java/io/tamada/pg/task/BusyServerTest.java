package io.tamada.pg.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.model.WalShortage;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.SlotPlan;
import io.tamada.pg.Scripts;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.LeaseGuard;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.RuntimeFiles;
import io.tamada.pg.os.Signal;
import io.tamada.pg.server.ProcessUsage;
import io.tamada.pg.server.ServerLog;
import io.tamada.pg.server.ServerProcesses;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The agent's operations on a server whose clients keep it busy or change its settings.
@Tag("integration")
@Tag("full")
class BusyServerTest extends ServerFixture {
    private static final String CHECKPOINTER =
            "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'";

    private static void writeSegments(TestServer server, int count) {
        for (int i = 0; i < count; i++) {
            server.sql("SELECT txid_current()");
            server.sql("SELECT pg_switch_wal()");
        }
    }

    private static Connection connect(TestServer server) throws SQLException {
        return server.connect(server.serverSettings().superuser);
    }

    private static CompletableFuture<Void> inBackground(Runnable work) {
        return CompletableFuture.runAsync(work, Thread::startVirtualThread);
    }

    @Test
    void a_rewind_fetches_the_wal_that_the_shutdown_has_removed() {
        Map<String, ?> settings = Map.of("parameters", parameters(Map.of("wal_keep_size", "16MB")));
        TestServer old = server("one", settings);
        TestServer leader = server("two", settings);
        old.bootstrap(leader);
        leader.sql("SELECT pg_create_physical_replication_slot('one', true)");
        String checkpoint =
                old.sql("SELECT pg_walfile_name(checkpoint_lsn) FROM pg_control_checkpoint()");
        writeSegments(old, 7);
        Lsn end = old.primary().position();
        leader.await(
                "all WAL",
                seen -> seen instanceof LocalPostgres.Standby s && !s.replayed().isBefore(end));
        leader.follow(Upstream.none());
        leader.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        leader.sql("CHECKPOINT");
        old.sql("CREATE TABLE public.lost (x int)");
        old.succeed(FAST);
        assertThat(old.data().resolve("pg_wal").resolve(checkpoint)).doesNotExist();

        old.succeed(new PostgresTask.Rewind(leader.upstream()));

        old.succeed(new PostgresTask.StartStandby(leader.upstream(), false, TestServer.PATIENCE));
        old.awaitStreaming();
        assertThat(old.sql("SELECT to_regclass('public.lost') IS NULL")).isEqualTo("t");
    }

    @Test
    void session_defaults_of_users_break_neither_a_clone_nor_a_rewind() {
        TestServer old = server("one");
        TestServer leader = server("two");
        old.bootstrap();
        int version = old.primary().server().version();
        List<String> limits = new ArrayList<>(List.of("statement_timeout"));
        if (version >= 140_000) {
            limits.add("idle_session_timeout");
        }
        if (version >= 170_000) {
            limits.add("transaction_timeout");
        }
        limits.forEach(limit -> old.sql("ALTER ROLE rewinder SET " + limit + " = 1"));
        limits.forEach(limit -> old.sql("ALTER ROLE repl SET " + limit + " = 1"));
        leader.cloneAndStart(old);
        leader.sql("SELECT pg_create_physical_replication_slot('one', true)");
        leader.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        leader.sql("CHECKPOINT");
        old.sql("CREATE TABLE public.lost (x int)");
        old.succeed(FAST);

        old.succeed(new PostgresTask.Rewind(leader.upstream()));

        old.succeed(new PostgresTask.StartStandby(leader.upstream(), false, TestServer.PATIENCE));
        old.awaitStreaming();
        assertThat(old.sql("SELECT to_regclass('public.lost') IS NULL")).isEqualTo("t");
    }

    /// The slots of the other members are not advanced beyond it.
    @Test
    void a_standby_reports_the_redo_point_of_its_restartpoint() {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);
        writeSegments(one, 2);
        one.sql("CHECKPOINT");
        Lsn redo = Lsn.parse(one.sql("SELECT redo_lsn FROM pg_control_checkpoint()"));
        writeSegments(one, 2);
        Lsn end = one.primary().position();
        two.await("all WAL", _ -> !two.standby().replayed().isBefore(end));
        assertThat(two.manager.facts().redo()).isLessThan(redo);

        two.sql("CHECKPOINT");

        two.await("the redo point", _ -> redo.equals(two.manager.facts().redo()));
    }

    /// The kernel shows when it will next probe each connection, in hundredths of a second.
    @Test
    void a_standby_and_its_tools_probe_their_source() throws IOException {
        TestServer one = server("one");
        Path arguments = folder.resolve("arguments");
        Path wrapper =
                Scripts.write(
                        folder,
                        "basebackup",
                        "echo \"$@\" >'%s'; exec '%s/pg_basebackup' \"$@\""
                                .formatted(arguments, one.section.get("bin_dir")));
        TestServer two =
                server(
                        "two",
                        Map.of(
                                "bin_dir",
                                String.valueOf(one.section.get("bin_dir")),
                                "bin_name",
                                Map.of("pg_basebackup", wrapper.toString())));
        one.bootstrap(two);
        String receiver =
                ":%04X 0100007F:%04X "
                        .formatted(
                                Integer.parseInt(
                                        one.sql(
                                                "SELECT client_port FROM pg_stat_replication WHERE application_name = 'two'")),
                                one.port);

        TestServer.awaitTrue(
                "a probe within 10 s",
                () ->
                        lines(Path.of("/proc/net/tcp")).stream()
                                .filter(line -> line.contains(receiver))
                                .map(line -> line.strip().split(" +", -1)[5])
                                .anyMatch(timer ->
                                        timer.startsWith("02:")
                                                && Long.parseLong(timer.substring(3), 16) <= 1000));
        assertThat(Files.readString(arguments))
                .contains("keepalives_idle=10", "connect_timeout=30");
    }

    @Test
    void the_slot_of_an_absent_member_is_released_with_its_wal_sender() {
        // No disk has room for two such checkpoints.
        TestServer one =
                server(
                        "one",
                        Map.of(
                                "parameters",
                                parameters(
                                        Map.of(
                                                "max_wal_size",
                                                "2047TB",
                                                "wal_keep_size",
                                                "16MB",
                                                "wal_sender_timeout",
                                                0))));
        TestServer two = server("two");
        one.bootstrap(two);
        one.primary();
        assertThat(one.manager.facts().walShortage()).isNull();
        two.process("SELECT pid FROM pg_stat_wal_receiver").signal(Signal.STOP);
        writeSegments(one, 6);
        one.sql("CHECKPOINT");

        Lsn slot = one.primary().server().slots().values().iterator().next().position();
        WalShortage shortage = one.manager.facts().walShortage();
        assertThat(shortage).isNotNull();
        assertThat(
                        Objects.requireNonNull(shortage)
                                .neededFrom()
                                .minus(Objects.requireNonNull(slot)))
                .isGreaterThan(64L << 20);

        one.await(
                "no slot",
                seen -> {
                    assertThat(
                                    one.apply(
                                            new PostgresOrder.SyncSlots(
                                                    new SlotPlan(
                                                            Map.of(),
                                                            List.of(),
                                                            false,
                                                            true,
                                                            Set.of("two"),
                                                            false))))
                            .isEqualTo(OrderResult.DONE);
                    return seen instanceof LocalPostgres.Primary p && p.server().slots().isEmpty();
                });
    }

    @Test
    void commits_do_not_wait_for_a_busy_checkpointer() {
        TestServer one = server("one");
        one.bootstrap();
        one.configure(Map.of("synchronous_mode", true));
        TestServer.awaitTrue(
                "the names",
                () ->
                        one.apply(new PostgresOrder.SetSynchronousStandbys("two"))
                                .equals(OrderResult.DONE));
        one.primary();
        one.process(CHECKPOINTER).signal(Signal.STOP);
        CompletableFuture<Void> waiting =
                inBackground(() -> one.sql("CREATE TABLE public.t (i int)"));
        TestServer.awaitTrue(
                "the wait",
                () ->
                        one.sql(
                                        "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
                                .equals("1"));

        assertThat(one.apply(new PostgresOrder.SetSynchronousStandbys("")))
                .isEqualTo(OrderResult.DONE);
        one.primary();

        assertThat(waiting).succeedsWithin(TestServer.PATIENCE);
        one.sql("INSERT INTO public.t VALUES (1)");
    }

    @Test
    void refused_logins_do_not_count_as_shutdown_progress() throws SQLException {
        TestServer one =
                server(
                        "one",
                        Map.of(
                                "pg_ctl_timeout",
                                3,
                                "parameters",
                                parameters(
                                        Map.of(
                                                "logging_collector",
                                                true,
                                                "log_connections",
                                                "on",
                                                "log_line_prefix",
                                                "x".repeat(2000)))));
        one.bootstrap();
        AtomicBoolean over = new AtomicBoolean();
        Sql.Target target = one.site().logins.local();
        try (Connection client = connect(one)) {
            one.process("SELECT " + Sql.one(client, "SELECT pg_backend_pid()")).signal(Signal.STOP);
            var _ =
                    inBackground(() -> {
                        while (!over.get()) {
                            try {
                                Sql.open(target).close();
                            } catch (SQLException _) {
                                TestServer.pause();
                            }
                        }
                    });

            assertThat(inBackground(() -> one.succeed(FAST))).succeedsWithin(TestServer.PATIENCE);
        } finally {
            over.set(true);
        }
    }

    @Test
    void logins_behind_a_locked_catalog_do_not_pile_up_and_are_no_outage() throws SQLException {
        TestServer one = server("one");
        one.bootstrap();
        one.configure(
                Map.of("primary_start_timeout", 0, "ttl", 10, "loop_wait", 1, "retry_timeout", 4));
        ServerParts site = one.site();
        try (Connection maintenance = connect(one)) {
            Sql.execute(maintenance, "BEGIN; LOCK pg_class");
            for (int i = 0; i < 4; i++) {
                assertThatThrownBy(() ->
                                Sql.open(site.logins.local().withTimeout(Duration.ofSeconds(1))))
                        .isInstanceOfSatisfying(
                                SQLException.class,
                                e -> assertThat(Sql.isLoginTimeout(e)).isTrue());
            }
            assertThat(ServerProcesses.all(site.postmaster))
                    .filteredOn(ServerProcesses::isLoginWaiting)
                    .hasSize(1);

            one.await(
                    "several checks",
                    _ -> {
                        var failure = one.manager.facts().health().connections();
                        assertThat(failure == null ? null : failure.cause())
                                .isNotEqualTo(Cause.NOT_ACCEPTING);
                        return failure != null
                                && failure.detail().contains("Connection attempt timed out")
                                && failure.elapsed().toSeconds() >= 8;
                    });
            assertThat(ServerProcesses.all(site.postmaster))
                    .filteredOn(ServerProcesses::isLoginWaiting)
                    .hasSizeLessThanOrEqualTo(2);
        }

        one.awaitConnections(null);
        assertThat(one.sql("SELECT 1")).isEqualTo("1");
    }

    @Test
    void a_login_trigger_stops_neither_the_agent_nor_a_rewind() throws SQLException {
        TestServer one = server("one");
        one.bootstrap();
        Assumptions.assumeTrue(
                one.primary().server().version() >= 170_000, "login triggers need PostgreSQL 17");
        one.sql(
                "CREATE FUNCTION public.refuse() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'closed'; END $$");
        one.sql("CREATE EVENT TRIGGER refuse ON login EXECUTE FUNCTION public.refuse()");

        one.restartAgent();

        assertThat(one.primary().checkpointed()).isTrue();
        ServerParts site = one.site();
        try (RemoteSession session =
                site.logins.open(site.logins.asRewind(site.logins.localAddress(false)))) {
            assertThat(
                            session.one(
                                    "SELECT current_user || ' ' || current_setting('synchronous_commit')"))
                    .isEqualTo("rewinder local");
        }
    }

    @Test
    void sessions_that_overload_the_host_get_a_lower_priority() throws Exception {
        TestServer one = server("one");
        one.bootstrap();
        int count = 8 * Runtime.getRuntime().availableProcessors() + 3;
        Assumptions.assumeTrue(count < 90, "too many CPUs to overload");
        List<Connection> clients = new ArrayList<>();
        List<OsProcess> backends = new ArrayList<>();
        OsProcess checkpointer = one.process(CHECKPOINTER);
        int usual = nice(checkpointer);
        one.primary();
        Path record = RuntimeFiles.backend(one.data());
        assertThat(
                        one.sql(
                                "SELECT state FROM pg_stat_activity WHERE pid = "
                                        + lines(record).getFirst()))
                .isEqualTo("idle");
        for (int i = 0; i < count; i++) {
            clients.add(connect(one));
            backends.add(
                    Objects.requireNonNull(
                            OsProcess.of(
                                    Long.parseLong(
                                            String.valueOf(
                                                    Sql.one(
                                                            clients.getLast(),
                                                            "SELECT pg_backend_pid()"))))));
        }
        // The agent's backend is seldom runnable, so a busy one takes its place.
        OsProcess agents = backends.removeLast();
        Files.writeString(record, agents.pid() + "\n");
        clients.forEach(client ->
                Thread.startVirtualThread(() -> {
                    try {
                        Sql.execute(client, "DO $$ BEGIN LOOP END LOOP; END $$");
                    } catch (SQLException _) {
                        // The server has been stopped.
                    }
                }));

        try (LeaseGuard _ =
                LeaseGuard.start(LeaseGuard.Mode.ON, one.data(), "postgres", TestServer.TIME)) {
            TestServer.awaitTrue(
                    "lower priorities",
                    () -> {
                        assertThat(backends)
                                .noneMatch(backend -> ProcessUsage.of(backend).isStopped());
                        return backends.stream().allMatch(backend -> nice(backend) >= 10);
                    });
        }

        assertThat(List.of(nice(checkpointer), nice(agents))).containsOnly(usual);
    }

    private static int nice(OsProcess process) {
        String stat = lines(Path.of("/proc", Long.toString(process.pid()), "stat")).getFirst();
        return Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[16]);
    }

    @Test
    void autovacuum_ends_before_the_checkpoints_of_a_shutdown() {
        TestServer server =
                server(
                        "vacuumed",
                        Map.of("parameters", parameters(Map.of("autovacuum_naptime", 1))));
        server.bootstrap();
        server.sql(
                "CREATE TABLE public.slow WITH (autovacuum_vacuum_cost_delay = 100, autovacuum_vacuum_cost_limit = 1) AS SELECT generate_series(1, 200000)");
        TestServer.awaitTrue(
                "a worker",
                () ->
                        !server.sql(
                                        "SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'autovacuum:%slow%'")
                                .equals("0"));
        // The shutdown begins only when the worker has gone, or after a minute.
        String waits =
                "for i in $(seq 600); do grep -q 'terminating autovacuum' '%s' && break; sleep 0.1; done"
                        .formatted(ServerLog.file(server.site().settings, server.site().data));
        server.section.put("before_stop", Scripts.write(folder, "waits", waits).toString());
        server.restartAgent();
        server.primary();

        server.succeed(FAST);

        assertThat(
                        String.join(
                                "\n",
                                lines(ServerLog.file(server.site().settings, server.site().data))))
                .containsSubsequence("terminating autovacuum", "received fast shutdown");
    }
}
