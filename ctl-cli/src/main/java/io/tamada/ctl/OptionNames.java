package io.tamada.ctl;

import io.tamada.client.InputNames;

/// Makes the client's messages name the options of `tamadactl`.
final class OptionNames implements InputNames {
    @Override
    public String maxGap() {
        return "--max-gap";
    }

    @Override
    public String standbySource() {
        return "--host, --port or --restore-command";
    }

    @Override
    public String insecure() {
        return "--insecure";
    }

    @Override
    public String dcsAddress() {
        return "the configuration or in --dcs-url";
    }

    @Override
    public String howToConfigureDcs() {
        return "pass a configuration file with -c, pass a DCS with -d SCHEME://host:port, or set PATRONI_* variables";
    }
}
