/// A PostgreSQL cluster with automatic failover for application tests.
module io.tamada.testkit.cluster {
    requires io.tamada.dcs;
    requires io.tamada.pg;
    requires io.tamada.node;
    requires io.tamada.testkit;
    requires static org.jspecify;
    requires transitive io.tamada.client;
    requires transitive io.tamada.ha;
    // Tests connect to the cluster with JDBC.
    requires transitive java.sql;
    requires transitive org.junit.jupiter.api;

    exports io.tamada.testkit.cluster;
}
