package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.ctl.Ctl;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "promote-cluster",
        description = "Promotes a standby cluster to a primary cluster.",
        footerHeading = "%nExamples:%n",
        footer = {"  tamadactl promote-cluster batman"})
final class PromoteClusterCommand extends CtlCommand {

    @Parameters(
            paramLabel = "CLUSTER",
            arity = "0..1",
            description = "Cluster name. Default: the configured scope.")
    private @Nullable String cluster;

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
