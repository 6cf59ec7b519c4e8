package io.tamada.ctl.command;

import io.tamada.client.ClusterClient;
import io.tamada.client.ClusterSnapshot;
import io.tamada.client.Diagnosis;
import io.tamada.client.Outcome;
import io.tamada.client.Verdict;
import io.tamada.ctl.output.VerdictText;
import io.tamada.ctl.terminal.Colors;
import io.tamada.dcs.health.ClusterHealth;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "doctor",
        description = {
            "Checks a running cluster for problems and risks, and suggests fixes. Changes nothing.",
            "Exits with 0 if all checks pass, 3 if there are only warnings, and 1 if there are problems."
        },
        footer = {"  tamadactl doctor batman", "  tamadactl doctor batman --json"})
final class DoctorCommand extends GroupCommand {

    private static final int PROBLEMS = 1;
    private static final int WARNINGS = 3;

    @Option(names = "--json", description = "Print the results as a JSON array.")
    private boolean json;

    private Verdict.Level worst = Verdict.Level.OK;

    @Override
    protected Outcome execute() {
        ClusterClient target = ctl.observe(cluster, group);
        List<Verdict> checks = new ArrayList<>();
        List<Verdict> totals = new ArrayList<>();
        for (ClusterSnapshot seen : ctl.survey(target, !json)) {
            Diagnosis diagnosis = target.diagnose(seen);
            checks.addAll(diagnosis.checks());
            totals.add(overall(seen, diagnosis.health()));
        }
        List<Verdict> found = Stream.concat(checks.stream(), totals.stream()).toList();
        worst = found.stream().map(Verdict::level).max(Comparator.naturalOrder()).orElse(worst);
        console()
                .print(
                        json
                                ? VerdictText.json(found)
                                : VerdictText.text(found, Colors.of(ctl.host())) + total(checks));
        return Outcome.DONE;
    }

    private Verdict overall(ClusterSnapshot seen, ClusterHealth health) {
        Verdict.Level level =
                switch (health.state()) {
                    case HEALTHY -> Verdict.Level.OK;
                    case DEGRADED, UNKNOWN -> Verdict.Level.WARNING;
                    case UNAVAILABLE -> Verdict.Level.PROBLEM;
                };
        String about = seen.group() == null ? "health" : "health of group " + seen.group();
        ZonedDateTime now = ctl.host().time().wall().atZone(ctl.host().zone());
        String says =
                health.describe(now).stream()
                        .reduce((a, b) -> a + (a.endsWith(".") ? " " : ". ") + b)
                        .orElseThrow();
        return new Verdict(level, about, says, "");
    }

    private String total(List<Verdict> checks) {
        long problems = checks.stream().filter(Verdict::isProblem).count();
        long warnings = checks.stream().filter(v -> !v.isOk()).count() - problems;
        if (problems + warnings == 0 && worst.compareTo(Verdict.Level.NOTE) > 0) {
            return "The cluster is not healthy yet; see the notes\n";
        }
        return problems + warnings == 0
                ? "All checks passed\n"
                : "Problems: %d, warnings: %d%n".formatted(problems, warnings);
    }

    @Override
    protected int exitCodeFor(Outcome outcome) {
        return switch (worst) {
            case OK, NOTE -> 0;
            case WARNING -> WARNINGS;
            case PROBLEM -> PROBLEMS;
        };
    }
}
