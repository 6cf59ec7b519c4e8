package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which sessions a standby ends so that its replay goes on.
@Tag("integration")
class ReplayBlockersTest extends ServerFixture {
    private static final String SNAPSHOT = "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "BEGIN; SELECT count(*) FROM public.t | SELECT 1 | TRUNCATE public.t",
                SNAPSHOT + " | DELETE FROM public.t WHERE i < 50 | VACUUM public.t",
                "BEGIN; DECLARE c CURSOR FOR TABLE public.t; FETCH c | BEGIN; INSERT INTO public.t VALUES (0); ROLLBACK | VACUUM public.t"
            })
    void onlyTheSessionInTheWayEnds(String report, String change, String conflict)
            throws SQLException {
        TestServer primary =
                server("one", Map.of("parameters", parameters(Map.of("autovacuum", "off"))));
        TestServer standby =
                server(
                        "two",
                        Map.of(
                                "parameters",
                                parameters(Map.of("max_standby_streaming_delay", -1))));
        primary.bootstrap();
        primary.sql("CREATE TABLE public.t AS SELECT generate_series(1, 100) i");
        standby.cloneAndStart(primary);
        try (Connection elsewhere = session(standby, "template1", SNAPSHOT);
                Connection idle = session(standby, "postgres", "BEGIN; SELECT 1");
                Connection blocker = session(standby, "postgres", report)) {
            primary.sql(change);
            primary.sql(conflict);
            primary.sql("CREATE TABLE public.later ()");
            standby.await("the conflict", _ -> standby.manager.facts().recoveryConflict());

            assertThat(standby.apply(new PostgresOrder.ResumeReplay())).isEqualTo(OrderResult.DONE);

            TestServer.awaitTrue(
                    "replay",
                    () -> !standby.sql("SELECT to_regclass('public.later')").equals("null"));
            assertThat(List.of(blocker.isValid(60), idle.isValid(60), elsewhere.isValid(60)))
                    .containsExactly(false, true, true);
        }
    }

    private static Connection session(TestServer server, String database, String statements)
            throws SQLException {
        Connection connection = server.manager.connect(database, TestServer.PATIENCE);
        Sql.execute(connection, statements);
        return connection;
    }
}
