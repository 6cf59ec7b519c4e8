package io.tamada.pg.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import io.tamada.pg.UnpackedServer;
import io.tamada.pg.hba.HbaRules;
import io.tamada.pg.hba.PeerRule;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.sql.Sql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a new cluster gets if its configuration has no options for `initdb` and no `pg_hba`.
@Tag("integration")
class NewClusterDefaultsTest extends ServerFixture {

    private static final Credentials WITHOUT_PASSWORD =
            new Credentials("super", null, null, Map.of());

    @Test
    void a_new_cluster_has_checksums_and_no_trust_rules() {
        bare("two", Map.of(), Map.of()).cloneAndStart(safeByDefault(Map.of()));
    }

    @Test
    void checksums_can_be_declined() {
        declined(Map.of(), "no-data-checksums");
        declined(Map.of(), Map.of("data-checksums", false));
        declined(Map.of(), Map.of("data-checksums", "false"));
    }

    @Test
    void a_quoted_false_does_not_disable_checksums() {
        TestServer server =
                bare(
                        "one",
                        Map.of(),
                        Map.of("initdb", List.of(Map.of("no-data-checksums", "false"))));
        server.bootstrap();

        assertThat(server.sql("SHOW data_checksums")).isEqualTo("on");
    }

    @ParameterizedTest
    @Tag("full")
    @ValueSource(strings = {"9.6", "12", "18", "19"})
    void other_versions_get_the_same_defaults(String major) {
        Map<String, ?> version = UnpackedServer.settings(major);
        safeByDefault(version);
        declined(version, "no-data-checksums");
    }

    private TestServer safeByDefault(Map<String, ?> version) {
        TestServer one = bare("one", version, Map.of());
        one.bootstrap();

        assertThat(one.sql("SHOW data_checksums")).isEqualTo("on");
        assertThat(methods(one)).doesNotContain("trust");
        assertThatThrownBy(() -> one.connect(WITHOUT_PASSWORD)).hasMessageContaining("password");
        return one;
    }

    private void declined(Map<String, ?> version, Object option) {
        TestServer server =
                bare(
                        "declined" + Integer.toHexString(option.hashCode()),
                        version,
                        Map.of("initdb", List.of(option)));
        server.bootstrap();

        assertThat(server.sql("SHOW data_checksums")).isEqualTo("off");
    }

    @Test
    void the_agents_mapping_stays_in_the_users_ident_file_while_a_rule_names_it() {
        TestServer server =
                bare(
                        "one",
                        Map.of(
                                "authentication",
                                Map.of("superuser", Map.of("username", "super")),
                                "pg_ident",
                                List.of("staff alice analyst")),
                        Map.of("pg_hba", List.of("local reports all peer map=staff")));
        server.bootstrap();
        server.restartAgent();

        server.primary();
        Path ident = server.data().resolve("pg_ident.conf");
        assertThat(lines(ident))
                .contains("staff alice analyst")
                .filteredOn(line -> line.startsWith("tamada_agent"))
                .hasSize(1);
        assertThat(
                        new PeerRule("super")
                                .withAgentMapping(
                                        List.of("staff alice analyst"),
                                        List.of("local all all peer # map=tamada_agent")))
                .containsExactly("staff alice analyst");
    }

    @Test
    void an_agent_without_a_password_logs_in_as_its_system_user() throws SQLException {
        TestServer server =
                bare(
                        "one",
                        Map.of("authentication", Map.of("superuser", Map.of("username", "super"))),
                        Map.of("pg_hba", List.of("local all all md5")));
        server.bootstrap();
        server.restartAgent();

        server.primary();
        try (Connection agent = Sql.open(server.site().logins.local())) {
            assertThat(Sql.one(agent, "SELECT current_user")).isEqualTo("super");
        }
        assertThat(methods(server)).doesNotContain("trust");
        assertThatThrownBy(() -> server.connect(WITHOUT_PASSWORD)).hasMessageContaining("password");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_rules_of_the_bootstrap_apply_to_everybody_but_the_agent(boolean overSocket) {
        TestServer server =
                bare(
                        "one",
                        Map.of("use_unix_socket", overSocket),
                        Map.of("pg_hba", List.of("host all all all reject")));
        server.bootstrap();

        server.primary();
        assertThatThrownBy(() -> server.connect(server.serverSettings().rewind))
                .hasMessageContaining("rejects");
    }

    @Test
    void a_method_that_the_user_names_applies_only_to_its_connections() {
        TestServer server =
                bare("one", Map.of(), Map.of("initdb", List.of(Map.of("auth-host", "trust"))));
        server.bootstrap();

        assertThat(server.sql("SELECT current_user", WITHOUT_PASSWORD)).isEqualTo("super");
        assertThat(methods(server)).containsOnly("peer", "trust");
    }

    @ParameterizedTest
    @ValueSource(strings = {"superuser", "replication", "rewind"})
    void no_cluster_is_created_with_a_password_that_libpq_cannot_read(String user) {
        Map<String, ?> login = Map.of("username", "someone", "password", "sesame\n");
        TestServer server = bare("one", Map.of("authentication", Map.of(user, login)), Map.of());

        assertThat(server.run(new PostgresTask.Initialize()))
                .isInstanceOf(TaskResult.Failed.class)
                .asString()
                .contains("line break")
                .doesNotContain("sesame");
        assertThat(server.data().resolve("PG_VERSION")).doesNotExist();
    }

    private TestServer bare(String name, Map<String, ?> more, Map<String, ?> bootstrap) {
        TestServer server = server(name, more);
        server.section.remove("pg_hba");
        server.bootstrapSection.clear();
        server.bootstrapSection.putAll(bootstrap);
        server.restartAgent();
        return server;
    }

    private static List<String> methods(TestServer server) {
        return HbaRules.of(lines(server.data().resolve("pg_hba.conf"))).rules().stream()
                .map(HbaRules.Rule::method)
                .toList();
    }
}
