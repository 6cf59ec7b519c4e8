package io.tamada.ctl.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/// A command whose only argument is the cluster name.
abstract class ClusterCommand extends CtlCommand {

    @Parameters(
            paramLabel = "CLUSTER",
            arity = "0..1",
            description = "Cluster name. Default: the configured scope.")
    @Nullable String cluster;
}
