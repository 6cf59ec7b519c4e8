package io.tamada.ctl.command;

import io.tamada.client.Operation;
import io.tamada.client.Outcome;
import io.tamada.ctl.output.OutputFormat;
import io.tamada.ha.dcs.StoreServers;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "remove-store-server",
        description = {
            "Removes a failed voter from the embedded DCS cluster.",
            "The quorum is then computed without it. A new voter joins when it is started."
        },
        footer = {"  tamadactl -c node.yml remove-store-server 10.0.0.3:2222"})
final class RemoveStoreServerCommand extends CtlCommand {

    @Parameters(
            index = "0",
            paramLabel = "SERVER",
            description = "Address of the voter, as listed by store-servers.")
    private String server = "";

    @Parameters(
            index = "1",
            paramLabel = "CLUSTER",
            arity = "0..1",
            description = "Cluster name. Default: the configured scope.")
    private @Nullable String cluster;

    @Option(names = "--force", description = "Do not ask for confirmation.")
    private boolean force;

    @Override
    protected Outcome execute() {
        Operation<List<StoreServers.Server>> removal =
                ctl.observe(cluster, null).prepare().removeStoreServer(server);
        if (!force && !removal.isAlreadyDone()) {
            console()
                    .print(
                            StoreServersCommand.text(
                                    removal.plan(), OutputFormat.PRETTY, ctl.width()));
            confirmOrAbort(force, "Permanently remove " + server + " from the DCS?");
        }
        return report(requireSuccess(removal.run()));
    }
}
