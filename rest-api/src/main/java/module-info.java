/// A member's REST API (health checks, control, status and metrics) and the HTTP client for
/// requests between members.
// The simulator is built later, so the compiler does not know it yet.
@SuppressWarnings("module")
module io.tamada.rest {
    requires io.tamada.dcs;
    requires java.net.http;
    requires transitive io.tamada.ha;
    requires static org.jspecify;

    exports io.tamada.rest;
    // The simulator judges a cluster by the documents that its members would serve.
    exports io.tamada.rest.format to
            io.tamada.simulator;
}
