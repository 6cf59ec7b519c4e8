// The other modules are built later, so the compiler does not know them yet.
// Open, because the backends run on the class path and use packages with a qualified export.
@SuppressWarnings("module")
open module io.tamada.io {
    requires static org.jspecify;
    requires io.tamada.ha;
    // Only for the modules that log in to PostgreSQL.
    requires static java.sql;
    requires static org.postgresql.jdbc;
    requires static org.checkerframework.checker.qual;

    // The driver loads the socket factory by class name.
    exports io.tamada.io.libpq to
            io.tamada.ctl,
            io.tamada.pg,
            org.postgresql.jdbc;
    exports io.tamada.io.host to
            io.tamada.client,
            io.tamada.dcs.consul,
            io.tamada.dcs.etcd,
            io.tamada.dcs.raft,
            io.tamada.dcs.zookeeper,
            io.tamada.node,
            io.tamada.rest;
    exports io.tamada.io.tls to
            io.tamada.client,
            io.tamada.dcs,
            io.tamada.dcs.consul,
            io.tamada.dcs.etcd,
            io.tamada.dcs.kubernetes,
            io.tamada.dcs.raft,
            io.tamada.dcs.zookeeper,
            io.tamada.node,
            io.tamada.pg,
            io.tamada.rest,
            io.tamada.testkit;
    exports io.tamada.io.file to
            io.tamada.agent,
            io.tamada.client,
            io.tamada.configuration,
            io.tamada.ctl,
            io.tamada.dcs.kubernetes,
            io.tamada.dcs.raft,
            io.tamada.node,
            io.tamada.operations,
            io.tamada.pg;
}
