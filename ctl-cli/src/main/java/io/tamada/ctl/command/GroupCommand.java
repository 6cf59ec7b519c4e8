package io.tamada.ctl.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A command for a cluster, or for one of its Citus groups.
abstract class GroupCommand extends ClusterCommand {

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    @Nullable Integer group;
}
