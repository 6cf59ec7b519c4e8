package example;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;

/// Writes through one HikariCP pool for each URL, so that you can compare them during a failover.
///
/// `java example.PooledWriters URL...` logs in as `PGUSER` with `PGPASSWORD`, who must be allowed
/// to create a table. Each thread prints `WRITER commit SENT ACKNOWLEDGED` with the times in
/// milliseconds, or `WRITER error SQLSTATE`. The program runs until it is stopped.
public final class PooledWriters {

    private static final int THREADS = 4;

    private PooledWriters() {}

    public static void main(String[] urls) throws SQLException {
        System.out.println("java " + Runtime.version().feature());
        for (String url : urls) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url);
            pool.setUsername(System.getenv("PGUSER"));
            pool.setPassword(System.getenv("PGPASSWORD"));
            pool.setMaximumPoolSize(THREADS);
            try (Connection connection = pool.getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE IF NOT EXISTS orders (writer text, sent bigint)");
            }
            for (int i = 1; i <= THREADS; i++) {
                String writer = url.split(":")[1] + "-" + i;
                new Thread(() -> write(pool, writer), writer).start();
            }
        }
    }

    private static void write(HikariDataSource pool, String writer) {
        while (true) {
            long sent = System.currentTimeMillis();
            try (Connection connection = pool.getConnection();
                    PreparedStatement insert =
                            connection.prepareStatement("INSERT INTO orders VALUES (?, ?)")) {
                insert.setString(1, writer);
                insert.setLong(2, sent);
                insert.executeUpdate();
                System.out.println(writer + " commit " + sent + " " + System.currentTimeMillis());
            } catch (SQLException e) {
                // After 08007 the row may exist. A real application looks for it before it retries.
                System.out.println(writer + " error " + e.getSQLState());
            }
            try {
                Thread.sleep(50);
            } catch (InterruptedException e) {
                return;
            }
        }
    }
}
