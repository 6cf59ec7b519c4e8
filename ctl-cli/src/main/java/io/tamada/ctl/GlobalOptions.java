package io.tamada.ctl;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that precede the command name.
public final class GlobalOptions {

    @Option(
            names = {"-c", "--config-file"},
            paramLabel = "PATH",
            description =
                    "Configuration file or directory; a member's file can be used. Default: $PATRONICTL_CONFIG_FILE, then ~/.config/tamada/tamadactl.yaml, then ~/.config/patroni/patronictl.yaml, then /etc/tamada/node.yml.")
    @Nullable String configFile;

    @Option(
            names = {"-d", "--dcs-url", "--dcs"},
            paramLabel = "URL",
            description =
                    "DCS address, as [scheme://][host][:port][/namespace]. Default: $DCS_URL.")
    @Nullable String dcsUrl;

    @Option(
            names = {"-k", "--insecure"},
            description = "Do not verify the certificates of the members' REST API.")
    boolean insecure;

    @Option(
            names = "--strict-exit",
            description =
                    "Exit with 3 if a member or the DCS rejects the request, and with 4 if the result is unknown. By default both exit with 0, like patronictl.")
    public boolean strictExit;
}
