package io.tamada.citus;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Reads `pg_dist_node` on the coordinator and changes it with the Citus functions. Changes take
/// effect when the connection's transaction commits.
final class NodeMetadata {

    private static final String ROWS =
            "SELECT nodeid, groupid, nodename, nodeport, noderole = 'primary'"
                    + " FROM pg_dist_node ORDER BY nodeid";

    private final Connection connection;

    NodeMetadata(Connection connection) {
        this.connection = connection;
    }

    NodeTable read() throws SQLException {
        List<NodeTable.Row> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(ROWS)) {
            while (found.next()) {
                rows.add(
                        new NodeTable.Row(
                                found.getInt(1),
                                found.getInt(2),
                                new NodeAddress(found.getString(3), found.getInt(4)),
                                found.getBoolean(5)));
            }
        }
        return new NodeTable(rows);
    }

    /// @param cooldown how long transactions on a node may continue when its address changes
    void apply(List<NodeChange> changes, Duration cooldown) throws SQLException {
        for (NodeChange change : changes) {
            switch (change) {
                case NodeChange.Add(int group, NodeAddress address, boolean primary) ->
                        Sql.run(
                                connection,
                                "SELECT citus_add_node(?, ?, ?, ?::noderole)",
                                address.host(),
                                address.port(),
                                group,
                                primary ? "primary" : "secondary");
                case NodeChange.Move(int node, NodeAddress to) ->
                        Sql.run(
                                connection,
                                "SELECT citus_update_node(?, ?, ?, true, ?)",
                                node,
                                to.host(),
                                to.port(),
                                (int) cooldown.toMillis());
                case NodeChange.Remove(NodeAddress address) ->
                        Sql.run(
                                connection,
                                "SELECT citus_remove_node(?, ?)",
                                address.host(),
                                address.port());
            }
        }
    }
}
