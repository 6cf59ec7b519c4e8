package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Problem;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A standby is restarted during a transaction with many subtransactions, and accepts no
/// connections until that ends.
@Tag("integration")
@Tag("full")
class ClosedStandbyTest extends ServerFixture {
    private TestServer primary;
    private TestServer standby;
    private Connection batch;

    @BeforeEach
    void restartDuringBatch() throws SQLException {
        primary = server("one");
        standby = server("two");
        primary.bootstrap(standby);
        primary.sql("CREATE TABLE public.t (i int)");
        batch = primary.connect(primary.settings().server().superuser);
        Sql.execute(batch, "BEGIN");
        Sql.execute(
                batch,
                "DO $$ BEGIN FOR i IN 1..100 LOOP BEGIN INSERT INTO public.t VALUES (i); EXCEPTION WHEN others THEN END; END LOOP; END $$");
        primary.sql("CHECKPOINT");
        Lsn end = primary.primary().position();
        standby.await(
                "the checkpoint",
                seen -> seen instanceof LocalPostgres.Standby s && !s.replayed().isBefore(end));
        standby.succeed(FAST);

        assertThat(
                        standby.run(
                                new PostgresTask.StartStandby(
                                        primary.upstream(),
                                        false,
                                        TestServer.PATIENCE.multipliedBy(10))))
                .isInstanceOf(TaskResult.StillStarting.class);
        standby.awaitStreaming();
    }

    @AfterEach
    void endBatch() {
        Sql.abort(batch);
    }

    private void awaitSamePosition() {
        standby.await(
                "the primary's position",
                seen ->
                        seen instanceof LocalPostgres.Standby s
                                && s.received().equals(primary.primary().position()));
    }

    @Test
    void itsPositionIsTheEndOfItsWal() throws InterruptedException {
        Random random = new Random(1);
        for (int i = 0; i < 12; i++) {
            primary.sql(
                    "SELECT pg_logical_emit_message(true, 'x', repeat('x', %d))"
                            .formatted(random.nextInt(1 << (3 + 2 * i))));
            if (i % 5 == 0) {
                primary.sql(
                        primary.primary().server().version() >= 100_000
                                ? "SELECT pg_switch_wal()"
                                : "SELECT pg_switch_xlog()");
            }
            awaitSamePosition();
        }

        assertThat(standby.manager.facts().refusesQueries()).isTrue();
        assertThat(standby.manager.currentProblems())
                .extracting(Problem::code)
                .contains(AlarmCode.STANDBY_REFUSES_QUERIES);
        assertThat(standby.manager.recheck(standby.look(), standby.soon()))
                .isInstanceOf(LocalPostgres.Standby.class);
    }

    @Test
    void itOpensWhenTheTransactionEnds() throws SQLException {
        Sql.execute(batch, "COMMIT");
        primary.sql("CHECKPOINT");

        standby.await(
                "connections",
                seen -> seen.running() != null && !standby.manager.facts().refusesQueries());

        assertThat(standby.sql("SELECT count(*) FROM public.t")).isEqualTo("100");
    }

    @Test
    void itIsPromotedWithItsCommitsAndItsSynchronousStandbys() {
        primary.sql("INSERT INTO public.t VALUES (0)");
        awaitSamePosition();
        assertThat(primary.manager.fence(primary.soon())).isTrue();
        standby.configure(Map.of("synchronous_mode", true));

        if (standby.apply(new PostgresOrder.Follow(Upstream.none(), false))
                instanceof OrderResult.NeedsRestart) {
            var _ = standby.run(new PostgresTask.Restart(Upstream.none(), TestServer.PATIENCE));
        }
        standby.await(
                "no stream", seen -> seen instanceof LocalPostgres.Standby s && !s.isStreaming());
        assertThat(standby.apply(new PostgresOrder.SetSynchronousStandbys("one")))
                .isEqualTo(OrderResult.DONE);
        standby.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));

        assertThat(standby.sql("SHOW synchronous_standby_names")).isEqualTo("one");
        assertThat(standby.sql("SELECT string_agg(i::text, ',') FROM public.t")).isEqualTo("0");
        assertThat(standby.primary().timeline()).isEqualTo(Timeline.of(2));
    }
}
