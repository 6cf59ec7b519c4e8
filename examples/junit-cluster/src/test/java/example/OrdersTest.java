package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tamada.testkit.cluster.Member;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests with three real servers that an application survives the loss of its primary.
@Tag("integration")
class OrdersTest extends WithDatabase {

    @BeforeEach
    void startWithAllMembersAndNoOrders() throws SQLException {
        DATABASE.awaitWhole();
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute("TRUNCATE orders");
        }
    }

    @Test
    void noOrderIsLostWhenThePrimaryDies() throws SQLException {
        Member primary = DATABASE.primary();
        placeOrders(100, primary::kill);
        assertEquals(100, countOrders());
        primary.start();
    }

    /// A frozen host closes no connection. The driver aborts it when another member is the primary.
    @Test
    void noOrderIsLostWhenThePrimaryHangs() throws SQLException {
        Member primary = DATABASE.primary();
        placeOrders(100, primary::freeze);
        assertEquals(100, countOrders());
        primary.thaw();
    }

    /// Works as an application must: after a lost connection it repeats an idempotent statement on
    /// a new one. The driver waits for the new primary, so there is no need to sleep.
    private static void placeOrders(int count, Runnable halfWay) throws SQLException {
        int id = 0;
        for (int attempt = 1; id < count; attempt++) {
            try (Connection connection = connect();
                    Statement statement = connection.createStatement()) {
                while (id < count) {
                    statement.execute("INSERT INTO orders VALUES (" + id + ") ON CONFLICT DO NOTHING");
                    if (++id == count / 2) {
                        halfWay.run();
                    }
                }
            } catch (SQLException e) {
                boolean isLost = e.getSQLState().startsWith("08") || e.getSQLState().equals("57P01");
                if (!isLost || attempt == 5) {
                    throw e;
                }
            }
        }
    }

    private static int countOrders() throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT count(*) FROM orders")) {
            rows.next();
            return rows.getInt(1);
        }
    }

    private static Connection connect() throws SQLException {
        return DriverManager.getConnection(DATABASE.tamadaUrl());
    }
}
