package io.tamada.ctl.command;

import io.tamada.client.ClusterSummary;
import io.tamada.client.Outcome;
import io.tamada.ctl.output.Table;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "clusters",
        description = "Lists the clusters in the DCS, with the leader and the health of each.",
        footer = {"  tamadactl clusters", "  tamadactl -c node.yml clusters -f json"})
final class ClustersCommand extends CtlCommand {

    private static final List<Table.Column> COLUMNS =
            List.of(
                    Table.Column.left("Cluster"),
                    Table.Column.right("Group"),
                    Table.Column.left("Leader"),
                    Table.Column.right("Members"),
                    Table.Column.left("Health"));

    @Mixin private FormatOption output = new FormatOption();

    @Override
    protected Outcome execute() {
        output.print(ctl, table(ctl.clients().clusters()));
        return Outcome.DONE;
    }

    /// The column for Citus groups is shown only if there is one.
    private static Table table(List<ClusterSummary> clusters) {
        boolean citus = clusters.stream().anyMatch(cluster -> cluster.id().group() != null);
        Table all = new Table(COLUMNS, clusters.stream().map(ClustersCommand::row).toList());
        return citus ? all : all.without(List.of("Group"));
    }

    private static List<Object> row(ClusterSummary cluster) {
        return List.of(
                cluster.id().scope(),
                Objects.<Object>requireNonNullElse(cluster.id().group(), ""),
                cluster.leader().orElse(""),
                cluster.state().members().size(),
                cluster.health().state().text());
    }
}
