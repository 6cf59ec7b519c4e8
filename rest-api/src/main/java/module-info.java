/// A member's REST API (health checks, control, status and metrics) and the HTTP client for
/// requests between members.
// The warning is suppressed because the modules named in the exports are built later. The module is
// open because JsonBinding reads its private records.
@SuppressWarnings("module")
open module io.tamada.rest {
    requires io.tamada.dcs;
    requires io.tamada.io;
    requires io.tamada.configuration;
    requires io.tamada.operations;
    requires java.net.http;
    requires transitive io.tamada.ha;
    requires static org.jspecify;

    exports io.tamada.rest;
    exports io.tamada.rest.internal to
            io.tamada.agent,
            io.tamada.node;
    // The simulator judges a cluster by the documents that its members would serve.
    exports io.tamada.rest.format to
            io.tamada.simulator;
}
