/// A typed API for cluster administration, and a `DataSource` that follows the primary.
// The ctl module is built later, so the compiler cannot resolve the qualified exports.
@SuppressWarnings("module")
module io.tamada.client {
    requires transitive io.tamada.dcs;
    requires transitive io.tamada.ha;
    requires transitive java.sql;
    requires io.tamada.configuration;
    requires io.tamada.jdbc;
    requires java.net.http;
    requires static org.jspecify;

    exports io.tamada.client;
    exports io.tamada.client.jdbc;
    exports io.tamada.client.internal to
            io.tamada.ctl;
    exports io.tamada.client.internal.config to
            io.tamada.ctl;
    exports io.tamada.client.internal.journal to
            io.tamada.ctl;
    exports io.tamada.client.internal.sql to
            io.tamada.ctl;
    exports io.tamada.client.internal.upgrade to
            io.tamada.ctl;
}
