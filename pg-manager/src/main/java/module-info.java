/// PostgreSQL on this machine under the engine's orders: processes, files, replication, clone,
/// rewind.
// The node module is built later, so that the compiler doesn't know it yet.
@SuppressWarnings("module")
module io.tamada.pg {
    requires transitive io.tamada.ha;
    requires transitive java.sql;
    requires static org.jspecify;
    requires io.tamada.dcs;
    requires org.postgresql.jdbc;
    // The driver's annotations, which the compiler wants to see.
    requires static org.checkerframework.checker.qual;

    exports io.tamada.pg;
    exports io.tamada.pg.guard;
    // The driver makes its sockets by class name; the node's doctor runs PostgreSQL's programs.
    exports io.tamada.pg.process to
            io.tamada.node,
            org.postgresql.jdbc;
}
