package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.client.Verdict;
import io.tamada.client.internal.HealthCheck;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.output.VerdictText;
import io.tamada.ctl.terminal.Colors;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "doctor",
        description = {
            "Checks a running cluster for problems and risks, and suggests fixes. Changes nothing.",
            "Exits with 0 if all checks pass, 3 if there are only warnings, and 1 if there are problems."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamadactl doctor batman", "  tamadactl doctor batman --json"})
final class DoctorCommand extends CtlCommand {

    private static final int PROBLEMS = 1;
    private static final int WARNINGS = 3;

    @Parameters(
            paramLabel = "CLUSTER",
            arity = "0..1",
            description = "Cluster name. Default: the configured scope.")
    private @Nullable String cluster;

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    @Option(names = "--json", description = "Print the results as a JSON array.")
    private boolean json;

    private Verdict.Level worst = Verdict.Level.OK;

    DoctorCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome act() {
        List<Verdict> found = HealthCheck.run(ctl.access(ctl.open(cluster, group)));
        found.forEach(v -> worst = v.level().compareTo(worst) > 0 ? v.level() : worst);
        console().print(json ? VerdictText.json(found) : text(found));
        return Outcome.DONE;
    }

    private String text(List<Verdict> found) {
        long problems = found.stream().filter(Verdict::isProblem).count();
        long warnings = found.stream().filter(v -> !v.isOk()).count() - problems;
        return VerdictText.text(found, Colors.of(ctl.host()))
                + (problems + warnings == 0
                        ? "All checks passed\n"
                        : "Problems: %d, warnings: %d%n".formatted(problems, warnings));
    }

    @Override
    protected int code(Outcome outcome) {
        return switch (worst) {
            case OK -> 0;
            case WARNING -> WARNINGS;
            case PROBLEM -> PROBLEMS;
        };
    }
}
