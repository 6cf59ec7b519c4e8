/// Test support: contract tests for DCS backends.
// The other modules are built later, so the compiler does not know them yet.
@SuppressWarnings("module")
module io.tamada.testkit {
    requires static org.jspecify;
    requires transitive io.tamada.dcs;
    requires transitive io.tamada.ha;
    requires io.tamada.io;
    requires io.tamada.operations;
    requires transitive org.assertj.core;
    requires transitive org.junit.jupiter.api;
    requires java.net.http;
    requires jdk.management;

    exports io.tamada.testkit;
    exports io.tamada.testkit.internal to
            io.tamada.citus,
            io.tamada.pg,
            io.tamada.rest,
            io.tamada.testkit.cluster;
    exports io.tamada.testkit.postgres to
            io.tamada.pg,
            io.tamada.simulator;
    exports io.tamada.testkit.server;

    // Lets JUnit run the contract tests that other modules inherit.
    opens io.tamada.testkit;
    opens io.tamada.testkit.postgres;
}
