package io.tamada.pg.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.login.Logins;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class SqlProbeTest extends ServerFixture {

    @Test
    void a_probe_works_after_another_has_removed_the_prepared_statements() throws SQLException {
        TestServer one = server("one");
        one.bootstrap();
        Logins logins = Logins.of(one.serverSettings());
        SqlProbe probe = new SqlProbe();
        try (PersistentSession sql = new PersistentSession(_ -> Sql.open(logins.local()))) {
            assertThat(probe.probe(sql, TestServer.PATIENCE))
                    .isInstanceOf(SqlProbe.Result.Answered.class);

            sql.execute("DEALLOCATE ALL");

            assertThat(probe.probe(sql, TestServer.PATIENCE))
                    .isInstanceOf(SqlProbe.Result.Answered.class);
        }
    }
}
