package io.tamada.client.internal;

/// The names that messages use for what the caller can change.
public enum InputNames {
    /// Settings and parameters of the Java API.
    API,
    /// Options of `tamadactl`.
    COMMAND_LINE;

    String maxGap() {
        return this == API ? "maxGap" : "--max-gap";
    }

    String candidate() {
        return this == API ? "a candidate" : "--candidate";
    }

    String standbySource() {
        return this == API ? "host, port or restoreCommand" : "--host, --port or --restore-command";
    }

    String insecure() {
        return this == API ? "ctl.insecure" : "--insecure";
    }

    String dcsAddress() {
        return this == API ? "the configuration" : "the configuration or in --dcs-url";
    }

    String howToConfigureDcs() {
        return this == API
                ? "add the section of a backend to the configuration"
                : "pass a configuration file with -c, pass a DCS with -d SCHEME://host:port, or set PATRONI_* variables";
    }
}
