package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.ctl.Ctl;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "promote-cluster",
        description = "Promotes a standby cluster to a primary cluster.",
        footer = {"  tamadactl promote-cluster batman"})
final class PromoteClusterCommand extends ClusterCommand {

    @Option(names = "--force", description = "Do not ask for confirmation.")
    private boolean force;

    PromoteClusterCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome execute() {
        return ClusterRoleDialogue.run(ctl, cluster, null, force);
    }
}
