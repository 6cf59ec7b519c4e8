package io.tamada.node.doctor;

import io.tamada.ha.model.Alarm.Severity;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import java.util.ArrayList;
import java.util.List;

/// Collects the findings of a [HostCheck].
///
/// @param topic what `tamada doctor` shows as the name of the check; programs read it
record CheckReport(String topic, List<Finding> findings) {

    CheckReport(String topic) {
        this(topic, new ArrayList<>());
    }

    /// Returns a report that adds to the same findings under another topic.
    CheckReport under(String other) {
        return new CheckReport(other, findings);
    }

    /// Adds a critical finding: the member will not start, or will not work correctly.
    void problem(String what, String why, String remedy) {
        add(Severity.CRITICAL, "", what, why, remedy);
    }

    void warning(String what, String why, String remedy) {
        add(Severity.WARNING, "", what, why, remedy);
    }

    /// Adds a finding.
    ///
    /// @param setting the dotted name of the setting, to which the doctor adds its location; empty
    ///   for none
    void add(Severity severity, String setting, String what, String why, String remedy) {
        AlarmCode code = new AlarmCode(topic, severity, topic);
        findings.add(new Finding(code, severity, setting, what, why, remedy));
    }
}
