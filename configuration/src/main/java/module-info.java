/// Reads and validates the configuration: Patroni's YAML files and environment variables.
// The other modules are built later, so the compiler does not know them yet.
// Open, because the backends run on the class path and use packages with a qualified export.
@SuppressWarnings("module")
open module io.tamada.configuration {
    requires static org.jspecify;
    requires transitive io.tamada.ha;
    requires io.tamada.io;
    requires java.logging;
    requires org.yaml.snakeyaml;

    exports io.tamada.configuration to
            io.tamada.agent,
            io.tamada.client,
            io.tamada.ctl,
            io.tamada.dcs.raft,
            io.tamada.node;
    exports io.tamada.configuration.launch to
            io.tamada.agent,
            io.tamada.client,
            io.tamada.ctl,
            io.tamada.dcs.raft,
            io.tamada.node;
    exports io.tamada.configuration.keys to
            io.tamada.agent,
            io.tamada.client,
            io.tamada.node,
            io.tamada.pg,
            io.tamada.rest;
}
