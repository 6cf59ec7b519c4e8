package io.tamada.configuration;

/// A location in a configuration source.
///
/// @param source a file path, or `environment variable NAME`
/// @param line the 1-based line; 0 for the whole source
/// @param column the 1-based column; 0 for the whole source
public record SourceLocation(String source, int line, int column) {

    /// Returns the location of a whole source.
    public static SourceLocation of(String source) {
        return new SourceLocation(source, 0, 0);
    }

    /// Returns the location of an environment variable.
    public static SourceLocation variable(String name) {
        return of("environment variable " + name);
    }

    @Override
    public String toString() {
        return line == 0 ? source : source + ":" + line + ":" + column;
    }
}
