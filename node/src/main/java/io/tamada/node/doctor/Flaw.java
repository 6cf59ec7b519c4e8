package io.tamada.node.doctor;

import io.tamada.configuration.Finding;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.Alarm.Severity;

/// A finding about one setting that the doctor reports, and that the validation and the agent's log
/// give as a warning.
///
/// @param setting its dotted name
/// @param severity in the doctor's report
record Flaw(String setting, Severity severity, String what, String why, String remedy) {

    Diagnosis diagnosis(String check, DiagnosticContext context) {
        return new Diagnosis(severity, check, context.named(path()) + ": " + what, why, remedy);
    }

    Finding notice(LocalConfiguration local) {
        return new Finding(
                Finding.Severity.NOTICE,
                local.placeOf(path()),
                setting,
                what + ", so " + why + "; " + remedy);
    }

    private String[] path() {
        return setting.split("\\.", -1);
    }
}
