package io.tamada.node.doctor;

import io.tamada.configuration.Diagnostic;
import io.tamada.ha.model.Finding;
import java.util.List;

/// Adds a reason and a fix to the findings of the validation and the preflight checks.
final class ConfigurationCheck implements HostCheck {

    @Override
    public List<Finding> run(DiagnosticContext context) {
        return explained(context.findings());
    }

    static List<Finding> explained(List<Diagnostic> findings) {
        CheckReport report = new CheckReport("configuration");
        for (Diagnostic finding : findings) {
            String text = finding.toString();
            int cut = text.indexOf("; ", finding.place().toString().length());
            String what = cut < 0 ? text : text.substring(0, cut);
            String remedy = cut < 0 ? "correct the setting" : text.substring(cut + 2);
            switch (finding.severity()) {
                case REFUSED ->
                        report.problem(
                                what, "the agent does not start with this configuration", remedy);
                case INVALID ->
                        report.problem(
                                what,
                                "the agent starts, but does not behave as configured",
                                remedy);
                case NOTICE ->
                        report.warning(
                                what, "the setting may not have the intended effect", remedy);
            }
        }
        return report.findings();
    }
}
