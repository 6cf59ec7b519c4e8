/// A PostgreSQL cluster that fails over, for the tests of applications.
module io.tamada.testkit.cluster {
    requires io.tamada.dcs;
    requires io.tamada.pg;
    requires io.tamada.node;
    requires io.tamada.testkit;
    requires static org.jspecify;
    requires transitive io.tamada.ha;
    // For what a test does with the cluster's URL.
    requires transitive java.sql;
    requires transitive org.junit.jupiter.api;

    exports io.tamada.testkit.cluster;
}
