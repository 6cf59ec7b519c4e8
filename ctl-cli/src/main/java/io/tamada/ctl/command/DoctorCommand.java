package io.tamada.ctl.command;

import io.tamada.client.Outcome;
import io.tamada.client.Verdict;
import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.Examination;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.MemberFacts;
import io.tamada.ctl.Ctl;
import io.tamada.ctl.CtlError;
import io.tamada.ctl.output.VerdictText;
import io.tamada.ctl.terminal.Paint;
import io.tamada.ha.model.Initialization;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "doctor",
        description = {
            "Looks for what is wrong with a running cluster, or soon will be, and says what to do. Changes nothing.",
            "Ends with 0 when all is well, with 3 when there are warnings alone, with 1 when there are problems."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tamadactl doctor batman", "  tamadactl doctor batman --json"})
final class DoctorCommand extends CtlCommand {

    private static final int PROBLEMS = 1;
    private static final int WARNINGS = 3;

    @Parameters(
            paramLabel = "CLUSTER",
            arity = "0..1",
            description = "Default: the configured scope.")
    private @Nullable String cluster;

    @Option(names = "--group", paramLabel = "N", description = "Citus group.")
    private @Nullable Integer group;

    @Option(names = "--json", description = "One list of objects, for programs.")
    private boolean json;

    private Verdict.Level worst = Verdict.Level.OK;

    DoctorCommand(Ctl ctl) {
        super(ctl);
    }

    @Override
    protected Outcome act() {
        ClusterDcs target = ctl.open(cluster, group);
        Duration took = target.readTakes();
        List<Verdict> found = new ArrayList<>();
        for (GroupView view : target.lookAtAll()) {
            if (view.members().isEmpty()
                    && view.view().initialization() instanceof Initialization.Absent) {
                throw new CtlError(
                        "The store knows no cluster '%s': see its name and the namespace"
                                .formatted(target.name()));
            }
            found.addAll(
                    new Examination(
                                    target.name(),
                                    view,
                                    MemberFacts.of(view.members(), ctl.api(), ctl.world().time()),
                                    took,
                                    target.ownStoreServers())
                            .verdicts());
        }
        found.forEach(v -> worst = v.level().compareTo(worst) > 0 ? v.level() : worst);
        console().print(json ? VerdictText.json(found) : text(found));
        return Outcome.DONE;
    }

    private String text(List<Verdict> found) {
        long problems = found.stream().filter(Verdict::isProblem).count();
        long warnings = found.stream().filter(v -> !v.isOk()).count() - problems;
        return VerdictText.text(found, Paint.of(ctl.world()))
                + (problems + warnings == 0
                        ? "All is well\n"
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
