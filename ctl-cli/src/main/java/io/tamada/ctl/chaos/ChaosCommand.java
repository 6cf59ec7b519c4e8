package io.tamada.ctl.chaos;

import io.tamada.client.Outcome;
import io.tamada.client.Verdict;
import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.GroupView;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.command.CtlCommand;
import io.tamada.ctl.command.MemberChoice;
import io.tamada.ctl.command.SqlClient;
import io.tamada.ctl.output.OutputFormat;
import io.tamada.ctl.output.Table;
import io.tamada.ctl.output.VerdictText;
import io.tamada.ctl.terminal.Paint;
import io.tamada.ha.model.ConfigDocument;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "chaos",
        description = {
            "Does faults to the leader of a TEST cluster while clients write, and tells for each how long nobody could"
                    + " write, how many acknowledged rows were lost, and whether the cluster kept its promises.",
            "Refuses clusters whose configuration does not say 'chaos: allowed'. Needs a superuser of PostgreSQL:"
                    + " the one of the configuration, unless another is named. Ends with 1 when a promise was broken."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tamadactl edit-config testing -s chaos=allowed --force",
            "  tamadactl -c node.yml chaos testing",
            "  tamadactl -c node.yml chaos testing kill-postmaster freeze-agent --force"
        })
public final class ChaosCommand extends CtlCommand {

    private static final List<Table.Column> COLUMNS =
            List.of(
                    Table.Column.left("Fault"),
                    Table.Column.left("Hit"),
                    Table.Column.left("Then leads"),
                    Table.Column.right("Write gap"),
                    Table.Column.right("Rows lost"),
                    Table.Column.right("Whole after"));

    @Parameters(index = "0", paramLabel = "CLUSTER")
    private String cluster = "";

    @Parameters(
            index = "1..*",
            paramLabel = "FAULT",
            arity = "0..*",
            completionCandidates = ChaosFault.Candidates.class,
            description =
                    "${COMPLETION-CANDIDATES}; default: all after which the cluster mends itself. The last two need"
                            + " somebody who starts agents again, as systemd does.")
    private List<String> faults = List.of();

    @Option(
            names = {"-U", "--username"},
            paramLabel = "USER",
            description = "Superuser; default: postgresql.authentication.superuser.")
    private @Nullable String user;

    @Option(names = "--password", description = "Ask for the superuser's password.")
    private boolean password;

    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            defaultValue = "pretty",
            description = "${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}.")
    private OutputFormat format = OutputFormat.PRETTY;

    @Option(names = "--force", description = "Ask nothing.")
    private boolean force;

    private boolean kept = true;

    public ChaosCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome act() {
        ClusterDcs target = ctl.open(cluster, null);
        GroupView view = target.look();
        var config = view.view().config();
        if (config == null || !"allowed".equals(config.value().at("chaos"))) {
            throw new CtlError(
                    "%1$s is not marked as a test cluster. If its data may be lost: tamadactl edit-config %1$s -s chaos=allowed"
                            .formatted(cluster));
        }
        List<ChaosFault> chosen =
                faults.isEmpty()
                        ? Arrays.stream(ChaosFault.values())
                                .filter(ChaosFault::healsItself)
                                .toList()
                        : faults.stream().map(ChaosFault::of).toList();
        ctl.showMembers(target, List.of(view));
        chosen.forEach(f -> console().line("%-16s %s".formatted(f, f.text())));
        MemberChoice.confirm(
                ctl, force, "chaos", "Are you sure you want to do this to " + cluster + "?");
        List<ChaosRun.Result> results = new ArrayList<>();
        ChaosEvidence evidence;
        try (ChaosRun run = new ChaosRun(ctl, target, client())) {
            for (ChaosFault fault : chosen) {
                ChaosRun.Result result = run.run(fault);
                results.add(result);
                if (result.whole() == null) {
                    break;
                }
            }
            evidence = run.evidence();
        }
        console().print(format.render(table(results), "", false));
        List<Verdict> promises =
                promises(
                        results, evidence.overlap(), view.settings().replication().isSynchronous());
        if (format.isPretty()) {
            console().print(VerdictText.text(promises, Paint.of(ctl.world())));
        }
        kept = promises.stream().noneMatch(Verdict::isProblem);
        return Outcome.DONE;
    }

    private SqlClient client() {
        ConfigDocument file = ctl.settings().document();
        Object name = file.at("postgresql", "authentication", "superuser", "username");
        Object secret = file.at("postgresql", "authentication", "superuser", "password");
        return new SqlClient(
                "postgres",
                user != null ? user : Objects.toString(name, "postgres"),
                password
                        ? ctl.dialogue().askHidden("Password")
                        : secret == null || user != null ? null : secret.toString());
    }

    static Table table(List<ChaosRun.Result> results) {
        return new Table(
                COLUMNS,
                results.stream()
                        .<List<Object>>map(r ->
                                List.of(
                                        r.fault().toString(),
                                        r.hit(),
                                        r.leads(),
                                        seconds(r.gap()),
                                        r.lost(),
                                        r.whole() == null ? "never" : seconds(r.whole())))
                        .toList());
    }

    private static String seconds(Duration duration) {
        return "%.2f s".formatted(duration.toMillis() / 1000.0);
    }

    static List<Verdict> promises(
            List<ChaosRun.Result> results, Duration overlap, boolean synchronous) {
        long lost = results.stream().mapToLong(ChaosRun.Result::lost).sum();
        boolean whole = results.stream().allMatch(r -> r.whole() != null);
        return List.of(
                overlap.isZero()
                        ? Verdict.ok("one primary", "no two servers accepted writes at once")
                        : Verdict.problem(
                                "one primary",
                                "two servers accepted writes at once for " + seconds(overlap),
                                "see docs/fencing.md: is the lease guard on?"),
                lost == 0
                        ? Verdict.ok("durability", "no acknowledged row was lost")
                        : synchronous
                                ? Verdict.problem(
                                        "durability",
                                        lost
                                                + " acknowledged rows were lost in spite of synchronous replication",
                                        "tamadactl why")
                                : Verdict.warning(
                                        "durability",
                                        lost + " acknowledged rows were lost",
                                        "synchronous_mode keeps them"),
                whole
                        ? Verdict.ok("recovery", "after each fault all streamed again")
                        : Verdict.problem(
                                "recovery",
                                "the cluster did not get whole again",
                                "tamadactl doctor"));
    }

    @Override
    protected int code(Outcome outcome) {
        return kept ? ctl.exitCode(outcome) : 1;
    }
}
