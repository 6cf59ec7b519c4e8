/// Manages the local PostgreSQL server for the HA engine: processes, configuration files,
/// replication, cloning and rewind.
// The node and the simulator are built later, so the compiler does not know them yet.
@SuppressWarnings("module")
module io.tamada.pg {
    requires transitive io.tamada.ha;
    requires transitive java.sql;
    requires static org.jspecify;
    requires io.tamada.dcs;
    requires io.tamada.io;
    requires io.tamada.configuration;
    requires io.tamada.operations;
    requires org.postgresql.jdbc;
    // The compiler needs the annotations that the driver's classes use.
    requires static org.checkerframework.checker.qual;

    exports io.tamada.pg;
    exports io.tamada.pg.guard;
    exports io.tamada.pg.guard.internal to
            io.tamada.node;
    exports io.tamada.pg.internal to
            io.tamada.node;
    exports io.tamada.pg.format to
            io.tamada.node;
    exports io.tamada.pg.data to
            io.tamada.node;
    exports io.tamada.pg.config.trial to
            io.tamada.node;
    exports io.tamada.pg.hba to
            io.tamada.node;
    exports io.tamada.pg.source to
            io.tamada.node;
    exports io.tamada.pg.settings to
            io.tamada.node,
            io.tamada.simulator;
    exports io.tamada.pg.upgrade to
            io.tamada.node;
    // The simulator runs their pure verdicts. The doctor asks where diverged WAL can be saved.
    exports io.tamada.pg.action to
            io.tamada.simulator;
    exports io.tamada.pg.archive to
            io.tamada.node,
            io.tamada.simulator;
    exports io.tamada.pg.replication to
            io.tamada.simulator;
    exports io.tamada.pg.task to
            io.tamada.simulator;
    exports io.tamada.pg.config to
            io.tamada.simulator;
    exports io.tamada.pg.server to
            io.tamada.node,
            io.tamada.simulator;
    exports io.tamada.pg.health to
            io.tamada.node,
            io.tamada.simulator;
    exports io.tamada.pg.rewind to
            io.tamada.node,
            io.tamada.simulator;
    // The doctor runs PostgreSQL's programs; the test cluster removes the runtime files of a killed
    // member.
    exports io.tamada.pg.os to
            io.tamada.node,
            io.tamada.testkit.cluster;
    // The driver loads socket factories by class name.
    exports io.tamada.pg.sql to
            io.tamada.node,
            org.postgresql.jdbc;

    // Build tools put the test cluster on the class path, also for an application that is a module.
    opens io.tamada.pg.os;
    // JsonBinding converts the records of the files in the data directory.
    opens io.tamada.pg to
            io.tamada.operations;
    opens io.tamada.pg.config.file to
            io.tamada.operations;
    opens io.tamada.pg.server to
            io.tamada.operations;
}
