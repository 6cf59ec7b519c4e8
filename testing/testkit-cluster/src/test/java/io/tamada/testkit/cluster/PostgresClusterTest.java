package io.tamada.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.testkit.internal.Eventually;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// An application's view of the cluster that tests get.
@Tag("integration")
class PostgresClusterTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @RegisterExtension
    static final PostgresCluster CLUSTER = PostgresCluster.ofMembers(3).synchronous();

    @Test
    void writes_go_on_when_the_primary_is_lost_and_when_its_role_moves() throws SQLException {
        execute("CREATE TABLE orders (n int)");
        execute("INSERT INTO orders VALUES (1)");

        Member lost = CLUSTER.primary();
        lost.kill();
        Eventually.await("writes go on", PATIENCE, () -> execute("INSERT INTO orders VALUES (2)"));
        assertThat(CLUSTER.primary()).isNotSameAs(lost);

        lost.start();
        CLUSTER.awaitWhole();
        Member before = CLUSTER.primary();
        assertThat(CLUSTER.switchover()).isNotSameAs(before);
        Eventually.await("writes go on", PATIENCE, () -> execute("INSERT INTO orders VALUES (3)"));

        try (Connection connection = DriverManager.getConnection(CLUSTER.jdbcUrl());
                Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery("SELECT count(DISTINCT n) FROM orders")) {
            assertThat(found.next()).isTrue();
            assertThat(found.getInt(1)).isEqualTo(3);
        }
    }

    /// Whichever of the two nested classes runs second needs the cluster to survive the first.
    @Nested
    class TheApplication {
        @Test
        void owns_its_database() throws SQLException {
            assertThat(execute(CLUSTER.applicationUrl(), "CREATE TABLE items (n int)")).isTrue();
        }
    }

    @Nested
    class TheSuperuser {
        @Test
        void is_the_only_one_who_creates_users() throws SQLException {
            assertThatThrownBy(() -> execute(CLUSTER.applicationUrl(), "CREATE USER other"))
                    .hasMessageContaining("permission denied");
            assertThat(execute("CREATE USER other")).isTrue();
        }
    }

    @Test
    void a_cluster_has_at_least_one_member() {
        assertThatThrownBy(() -> PostgresCluster.ofMembers(0)).hasMessageContaining("1 to 9");
    }

    private static boolean execute(String sql) throws SQLException {
        return execute(CLUSTER.jdbcUrl(), sql);
    }

    private static boolean execute(String url, String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
            return true;
        }
    }
}
