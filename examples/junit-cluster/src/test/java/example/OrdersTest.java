package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tamada.testkit.cluster.PostgresCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests with three real servers that an application survives the loss of its primary.
@Tag("integration")
class OrdersTest {

    @RegisterExtension
    static final PostgresCluster DATABASE = PostgresCluster.ofMembers(3);

    @Test
    void noOrderIsLostWithTheServer() throws Exception {
        withRetries("CREATE TABLE orders (id int PRIMARY KEY)");
        for (int id = 0; id < 100; id++) {
            if (id == 50) {
                DATABASE.primary().kill();
            }
            withRetries("INSERT INTO orders VALUES (" + id + ") ON CONFLICT DO NOTHING");
        }

        try (Connection connection = DriverManager.getConnection(DATABASE.applicationUrl());
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT count(*) FROM orders")) {
            rows.next();
            assertEquals(100, rows.getInt(1));
        }
    }

    /// Retries a statement, as an application must. The statement has to be idempotent.
    private static void withRetries(String sql) throws Exception {
        for (int tries = 0; ; tries++) {
            try (Connection connection = DriverManager.getConnection(DATABASE.applicationUrl());
                    Statement statement = connection.createStatement()) {
                statement.execute(sql);
                return;
            } catch (SQLException e) {
                if (tries == 300) {
                    throw e;
                }
                Thread.sleep(100);
            }
        }
    }
}
