package io.tamada.pg.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.ServerHealth.Cause;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.ServerParts;
import io.tamada.pg.TestServer;
import io.tamada.pg.guard.Leases;
import io.tamada.pg.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A server whose clients have taken every connection.
@Tag("integration")
class FullServerTest extends ServerFixture {

    /// Takes so few connections that a test can have them all soon.
    private TestServer narrowServer(String name) {
        return server(
                name,
                Map.of("parameters", parameters(Map.of("fsync", false, "max_connections", 25))));
    }

    @Test
    void a_new_agent_monitors_and_reconfigures_without_a_free_connection() throws Exception {
        TestServer one = narrowServer("one");
        one.bootstrap();
        one.section.put("parameters", parameters(Map.of("work_mem", "7MB", "max_connections", 25)));
        List<Connection> clients = allConnections(one);

        assertThat(one.primary().server().senders()).isEmpty();
        one.configure(Map.of("synchronous_mode", true));
        assertThat(one.apply(new PostgresOrder.SetSynchronousStandbys("two")))
                .isEqualTo(OrderResult.DONE);

        assertThat(Sql.one(clients.getFirst(), "SHOW work_mem")).isEqualTo("7MB");
        assertThat(one.primary().synchronousStandbyNames()).isEqualTo("two");
        one.awaitConnections(Cause.NO_FREE_CONNECTION);

        clients.forEach(Sql::closeQuietly);
        one.awaitConnections(null);
        one.primary();
        TestServer.awaitTrue(
                "the WAL sender to be free",
                () -> one.sql("SELECT count(*) FROM pg_stat_replication").equals("0"));
    }

    @Test
    void a_standby_follows_and_is_promoted_without_a_free_connection() {
        TestServer one = narrowServer("one");
        TestServer two = narrowServer("two");
        one.bootstrap(two);
        List<Connection> clients = new ArrayList<>();
        fill(clients, two.site());

        assertThat(two.apply(new PostgresOrder.Follow(Upstream.none(), false)))
                .isEqualTo(OrderResult.DONE);
        two.succeed(new PostgresTask.Promote(Leases.held(), TestServer.PATIENCE));
        two.apply(new PostgresOrder.StartCheckpoint());

        two.await("the checkpoint", s -> s instanceof LocalPostgres.Primary p && p.checkpointed());
        clients.forEach(Sql::closeQuietly);
    }

    /// Takes all connections that there are, from a new agent with the settings of now.
    private static List<Connection> allConnections(TestServer server) {
        server.restartAgent();
        ServerParts site = server.site();
        List<Connection> clients = new ArrayList<>();
        // The session of the agent before may still be ending.
        TestServer.awaitTrue(
                "a server that is full",
                () -> {
                    fill(clients, site);
                    return others(clients) == 0;
                });
        return clients;
    }

    /// Takes all connections that there are.
    private static void fill(List<Connection> clients, ServerParts site) {
        try {
            while (true) {
                clients.add(Sql.open(site.logins.local()));
            }
        } catch (SQLException e) {
            assertThat(e.getSQLState()).isEqualTo("53300");
        }
    }

    /// How many sessions there are beside these.
    private static int others(List<Connection> clients) {
        String query =
                "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'";
        try {
            String all = Sql.one(clients.getFirst(), query);
            return Integer.parseInt(Objects.requireNonNull(all)) - clients.size();
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }
}
