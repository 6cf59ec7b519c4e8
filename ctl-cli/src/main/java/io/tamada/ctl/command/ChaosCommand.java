package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Outcome;
import io.tamada.client.Verdict;
import io.tamada.ctl.chaos.ChaosFault;
import io.tamada.ctl.chaos.ChaosReport;
import io.tamada.ctl.chaos.ChaosRun;
import io.tamada.ctl.output.Table;
import io.tamada.ctl.output.VerdictText;
import io.tamada.ctl.sql.SqlClient;
import io.tamada.ctl.terminal.Colors;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.io.libpq.LibpqEnvironment;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "chaos",
        description = {
            "Injects faults into the leader of a TEST cluster under write load. Reports the write downtime and the number of lost acknowledged rows for each fault, and checks the guarantees of the cluster.",
            "Requires 'chaos: allowed' in the dynamic configuration, and a PostgreSQL superuser (by default the configured one). Exits with 1 if a guarantee was violated."
        },
        footer = {
            "  tamadactl edit-config testing -s chaos=allowed --force",
            "  tamadactl -c node.yml chaos testing",
            "  tamadactl -c node.yml chaos testing kill-postmaster freeze-agent --force"
        })
final class ChaosCommand extends CtlCommand {

    private static final List<Table.Column> COLUMNS =
            List.of(
                    Table.Column.left("Fault"),
                    new Table.Column("Hit", "Target", false),
                    new Table.Column("Then leads", "New leader", false),
                    Table.Column.right("Write gap"),
                    Table.Column.right("Rows lost"),
                    new Table.Column("Whole after", "Recovery time", true));

    @Parameters(
            index = "0",
            paramLabel = "CLUSTER",
            arity = "0..1",
            description = "Default: the configured scope.")
    private @Nullable String cluster;

    @Parameters(
            index = "1..*",
            paramLabel = "FAULT",
            arity = "0..*",
            completionCandidates = ChaosFault.Candidates.class,
            description =
                    "${COMPLETION-CANDIDATES}. Default: all except the last two, which need a service manager such as systemd to restart the agent.")
    private List<String> faults = List.of();

    @Option(
            names = {"-U", "--username"},
            paramLabel = "USER",
            description = "Superuser; default: postgresql.authentication.superuser.")
    private @Nullable String user;

    @Option(names = "--password", description = "Prompt for the superuser password.")
    private boolean password;

    @Mixin private FormatOption output = new FormatOption();

    @Option(names = "--force", description = "Do not ask for confirmation.")
    private boolean force;

    private boolean passed = true;

    @Override
    protected Outcome execute() {
        if (cluster != null
                && ctl.scope() != null
                && !cluster.equals(ctl.scope())
                && ChaosFault.names().contains(cluster)) {
            faults = Stream.concat(Stream.of(cluster), faults.stream()).toList();
            cluster = null;
        }
        ClusterClient target = ctl.open(cluster, null);
        ClusterSnapshot view = target.snapshot();
        ChaosRun.requireTestCluster(target.scope(), view);
        List<ChaosFault> chosen =
                faults.isEmpty()
                        ? Arrays.stream(ChaosFault.values())
                                .filter(ChaosFault::healsItself)
                                .toList()
                        : faults.stream().map(ChaosFault::of).toList();
        ctl.showMembers(target, List.of(view));
        chosen.forEach(f -> console().line("%-16s %s".formatted(f, f.text())));
        ctl.confirm(
                force,
                "chaos",
                "Are you sure you want to inject these faults into " + target.scope() + "?");
        ChaosReport report;
        try (ChaosRun run = new ChaosRun(target, client(), ctl.host())) {
            List<ChaosRun.Result> results = run.run(chosen);
            report =
                    new ChaosReport(
                            results, run.overlap(), view.settings().replication().isSynchronous());
        }
        output.print(ctl, table(report.results(), output.format.isPretty()));
        List<Verdict> verdicts = report.verdicts();
        if (output.format.isPretty()) {
            console().print(VerdictText.text(verdicts, Colors.of(ctl.host())));
        }
        passed = verdicts.stream().noneMatch(Verdict::isProblem);
        return Outcome.DONE;
    }

    private SqlClient client() {
        ConfigDocument file = ctl.settings();
        Object name = file.at("postgresql", "authentication", "superuser", "username");
        Object secret = file.at("postgresql", "authentication", "superuser", "password");
        return new SqlClient(
                "postgres",
                user != null ? user : Objects.toString(name, "postgres"),
                password
                        ? ctl.dialogue().askHidden("Password")
                        : secret == null || user != null ? null : secret.toString(),
                new LibpqEnvironment(ctl.host().environment()));
    }

    static Table table(List<ChaosRun.Result> results, boolean pretty) {
        return new Table(COLUMNS, results.stream().map(r -> row(r, pretty)).toList());
    }

    private static List<Object> row(ChaosRun.Result r, boolean pretty) {
        // Scripts compare this value, so the machine-readable formats keep the old word.
        String noLeader = pretty ? "none" : "nobody";
        return List.of(
                r.fault().toString(),
                r.target(),
                Objects.requireNonNullElse(r.newLeader(), noLeader),
                ChaosReport.seconds(r.gap()),
                r.lost(),
                r.recovery() == null ? "never" : ChaosReport.seconds(r.recovery()));
    }

    @Override
    protected int exitCodeFor(Outcome outcome) {
        return passed ? ctl.exitCode(outcome) : 1;
    }
}
