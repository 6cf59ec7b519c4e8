package io.tamada.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.client.ClusterClient;
import io.tamada.testkit.internal.Eventually;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A cluster with parameters and a schema, as Tamada's driver and client see it.
@Tag("integration")
class ConfiguredClusterTest {

    @RegisterExtension
    static final PostgresCluster CLUSTER =
            PostgresCluster.ofMembers(2)
                    .withParameter("work_mem", "7MB")
                    .withParameter("max_connections", 120)
                    .withParameter("wal_level", "logical")
                    .withParameter("fsync", true)
                    .withParameter("TimeZone", "Asia/Tbilisi")
                    .withParameter("shop.motto", "it's fresh")
                    .withInitScript("schema.sql");

    @BeforeEach
    void awaitWhole() {
        CLUSTER.awaitWhole();
    }

    @Test
    void every_member_has_the_parameters_and_the_schema() throws SQLException {
        for (Member member : CLUSTER.members()) {
            String url = Sql.url(member);
            assertThat(Sql.run(url, "SHOW work_mem")).isEqualTo("7MB");
            assertThat(Sql.run(url, "SHOW max_connections")).isEqualTo("120");
            assertThat(Sql.run(url, "SHOW wal_level")).isEqualTo("logical");
            assertThat(Sql.run(url, "SHOW fsync")).isEqualTo("on");
            assertThat(Sql.run(url, "SHOW shop.motto")).isEqualTo("it's fresh");
            assertThat(Sql.run(url, "SELECT max(name) FROM products")).isEqualTo("чай");
            assertThat(member.logs()).contains("database system is ready");
        }
    }

    @Test
    void the_application_owns_the_schema_but_is_no_superuser() throws SQLException {
        assertThat(Sql.run(CLUSTER.tamadaUrl(), "SHOW is_superuser")).isEqualTo("off");
        assertThat(Sql.run(CLUSTER.tamadaUrl(), "ALTER TABLE products ADD price int")).isEmpty();
    }

    @Test
    void a_frozen_primary_hangs_is_replaced_and_rejoins() throws SQLException {
        Member frozen = CLUSTER.primary();
        Sql.run(CLUSTER.tamadaUrl(), "INSERT INTO products VALUES ('before')");
        try (Connection open = DriverManager.getConnection(Sql.url(frozen));
                Statement statement = open.createStatement()) {
            frozen.freeze();
            open.setNetworkTimeout(Runnable::run, 1000);
            assertThatThrownBy(() -> statement.execute("SELECT 1"))
                    .hasRootCauseInstanceOf(SocketTimeoutException.class);
        }
        assertThatThrownBy(frozen::start).hasMessageContaining("thaw");

        assertThat(CLUSTER.primary()).isNotSameAs(frozen);
        Eventually.await(
                "writes go on",
                () ->
                        Sql.run(
                                        CLUSTER.tamadaUrl(),
                                        "INSERT INTO products VALUES ('after') ON CONFLICT DO NOTHING")
                                .isEmpty());

        frozen.thaw();
        CLUSTER.awaitWhole();
        assertThat(frozen.isStreaming()).isTrue();
        Eventually.await(
                "the former primary has all rows",
                () -> Sql.run(Sql.url(frozen), "SELECT count(*) FROM products").equals("3"));
    }

    @Test
    void the_client_sees_and_changes_the_cluster() {
        try (ClusterClient client = CLUSTER.openClient()) {
            assertThat(client.members()).hasSize(2);
            var _ = client.editConfig(Map.of("postgresql.parameters.lock_timeout", "9s"));
        }
        Eventually.await(
                "the change is in effect",
                () -> Sql.run(CLUSTER.tamadaUrl(), "SHOW lock_timeout").equals("9s"));
    }
}
