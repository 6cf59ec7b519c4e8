package io.tamada.agent.log;

import java.util.Arrays;
import java.util.Locale;
import java.util.logging.Level;

/// The log levels of the configuration and the output, mapped to those of `java.util.logging`.
public enum LogLevel {
    DEBUG(10, Level.ALL.intValue()),
    INFO(20, Level.INFO.intValue()),
    WARNING(30, Level.WARNING.intValue()),
    ERROR(40, Level.SEVERE.intValue()),
    CRITICAL(50, Level.SEVERE.intValue() + 100);

    /// Above SEVERE: the agent cannot continue.
    private static final Level HIGHEST =
            new Level("CRITICAL", Level.SEVERE.intValue() + 100) {
                private static final long serialVersionUID = 1L;
            };

    private final int number;
    private final int from;

    LogLevel(int number, int from) {
        this.number = number;
        this.from = from;
    }

    /// Returns the level for a `java.util.logging` level.
    static LogLevel of(Level level) {
        LogLevel result = DEBUG;
        for (LogLevel candidate : values()) {
            if (level.intValue() >= candidate.from) {
                result = candidate;
            }
        }
        return result;
    }

    /// Parses a level name or a Python level number. Anything else is INFO.
    static LogLevel named(String name) {
        if (name.matches("\\d{1,9}")) {
            return Arrays.stream(values())
                    .filter(level -> level.number >= Integer.parseInt(name))
                    .findFirst()
                    .orElse(CRITICAL);
        }
        return switch (name.toUpperCase(Locale.ROOT)) {
            case "NOTSET", "DEBUG" -> DEBUG;
            case "WARN", "WARNING" -> WARNING;
            case "ERROR" -> ERROR;
            case "FATAL", "CRITICAL" -> CRITICAL;
            default -> INFO;
        };
    }

    /// Returns the equivalent `java.util.logging` level.
    public Level level() {
        return switch (this) {
            case DEBUG -> Level.FINE;
            case INFO -> Level.INFO;
            case WARNING -> Level.WARNING;
            case ERROR -> Level.SEVERE;
            case CRITICAL -> HIGHEST;
        };
    }

    /// Returns the level number in Python's `logging`.
    int number() {
        return number;
    }
}
