package io.tamada.ctl.command;

import io.tamada.client.Operation;
import io.tamada.client.Outcome;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "pause",
        description =
                "Enables maintenance mode: disables automatic failover and leaves PostgreSQL as it is until 'resume'.",
        footer = {"  tamadactl pause batman --wait"})
final class PauseCommand extends GroupCommand {

    @Option(names = "--wait", description = "Wait until all members have applied the change.")
    private boolean wait;

    @Override
    protected Outcome execute() {
        Operation<?> pause = ctl.openGroup(cluster, group).prepare().pause();
        boolean _ = isAlreadyDone(pause);
        return report(wait ? failIfDcsLost(pause.run()) : pause.start());
    }
}
