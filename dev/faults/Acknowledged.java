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

/// Rows of which a client was told that they are kept.
final class Acknowledged {

    private Acknowledged() {}

    /// The numbers of those that the primary doesn't have.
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
