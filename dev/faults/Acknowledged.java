package demo;

import io.tamada.harness.Cluster;
import io.tamada.harness.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Checks the rows whose commit was acknowledged to a client.
final class Acknowledged {

    private Acknowledged() {}

    /// Returns the IDs of the acknowledged rows that the primary does not have.
    static Set<Long> missing(List<NodeWriter> writers, Cluster cluster) throws SQLException {
        Set<Long> missing = new HashSet<>();
        writers.forEach(writer -> writer.rows().forEach(row -> missing.add(row.id())));
        try (Connection connection = Sql.connectToPrimary(cluster.members());
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id FROM " + NodeWriter.TABLE)) {
            while (rows.next()) {
                missing.remove(rows.getLong(1));
            }
        }
        return missing;
    }
}
