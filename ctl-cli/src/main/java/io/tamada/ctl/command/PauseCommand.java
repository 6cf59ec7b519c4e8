package io.tamada.ctl.command;

import io.tamada.client.Operation;
import io.tamada.client.Outcome;
import io.tamada.ctl.Ctl;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "pause",
        description =
                "Enables maintenance mode: disables automatic failover and leaves PostgreSQL as it is until 'resume'.",
        footerHeading = "%nExamples:%n",
        footer = {"  tamadactl pause batman --wait"})
final class PauseCommand extends CtlCommand {

    @Parameters(
            paramLabel = "CLUSTER",
            arity = "0..1",
            description = "Cluster name. Default: the configured scope.")
    private @Nullable String cluster;

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    @Option(names = "--wait", description = "Wait until all members have applied the change.")
    private boolean wait;

    PauseCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome execute() {
        Operation<?> pause = ctl.openGroup(cluster, group).prepare().pause();
        boolean _ = isAlreadyDone(ctl, pause);
        return report(wait ? failIfDcsLost(pause.run()) : pause.start());
    }
}
