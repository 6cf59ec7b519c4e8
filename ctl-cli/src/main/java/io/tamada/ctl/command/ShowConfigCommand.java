package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.Outcome;
import io.tamada.ctl.output.YamlText;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.ConfigDocument;
import picocli.CommandLine.Command;

@Command(
        name = "show-config",
        description = "Shows the dynamic configuration of a cluster.",
        footer = {"  tamadactl show-config batman"})
final class ShowConfigCommand extends GroupCommand {

    @Override
    protected Outcome execute() {
        ClusterClient target = ctl.openGroup(cluster, group);
        ClusterView view = target.snapshot().view();
        if (view.config() != null || view.unreadConfig() != null) {
            // If the stored configuration is unreadable, config() throws an error with the reason.
            ConfigDocument config = view.config() != null ? view.config().value() : target.config();
            console().line(YamlText.of(config.root()));
        } else {
            ctl.failIfStrict(
                    "The config key does not exist in the cluster " + ctl.clusterName(cluster));
        }
        return Outcome.DONE;
    }
}
