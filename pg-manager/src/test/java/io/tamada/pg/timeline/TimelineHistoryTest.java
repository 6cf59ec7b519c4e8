package io.tamada.pg.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A timeline that nobody followed is forgotten with its data, and its number is given out again.
@Tag("integration")
class TimelineHistoryTest extends ServerFixture {

    @Test
    void a_primary_reports_where_its_current_timeline_began() {
        TestServer one = server("one");
        TestServer two = server("two");
        one.bootstrap(two);
        LocalPostgres.Primary first = promoted(two);

        two.succeed(new PostgresTask.Reinitialize(one.upstream(), false));
        two.succeed(new PostgresTask.StartStandby(one.upstream(), false, TestServer.PATIENCE));
        LocalPostgres.Primary second = promoted(two);

        assertThat(second.server().timeline()).isEqualTo(first.server().timeline());
        assertThat(second.history()).isNotNull().isNotEqualTo(first.history());
    }

    private static LocalPostgres.Primary promoted(TestServer server) {
        server.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        return server.primary();
    }
}
