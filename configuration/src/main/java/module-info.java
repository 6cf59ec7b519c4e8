/// Reads and validates the configuration: Patroni's YAML files and environment variables.
module io.tamada.configuration {
    requires static org.jspecify;
    requires transitive io.tamada.ha;
    requires org.yaml.snakeyaml;

    exports io.tamada.configuration;
}
