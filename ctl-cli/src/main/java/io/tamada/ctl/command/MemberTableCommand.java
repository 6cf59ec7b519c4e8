package io.tamada.ctl.command;

import io.tamada.client.ClientException;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.Footer;
import io.tamada.ctl.output.MemberTable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The base class of `list` and `topology`, which print the member table of each named cluster.
abstract class MemberTableCommand extends CtlCommand {

    @Parameters(
            paramLabel = "CLUSTER",
            arity = "0..*",
            description = "Cluster name. Default: the configured scope.")
    private List<String> clusters = List.of();

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    /// Renders the table, without its footer.
    abstract String text(MemberTable table);

    /// Reads and prints each cluster once. The table of `patronictl` shows only the DCS, and does
    /// not wait for the members.
    final void show(boolean timestamp, boolean footer) {
        String scope = ctl.scope();
        List<String> names = clusters.isEmpty() && scope != null ? List.of(scope) : clusters;
        if (names.isEmpty()) {
            ctl.failIfStrict(Ctl.NO_CLUSTER);
            console().printError("Warning: " + Ctl.NO_CLUSTER);
        }
        if (timestamp) {
            console().line(ctl.nowInSeconds());
        }
        for (String name : names) {
            try (ClusterClient cluster = ctl.connect(name, group, Ctl.NO_PREFIX)) {
                show(cluster, footer);
            }
        }
    }

    private void show(ClusterClient cluster, boolean footer) {
        List<ClusterSnapshot> groups = ctl.survey(cluster, footer);
        MemberTable table = MemberTable.of(cluster, groups, ctl.host().zone());
        if (ctl.asPatronictl() && groups.getFirst().outage().isPresent()) {
            // Scripts assume that a table on standard output comes from the DCS.
            ctl.remark(text(table));
            Ctl.requireDcs(groups);
        }
        boolean judged = footer && !ctl.asPatronictl();
        MemberTable shown = judged ? withHealth(cluster, table) : table;
        console().print(text(shown));
        if (footer) {
            ctl.showFooter(table, () -> footer(judged ? shown : withHealth(cluster, table)));
        }
        Ctl.requireDcs(groups);
    }

    private String footer(MemberTable table) {
        return table.health().isEmpty()
                ? Footer.of(table)
                : Footer.withHealth(table, ctl.host().time().wall());
    }

    /// Adds the health verdicts to the table. The table itself needs only the DCS, so invalid `ctl`
    /// settings must not fail the command.
    private MemberTable withHealth(ClusterClient cluster, MemberTable table) {
        try {
            return table.withHealth(cluster);
        } catch (ClientException.InvalidConfiguration e) {
            console()
                    .printError(
                            "Warning: cannot ask the members for their health: "
                                    + CtlError.text(e));
            return table;
        }
    }
}
