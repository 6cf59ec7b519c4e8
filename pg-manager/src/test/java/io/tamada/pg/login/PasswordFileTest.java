package io.tamada.pg.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.port.OrderResult;
import io.tamada.ha.port.PostgresOrder;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members of one operating system user that do not set `postgresql.pgpass`.
@Tag("integration")
class PasswordFileTest extends ServerFixture {
    private static final String HOME = "user.home";

    private final String home = System.getProperty(HOME);
    private Path common;

    @BeforeEach
    void moveHome() {
        System.setProperty(HOME, folder.toString());
        common = folder.resolve("pgpass");
    }

    @AfterEach
    void restoreHome() {
        System.setProperty(HOME, home);
    }

    private static TestServer byDefault(TestServer server) {
        server.section.remove("pgpass");
        server.restartAgent();
        return server;
    }

    private static void reconnect(TestServer primary) {
        primary.succeed(new PostgresTask.Restart(null, TestServer.PATIENCE));
        TestServer.awaitTrue(
                "the standby's login",
                () -> primary.sql("SELECT count(*) FROM pg_stat_replication").equals("1"));
    }

    @Test
    void the_standbys_of_two_clusters_both_reconnect() {
        TestServer one = server("one");
        TestServer other = server("other");
        one.bootstrap(byDefault(server("two")));
        other.bootstrap(byDefault(server("another")));

        reconnect(one);
        reconnect(other);
    }

    @Test
    void the_shared_password_file_is_updated_until_another_cluster_writes_it() throws IOException {
        TestServer one = server("one");
        TestServer two = byDefault(server("two"));
        TestServer relay = server("relay");
        one.bootstrap(two, relay);
        assertThat(common).content().contains(":" + one.port + ":");
        two.follow(relay.upstream());
        assertThat(common).content().contains(":" + relay.port + ":");

        String foreign = "elsewhere:5432:*:repl:theirs\n";
        Files.writeString(common, foreign);
        relay.succeed(FAST);
        two.follow(one.upstream());

        assertThat(common).hasContent(foreign);
        reconnect(one);
    }

    @Test
    void a_read_only_home_needs_only_a_writable_common_file() throws IOException {
        Path readOnly = Files.createDirectory(folder.resolve("home"));
        Files.createFile(
                readOnly.resolve("pgpass"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        System.setProperty(HOME, readOnly.toString());
        assertThat(readOnly.toFile().setWritable(false, false)).isTrue();
        try {
            TestServer one = server("one");
            one.bootstrap(byDefault(server("two")));

            reconnect(one);
        } finally {
            assertThat(readOnly.toFile().setWritable(true)).isTrue();
        }
    }

    /// Before PostgreSQL 13, a change of `primary_conninfo` needs a restart.
    @ParameterizedTest
    @ValueSource(strings = {"12", "18"})
    @Tag("full")
    void a_standby_that_runs_with_the_common_file_is_taken_over_without_a_restart(String major) {
        TestServer one = server("one", UnpackedServer.settings(major));
        TestServer two = server("two", UnpackedServer.settings(major));
        two.section.put("pgpass", common.toString());
        two.restartAgent();
        one.bootstrap(two);

        byDefault(two).awaitStreaming();
        two.configure(Map.of());

        assertThat(two.apply(new PostgresOrder.Follow(one.upstream(), false)))
                .isEqualTo(OrderResult.DONE);
        assertThat(two.standby().server().pendingRestart()).isEqualTo(PendingRestart.NONE);
        reconnect(one);
        if (!major.equals("12")) {
            two.await(
                    "its own file",
                    _ ->
                            two.sql("SHOW primary_conninfo")
                                    .contains(two.site().settings.pgpass.toString()));
        }
    }
}
