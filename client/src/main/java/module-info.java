/// A typed API for cluster administration, and a `DataSource` that follows the primary.
module io.tamada.client {
    requires transitive io.tamada.dcs;
    requires transitive io.tamada.ha;
    requires transitive io.tamada.operations;
    requires transitive java.sql;
    requires io.tamada.configuration;
    requires io.tamada.jdbc;
    requires io.tamada.io;
    requires java.net.http;
    requires static org.jspecify;

    exports io.tamada.client;
    exports io.tamada.client.jdbc;
}
