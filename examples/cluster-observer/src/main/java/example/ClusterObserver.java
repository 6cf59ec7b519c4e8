package example;

import io.tamada.client.ClusterClient;
import io.tamada.client.jdbc.PrimaryDataSource;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;

/// An application that finds the primary through the DCS.
///
/// `java example.ClusterObserver SCOPE DCS_ADDRESS[,DCS_ADDRESS…] PASSWORD` inserts a row for each
/// line of input and prints the address of the leader. It logs in as `app`, the owner of the
/// database `app`.
public final class ClusterObserver {

    private ClusterObserver() {}

    public static void main(String[] arguments) throws Exception {
        // For etcd the section is `etcd3` with `hosts`.
        Map<String, Object> settings =
                Map.of(
                        "scope",
                        arguments[0],
                        "raft",
                        Map.of("partner_addrs", List.of(arguments[1].split(","))));
        Map<String, String> login = Map.of("user", "app", "password", arguments[2]);
        try (ClusterClient cluster = ClusterClient.fromConfig(settings).open();
                PrimaryDataSource database = new PrimaryDataSource(cluster, "app", login)) {
            for (int read = System.in.read(); read >= 0; read = System.in.read()) {
                if (read == '\n') {
                    write(database);
                    cluster.state()
                            .leader()
                            .ifPresent(leader ->
                                    System.out.println("the leader is " + leader.address()));
                }
            }
        }
    }

    private static void write(PrimaryDataSource database) throws Exception {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS visits (at timestamptz)");
            statement.execute("INSERT INTO visits VALUES (now())");
            System.out.println("wrote a row");
        }
    }
}
