package io.tamada.pg.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.pg.PostgresSettings;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.internal.Secret;
import io.tamada.pg.os.OsProcess;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class ServerProcessesTest extends ServerFixture {

    @ParameterizedTest
    @ValueSource(strings = {"main", "archiver (1)"})
    void roles_and_clusters_with_the_names_of_processes_are_not_taken_for_them(String cluster)
            throws SQLException {
        TestServer one = server("one");
        one.manager.settings(
                PostgresSettings.of(
                        cluster, one.name, ConfigDocument.of(one.section), ConfigDocument.EMPTY));
        one.bootstrap();
        assertThat(one.sql("SHOW cluster_name")).isEqualTo(cluster);
        Postmaster postmaster = one.site().postmaster;
        OsProcess checkpointer =
                one.process("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
        assertThat(ServerProcesses.isSession(checkpointer)).isFalse();

        for (String role :
                List.of("archiver", "checkpointer", "startup", "logger", "walreceiver_monitor")) {
            one.sql("CREATE ROLE " + role + " LOGIN PASSWORD 'secret'");
            try (Connection _ =
                    one.connect(new Credentials(role, Secret.of("secret"), null, Map.of()))) {
                OsProcess session =
                        one.process(
                                "SELECT pid FROM pg_stat_activity WHERE usename = '" + role + "'");

                assertThat(ServerProcesses.archiver(postmaster)).isEmpty();
                assertThat(ServerProcesses.startup(postmaster)).isEmpty();
                assertThat(ServerProcesses.hasIdleReceiver(postmaster)).isFalse();
                assertThat(ServerProcesses.checkpointer(postmaster)).containsExactly(checkpointer);
                assertThat(ServerProcesses.awaitedByShutdown(postmaster)).contains(session);
            }
        }
    }
}
