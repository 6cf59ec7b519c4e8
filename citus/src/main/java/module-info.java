/// Citus support: keeps the coordinator's `pg_dist_node` in sync with the leader of each group.
// The node is built later, so the compiler does not know it yet.
@SuppressWarnings("module")
module io.tamada.citus {
    requires static org.jspecify;
    requires transitive io.tamada.ha;
    requires transitive java.sql;

    exports io.tamada.citus to
            io.tamada.node;
}
