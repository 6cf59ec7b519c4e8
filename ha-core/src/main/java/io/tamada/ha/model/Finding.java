package io.tamada.ha.model;

import io.tamada.ha.model.Alarm.Severity;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A problem that a check has found, and what to do about it. The check reports it for as long as
/// it lasts. The agent publishes its own findings as [Alarm]s.
///
/// @param severity usually that of the code, but a check may choose another
/// @param subject the member, setting or other thing that it is about; empty for the member or
///   cluster that was checked
/// @param message what is wrong, with the real error
/// @param consequence why it matters; empty if the message says it
/// @param remedy what to do; empty if there is nothing to do, or if the message says it
public record Finding(
        AlarmCode code,
        Severity severity,
        String subject,
        String message,
        String consequence,
        String remedy) {

    /// Creates a finding whose message says why it matters.
    public Finding(
            AlarmCode code, Severity severity, String subject, String message, String remedy) {
        this(code, severity, subject, message, "", remedy);
    }

    /// Returns this finding about the given subject.
    public Finding about(String other) {
        return new Finding(code, severity, other, message, consequence, remedy);
    }

    /// Returns this finding about the given member.
    public Finding about(MemberName member) {
        return about(member.value());
    }

    /// Makes this finding a note, without a remedy, if it will end by itself.
    public Finding noteIf(boolean temporary) {
        return temporary ? new Finding(code, Severity.NOTE, subject, message, "") : this;
    }

    /// Returns this finding with the given severity.
    public Finding as(Severity other) {
        return new Finding(code, other, subject, message, consequence, remedy);
    }

    public boolean isCritical() {
        return severity == Severity.CRITICAL;
    }

    /// Returns the message and the remedy as one sentence.
    public String text() {
        return text(explained(), remedy);
    }

    private String explained() {
        return consequence.isEmpty() ? message : message + ", so " + consequence;
    }

    static String text(String message, String remedy) {
        return remedy.isEmpty() ? message : message + "; " + remedy;
    }

    /// Returns this finding as an alarm that began at the given time, which is null if unknown.
    public Alarm since(@Nullable Instant time) {
        return new Alarm(code.id(), severity, time, explained(), remedy);
    }
}
