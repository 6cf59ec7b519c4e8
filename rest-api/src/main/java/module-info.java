/// A member's REST API (health checks, control, status and metrics) and the HTTP client for
/// requests between members.
module io.tamada.rest {
    requires io.tamada.dcs;
    requires java.net.http;
    requires transitive io.tamada.ha;
    requires static org.jspecify;

    exports io.tamada.rest;
}
