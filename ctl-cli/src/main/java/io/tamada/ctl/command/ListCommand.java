package io.tamada.ctl.command;

import io.tamada.client.ClientException;
import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Outcome;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.Footer;
import io.tamada.ctl.output.MemberTable;
import io.tamada.ctl.output.OutputFormat;
import io.tamada.ctl.output.Table;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "list",
        description = "Shows the members of clusters: role, state, timeline, positions and lag.",
        footer = {
            "  tamadactl list",
            "  tamadactl list batman -e -W",
            "  tamadactl -d 10.0.0.1:2379 list batman -f json"
        })
final class ListCommand extends CtlCommand {

    @Parameters(
            paramLabel = "CLUSTER",
            arity = "0..*",
            description = "Cluster name. Default: the configured scope.")
    private List<String> clusters = List.of();

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    @Option(
            names = "--site",
            paramLabel = "SITE",
            description = "Show only the members of this site.")
    private @Nullable String site;

    @Option(
            names = {"-e", "--extended"},
            description = "Show the restart and tag columns even if they are empty.")
    private boolean extended;

    @Option(
            names = {"-t", "--timestamp"},
            description = "Print a timestamp before the table.")
    private boolean timestamp;

    @Mixin private FormatOption output = new FormatOption();

    @Mixin private WatchOptions watch = new WatchOptions();

    ListCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome execute() {
        watch.repeat(
                ctl,
                () -> show(ctl, clusters, group, timestamp, output.format.isPretty(), this::text));
        return Outcome.DONE;
    }

    private String text(MemberTable table) {
        Table rows = table.table(false, extended, output.format.isPretty(), site);
        return render(
                ctl,
                output.format,
                rows,
                table.header(),
                extended ? Integer.MAX_VALUE : ctl.width());
    }

    /// Renders the table. In the `tsv` format of `patronictl`, a row with several reasons for a
    /// restart spans several lines.
    static String render(Ctl ctl, OutputFormat format, Table rows, String header, int width) {
        return format == OutputFormat.TSV && ctl.asPatronictl()
                ? OutputFormat.separated(rows, "\t")
                : format.render(rows, header, true, width);
    }

    /// Reads and prints each cluster once. The table of `patronictl` shows only the DCS, and does
    /// not wait for the members.
    static void show(
            Ctl ctl,
            List<String> clusters,
            @Nullable Integer group,
            boolean timestamp,
            boolean footer,
            java.util.function.Function<MemberTable, String> text) {
        String scope = ctl.scope();
        List<String> names = clusters.isEmpty() && scope != null ? List.of(scope) : clusters;
        if (names.isEmpty()) {
            ctl.failIfStrict(Ctl.NO_CLUSTER);
            ctl.console().printError("Warning: " + Ctl.NO_CLUSTER);
        }
        if (timestamp) {
            ctl.console().line(ctl.nowInSeconds());
        }
        for (String name : names) {
            try (ClusterClient cluster = ctl.connect(name, group, Ctl.NO_PREFIX)) {
                List<ClusterSnapshot> groups = ctl.survey(cluster, footer);
                MemberTable table = MemberTable.of(cluster, groups, ctl.host().zone());
                if (ctl.asPatronictl() && groups.getFirst().outage().isPresent()) {
                    // Scripts assume that a table on standard output comes from the DCS.
                    ctl.remark(text.apply(table));
                    Ctl.requireDcs(groups);
                }
                boolean judged = footer && !ctl.asPatronictl();
                MemberTable shown = judged ? withHealth(ctl, cluster, table) : table;
                ctl.console().print(text.apply(shown));
                if (footer) {
                    ctl.showFooter(
                            table,
                            () -> footer(ctl, judged ? shown : withHealth(ctl, cluster, table)));
                }
                Ctl.requireDcs(groups);
            }
        }
    }

    private static String footer(Ctl ctl, MemberTable table) {
        return table.health().isEmpty()
                ? table.footer()
                : Footer.withHealth(table, ctl.host().time().wall());
    }

    /// Adds the health verdicts to the table. The table itself needs only the DCS, so invalid `ctl`
    /// settings must not fail the command.
    private static MemberTable withHealth(Ctl ctl, ClusterClient cluster, MemberTable table) {
        try {
            return table.withHealth(cluster);
        } catch (ClientException.InvalidConfiguration e) {
            ctl.console()
                    .printError(
                            "Warning: cannot ask the members for their health: "
                                    + CtlError.text(e));
            return table;
        }
    }
}
