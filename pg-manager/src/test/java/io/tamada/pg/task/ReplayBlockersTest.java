package io.tamada.pg.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import io.tamada.pg.sql.Sql;
import io.tamada.testkit.internal.ManualTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which sessions a standby terminates so that replay continues, even with `track_activities =
/// off`.
@Tag("integration")
class ReplayBlockersTest extends ServerFixture {
    private static final String SNAPSHOT = "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1";
    private static final String PIN = "BEGIN; DECLARE c CURSOR FOR TABLE public.t; FETCH c";
    private static final String DEAD_ROW = "BEGIN; INSERT INTO public.t VALUES (0); ROLLBACK";

    private TestServer primary;
    private TestServer standby;

    @BeforeEach
    void start() {
        primary = server("one", Map.of("parameters", parameters(Map.of("autovacuum", "off"))));
        standby =
                server(
                        "two",
                        Map.of(
                                "parameters",
                                parameters(
                                        Map.of(
                                                "max_standby_streaming_delay",
                                                -1,
                                                "track_activities",
                                                false))));
        primary.bootstrap();
        primary.sql("CREATE TABLE public.t AS SELECT generate_series(1, 100) i");
        standby.cloneAndStart(primary);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "BEGIN; SELECT count(*) FROM public.t | SELECT 1 | TRUNCATE public.t",
                SNAPSHOT + " | DELETE FROM public.t WHERE i < 50 | VACUUM public.t",
                PIN + " | " + DEAD_ROW + " | VACUUM public.t"
            })
    void only_the_blocking_session_is_terminated(String report, String change, String conflict)
            throws SQLException {
        try (Connection elsewhere = session(standby, "template1", SNAPSHOT);
                Connection idle = session(standby, "postgres", "BEGIN; SELECT 1");
                Connection blocker = session(standby, "postgres", report)) {
            awaitConflict(change, conflict);

            // The policy repeats its order too.
            TestServer.awaitTrue(
                    "replay",
                    () ->
                            standby.apply(new PostgresOrder.ResumeReplay()).equals(OrderResult.DONE)
                                    && hasReplayed());

            assertThat(List.of(blocker.isValid(60), idle.isValid(60), elsewhere.isValid(60)))
                    .containsExactly(false, true, true);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void no_other_session_ends_while_a_process_is_slow_to_react(boolean startupIsSlow)
            throws SQLException, InterruptedException {
        try (Connection idle = session(standby, "postgres", "BEGIN; SELECT 1");
                Connection blocker = session(standby, "postgres", PIN)) {
            awaitConflict(DEAD_ROW, "VACUUM public.t");
            OsProcess slow =
                    standby.process(
                            startupIsSlow
                                    ? "SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'"
                                    : "SELECT " + Sql.one(blocker, "SELECT pg_backend_pid()"));
            ManualTime time = new ManualTime();
            ServerParts site = standby.site();
            ReplayBlockers blockers =
                    new ReplayBlockers(site.instance(time), site.sql, site.actions);
            slow.signal(Signal.STOP);
            try {
                TestServer.awaitTrue("the suspension", () -> !slow.isSleeping());
                for (int i = 0; i < 20; i++) {
                    assertThat(blockers.terminateNext()).isTrue();
                    time.advance(Duration.ofSeconds(2));
                }
            } finally {
                slow.signal(Signal.CONT);
                site.sql.close();
            }

            assertThat(idle.isValid(60)).isTrue();
        }
    }

    private void awaitConflict(String change, String conflict) {
        primary.sql(change);
        primary.sql(conflict);
        primary.sql("CREATE TABLE public.later ()");
        standby.await("the conflict", _ -> standby.manager.facts().recoveryConflict());
    }

    private boolean hasReplayed() {
        return !standby.sql("SELECT to_regclass('public.later')").equals("null");
    }

    private static Connection session(TestServer server, String database, String statements)
            throws SQLException {
        Connection connection = server.manager.connect(database, TestServer.PATIENCE);
        Sql.execute(connection, statements);
        return connection;
    }
}
