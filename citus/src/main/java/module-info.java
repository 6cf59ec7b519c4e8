/// Citus support: keeps the coordinator's `pg_dist_node` in sync with the leader of each group.
module io.tamada.citus {
    requires static org.jspecify;
    requires transitive io.tamada.ha;
    requires transitive java.sql;

    exports io.tamada.citus;
}
