package io.tamada.citus;

/// A change to `pg_dist_node`.
sealed interface NodeChange {

    /// Registers a server.
    record Add(int group, NodeAddress address, boolean primary) implements NodeChange {}

    /// Changes the address of a row. The shards belong to the row of a group's primary, so that row
    /// is never replaced.
    record Move(int node, NodeAddress to) implements NodeChange {}

    /// Removes a standby, or the primary of a retired group.
    record Remove(NodeAddress address) implements NodeChange {}
}
