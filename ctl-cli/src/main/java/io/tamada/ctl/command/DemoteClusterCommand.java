package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.client.StandbySource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "demote-cluster",
        description = "Demotes the cluster to a standby cluster.",
        footer = {"  tamadactl demote-cluster batman --host 10.1.0.1 --port 5432"})
final class DemoteClusterCommand extends ClusterRoleCommand {

    @Option(names = "--host", paramLabel = "HOST", description = "Host of the remote primary.")
    private @Nullable String host;

    @Option(names = "--port", paramLabel = "PORT", description = "Port of the remote primary.")
    private @Nullable Integer port;

    @Option(
            names = "--restore-command",
            paramLabel = "COMMAND",
            description = "Command that restores WAL from an archive.")
    private @Nullable String restoreCommand;

    @Option(
            names = "--primary-slot-name",
            paramLabel = "SLOT",
            description = "Replication slot on the remote primary.")
    private @Nullable String slot;

    @Option(
            names = "--application-name",
            paramLabel = "NAME",
            description =
                    "Name under which the standby leader streams from the remote primary. Default: its member name.")
    private @Nullable String applicationName;

    @Option(names = "--force", description = "Do not ask for confirmation.")
    private boolean force;

    @Override
    protected Outcome execute() {
        StandbySource source = new StandbySource(host, port, slot, restoreCommand, applicationName);
        return changeRole(source, force);
    }
}
