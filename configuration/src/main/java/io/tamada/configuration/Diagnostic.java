package io.tamada.configuration;

/// An error or a warning with its location in a configuration file, like a compiler's message. Its
/// severity decides whether the agent starts.
///
/// @param place the source location
/// @param path the setting name; empty if the finding is not about one setting
/// @param text the problem and how to fix it, without the location; never contains a secret
public record Diagnostic(Severity severity, SourceLocation place, String path, String text) {

    /// The severity of a finding.
    public enum Severity {
        /// The agent does not start.
        REFUSED,
        /// Validation fails, but the agent starts with a warning, as Patroni does.
        INVALID,
        /// A warning only.
        NOTICE
    }

    /// Returns this finding with the given severity.
    public Diagnostic as(Severity other) {
        return new Diagnostic(other, place, path, text);
    }

    /// Returns the location, setting name and message on one line.
    @Override
    public String toString() {
        String line = place + ": " + (path.isEmpty() ? "" : path + ": ") + text;
        return line.replaceAll("\\p{Cntrl}+", " ");
    }
}
