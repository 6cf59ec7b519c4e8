package io.tamada.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.guard.Leases;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The version-dependent tests on PostgreSQL 12.
@Tag("full")
@Tag("versions")
class Postgres12Test extends RealPostgresTest {

    @Override
    protected Map<String, ?> version() {
        return UnpackedServer.settings("12");
    }

    /// The last version that doesn't look at the order to promote while its replay is paused.
    @Test
    void a_standby_whose_replay_is_paused_is_promoted() {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);
        two.sql("SELECT pg_wal_replay_pause()");
        one.sql("CREATE TABLE public.t (x int)");
        one.succeed(FAST);

        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        assertThat(two.sql("SELECT count(*) FROM public.t")).isEqualTo("0");
    }
}
