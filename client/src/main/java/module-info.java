/// Operator actions as typed calls, and a `DataSource` that follows the primary.
// The command-line tool is built later, so the compiler doesn't know it yet.
@SuppressWarnings("module")
module io.tamada.client {
    requires transitive io.tamada.ha;
    requires transitive java.sql;
    requires io.tamada.configuration;
    requires io.tamada.dcs;
    requires java.net.http;
    requires static org.jspecify;

    exports io.tamada.client;
    exports io.tamada.client.jdbc;
    exports io.tamada.client.internal to
            io.tamada.ctl;
}
