package io.tamada.ctl.command;

import io.tamada.client.ClusterSummary;
import io.tamada.client.Outcome;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "clusters",
        description = "Lists the clusters in the DCS, with the leader and the health of each.",
        footer = {"  tamadactl clusters", "  tamadactl -c node.yml clusters -f json"})
final class ClustersCommand extends CtlCommand {

    @Mixin private FormatOption output = new FormatOption();

    ClustersCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome execute() {
        console()
                .print(
                        output.format.render(
                                table(ctl.clients().clusters()), "", false, ctl.width()));
        return Outcome.DONE;
    }

    /// The column for Citus groups is shown only if there is one.
    private static Table table(List<ClusterSummary> clusters) {
        boolean citus = clusters.stream().anyMatch(cluster -> cluster.id().group() != null);
        List<Table.Column> columns =
                new ArrayList<>(
                        List.of(
                                Table.Column.left("Cluster"),
                                Table.Column.left("Leader"),
                                Table.Column.right("Members"),
                                Table.Column.left("Health")));
        if (citus) {
            columns.add(1, Table.Column.right("Group"));
        }
        return new Table(columns, clusters.stream().map(cluster -> row(cluster, citus)).toList());
    }

    private static List<Object> row(ClusterSummary cluster, boolean citus) {
        List<Object> row =
                new ArrayList<>(
                        List.of(
                                cluster.id().scope(),
                                cluster.leader().orElse(""),
                                cluster.state().members().size(),
                                cluster.health().state().text()));
        if (citus) {
            row.add(1, Objects.<Object>requireNonNullElse(cluster.id().group(), ""));
        }
        return row;
    }
}
