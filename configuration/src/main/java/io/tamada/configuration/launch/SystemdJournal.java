package io.tamada.configuration.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.logging.ConsoleHandler;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/// Prefixes log lines with their priority for the systemd journal, which otherwise records them all
/// as `info`.
///
/// @param connected whether the lines go to the journal; otherwise they are not changed
public record SystemdJournal(boolean connected) {
    /// The instance for the standard error of this process.
    public static final SystemdJournal STDERR = new SystemdJournal(isStderrConnected());

    /// Whether standard error is connected to the journal. `JOURNAL_STREAM` is compared with the
    /// open file, because processes whose output is redirected inherit the variable too; see
    /// systemd.exec(5).
    private static boolean isStderrConnected() {
        String stream = System.getenv("JOURNAL_STREAM");
        if (stream == null) {
            return false;
        }
        try {
            Map<String, Object> file =
                    Files.readAttributes(Path.of("/proc/self/fd/2"), "unix:dev,ino");
            return stream.equals(file.get("dev") + ":" + file.get("ino"));
        } catch (IOException _) {
            return false;
        }
    }

    public String withPriority(Level level, String lines) {
        return connected
                ? lines.replaceAll("(?md)^", "<" + priority(level.intValue()) + ">")
                : lines;
    }

    /// Returns the syslog priority of a level; see sd-daemon(3).
    private static int priority(int level) {
        if (level >= Level.SEVERE.intValue()) {
            return level > Level.SEVERE.intValue() ? 2 : 3;
        }
        return level >= Level.WARNING.intValue() ? 4 : level >= Level.INFO.intValue() ? 6 : 7;
    }

    /// Marks the lines of the log that Java writes by default.
    public void markDefaultLog() {
        for (Handler handler : Logger.getLogger("").getHandlers()) {
            if (connected && handler instanceof ConsoleHandler) {
                Formatter plain = handler.getFormatter();
                handler.setFormatter(
                        new Formatter() {
                            @Override
                            public String format(LogRecord entry) {
                                return withPriority(entry.getLevel(), plain.format(entry));
                            }
                        });
            }
        }
    }
}
