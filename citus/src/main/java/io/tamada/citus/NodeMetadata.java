package io.tamada.citus;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A connection that reads `pg_dist_node` on the coordinator and changes it with the Citus
/// functions.
final class NodeMetadata implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(NodeMetadata.class.getName());

    private static final String ROWS =
            "SELECT nodeid, groupid, nodename, nodeport, noderole = 'primary',"
                    + " noderole = 'primary' AND isactive AND hasmetadata AND NOT metadatasynced"
                    + " FROM pg_dist_node ORDER BY nodeid";

    /// Reference tables, which every node has, use the replication model `t`.
    private static final String SHARDS =
            "SELECT 1 FROM pg_dist_placement JOIN pg_dist_shard USING (shardid)"
                    + " JOIN pg_dist_partition USING (logicalrelid)"
                    + " WHERE groupid = ? AND repmodel <> 't' LIMIT 1";

    /// Not every PostgreSQL version has all of these parameters.
    private static final String NO_IDLE_TIMEOUTS =
            "SELECT set_config(name, '0', false) FROM pg_settings WHERE name IN"
                    + " ('idle_in_transaction_session_timeout', 'idle_session_timeout', 'transaction_timeout')";

    /// Citus has this parameter since 11.3. The value NULL restores the configured mode.
    private static final String SYNC_MODE =
            "SELECT set_config('citus.metadata_sync_mode', CASE WHEN ? THEN 'transactional' END, false)"
                    + " WHERE current_setting('citus.metadata_sync_mode', true) IS NOT NULL";

    /// Opens a new connection for each call.
    interface Source {
        NodeMetadata open() throws SQLException;
    }

    private final Connection connection;

    private NodeMetadata(Connection connection) {
        this.connection = connection;
    }

    static NodeMetadata open(Citus.Databases databases, String database) throws SQLException {
        NodeMetadata nodes = new NodeMetadata(databases.open(database));
        try {
            // A connection stays idle between cycles, and a transaction between events.
            Sql.run(nodes.connection, NO_IDLE_TIMEOUTS);
            return nodes;
        } catch (SQLException e) {
            nodes.close();
            throw e;
        }
    }

    /// Starts a transaction. Without one, each change takes effect at once.
    ///
    /// @param timeout the limit for each statement, including its wait for locks
    void begin(Duration timeout) throws SQLException {
        Sql.run(
                connection,
                "SELECT set_config('statement_timeout', ?, false)",
                Long.toString(Math.max(1, timeout.toMillis())));
        connection.setAutoCommit(false);
    }

    void commit() throws SQLException {
        connection.commit();
    }

    NodeTable read() throws SQLException {
        List<NodeTable.Row> rows = new ArrayList<>();
        boolean synced = true;
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(ROWS)) {
            while (found.next()) {
                rows.add(
                        new NodeTable.Row(
                                found.getInt(1),
                                found.getInt(2),
                                new NodeAddress(found.getString(3), found.getInt(4)),
                                found.getBoolean(5)));
                synced &= !found.getBoolean(6);
            }
        }
        return new NodeTable(rows, synced);
    }

    boolean hasShards(int group) throws SQLException {
        return Sql.returnsRow(connection, SHARDS, group);
    }

    /// @param cooldown how long transactions on a node may continue when its address changes
    void apply(int number, List<NodeChange> changes, Duration cooldown) throws SQLException {
        for (NodeChange change : changes) {
            // In the nontransactional mode Citus changes no standby's row. Only a new primary needs
            // that mode, to receive metadata that is too large for one transaction.
            Sql.run(
                    connection,
                    SYNC_MODE,
                    !(change instanceof NodeChange.Add add && add.primary()));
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
            LOG.log(
                    System.Logger.Level.INFO,
                    "Citus: group {0}: {1}",
                    Integer.toString(number),
                    change);
        }
    }

    /// Rolls back uncommitted changes.
    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            LOG.log(System.Logger.Level.DEBUG, "Could not close the connection", e);
        }
    }
}
