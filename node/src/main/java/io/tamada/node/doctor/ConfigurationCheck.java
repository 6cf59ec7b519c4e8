package io.tamada.node.doctor;

import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.Diagnostic.Severity;
import io.tamada.ha.model.Alarm;
import io.tamada.ha.model.Finding;
import java.util.List;

/// Adds a reason and a fix to the findings of the validation and the preflight checks.
final class ConfigurationCheck implements HostCheck {

    @Override
    public List<Finding> run(DiagnosticContext context) {
        return context.findings().stream().map(ConfigurationCheck::explained).toList();
    }

    static Finding explained(Diagnostic finding) {
        String text = finding.toString();
        int cut = text.indexOf("; ", finding.place().toString().length());
        return Topic.CONFIGURATION.finding(
                finding.severity() == Severity.NOTICE
                        ? Alarm.Severity.WARNING
                        : Alarm.Severity.CRITICAL,
                "",
                cut < 0 ? text : text.substring(0, cut),
                why(finding),
                cut < 0 ? "correct the setting" : text.substring(cut + 2));
    }

    private static String why(Diagnostic finding) {
        return switch (finding.severity()) {
            case REFUSED -> "the agent does not start with this configuration";
            case INVALID -> "the agent starts, but does not behave as configured";
            case NOTICE -> "the setting may not have the intended effect";
        };
    }
}
