package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "promote-cluster",
        description = "Promotes a standby cluster to a primary cluster.",
        footer = {"  tamadactl promote-cluster batman"})
final class PromoteClusterCommand extends ClusterRoleCommand {

    @Option(names = "--force", description = "Do not ask for confirmation.")
    private boolean force;

    @Override
    protected Outcome execute() {
        return changeRole(null, force);
    }
}
