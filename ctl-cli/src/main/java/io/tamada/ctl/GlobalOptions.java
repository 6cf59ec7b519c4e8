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
            description = "Use the exit codes of tamadactl also when started as patronictl.")
    boolean strictExit;
}
