// The other modules are built later, so the compiler does not know them yet.
// Open, because the simulator runs on the class path and uses packages with a qualified export.
@SuppressWarnings("module")
open module io.tamada.operations {
    requires static org.jspecify;
    requires transitive io.tamada.ha;
    requires io.tamada.io;
    requires io.tamada.dcs;
    requires java.net.http;

    // Release 0.7.0 published the verdict under this name.
    exports io.tamada.dcs.health;
    exports io.tamada.operations.plan;
    exports io.tamada.operations.config to
            io.tamada.client,
            io.tamada.rest;
    exports io.tamada.operations.health to
            io.tamada.client,
            io.tamada.rest,
            io.tamada.simulator;
    exports io.tamada.operations.journal to
            io.tamada.client,
            io.tamada.node,
            io.tamada.rest,
            io.tamada.simulator,
            io.tamada.testkit;
    exports io.tamada.operations.plan.internal to
            io.tamada.client,
            io.tamada.rest;
    exports io.tamada.operations.protocol to
            io.tamada.client,
            io.tamada.node,
            io.tamada.pg,
            io.tamada.rest;
}
