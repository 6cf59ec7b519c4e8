/// Manages the local PostgreSQL server for the HA engine: processes, configuration files,
/// replication, cloning and rewind.
// The node module is built later, so the compiler does not know it yet.
@SuppressWarnings("module")
module io.tamada.pg {
    requires transitive io.tamada.ha;
    requires transitive java.sql;
    requires static org.jspecify;
    requires io.tamada.dcs;
    requires org.postgresql.jdbc;
    // The compiler needs the annotations that the driver's classes use.
    requires static org.checkerframework.checker.qual;

    exports io.tamada.pg;
    exports io.tamada.pg.guard;
    exports io.tamada.pg.hba to
            io.tamada.node;
    exports io.tamada.pg.upgrade to
            io.tamada.node;
    // The driver loads socket factories by class name; the node's doctor runs PostgreSQL
    // executables.
    exports io.tamada.pg.process to
            io.tamada.node,
            org.postgresql.jdbc;
}
