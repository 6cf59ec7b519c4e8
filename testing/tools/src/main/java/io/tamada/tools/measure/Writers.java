package io.tamada.tools.measure;

import io.tamada.ctl.chaos.ChaosEvidence;
import io.tamada.ctl.chaos.ChaosWriter;
import io.tamada.ha.time.SystemTime;
import io.tamada.harness.Cluster;
import io.tamada.harness.Member;
import io.tamada.harness.Sql;
import io.tamada.tools.chaos.cluster.Clients;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The clients of a benchmark: one [ChaosWriter] for each member.
@NullMarked
final class Writers {

    private static final Duration INTERVAL = Duration.ofMillis(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private Writers() {}

    /// The cluster need not exist yet.
    ///
    /// @param number unique among the writers of a cluster
    static ChaosWriter start(Member member, int number) {
        return new ChaosWriter(
                member.name(), number, () -> connect(member), INTERVAL, new SystemTime());
    }

    private static Connection connect(Member member) throws SQLException {
        Connection connection = Sql.connect(member.postgresAddress(), TIMEOUT);
        try {
            if (Sql.query(
                            connection,
                            "SELECT to_regclass('%s') IS NULL".formatted(ChaosWriter.TABLE))
                    .equals("t")) {
                Sql.query(connection, Clients.SCHEMA);
            }
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /// Returns the acknowledged rows that the primary does not have.
    static List<ChaosWriter.Row> lost(List<ChaosWriter> writers, Cluster cluster)
            throws SQLException {
        ChaosEvidence acknowledged = ChaosEvidence.of(writers);
        try (Connection connection = Sql.connectToPrimary(cluster.members())) {
            return acknowledged.lost(ChaosWriter.stored(connection));
        }
    }
}
