/// A complete cluster member, including fencing, to embed in a Java application.
// The agent module is built later, so the compiler cannot resolve it yet.
@SuppressWarnings("module")
module io.tamada.node {
    requires transitive io.tamada.ha;
    requires io.tamada.citus;
    requires io.tamada.configuration;
    requires io.tamada.dcs;
    requires io.tamada.pg;
    requires io.tamada.rest;
    requires io.tamada.io;
    requires io.tamada.operations;
    requires java.sql;
    requires static org.jspecify;

    exports io.tamada.node;
    exports io.tamada.node.generate to
            io.tamada.agent;
    exports io.tamada.node.internal to
            io.tamada.agent;
    exports io.tamada.node.log to
            io.tamada.agent;

    // JsonBinding converts the records of the configuration history and of the doctor's report.
    opens io.tamada.node to
            io.tamada.operations;
    opens io.tamada.node.internal to
            io.tamada.operations;
}
