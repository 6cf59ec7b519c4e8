package io.tamada.ha.runtime;

import java.text.MessageFormat;
import java.util.List;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/// Adds each message to a list, after the name of the logger and the level.
final class RecordingLogger implements System.Logger {
    private final String name;
    private final List<String> lines;

    RecordingLogger(String name, List<String> lines) {
        this.name = name;
        this.lines = lines;
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public boolean isLoggable(Level level) {
        return true;
    }

    @Override
    public void log(
            Level level,
            @Nullable ResourceBundle bundle,
            String message,
            @Nullable Throwable thrown) {
        lines.add(name + level + " " + message);
    }

    @Override
    public void log(
            Level level,
            @Nullable ResourceBundle bundle,
            String format,
            Object @Nullable ... parameters) {
        lines.add(
                name
                        + level
                        + " "
                        + (parameters == null ? format : MessageFormat.format(format, parameters)));
    }
}
