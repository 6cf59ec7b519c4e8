package io.tamada.agent.log;

import io.tamada.node.log.LogSink;
import io.tamada.node.log.Redactor;
import io.tamada.node.log.RotatingFile;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;

/// The agent's log. [System.Logger] and libraries write to it through `java.util.logging`.
///
/// Tamada's loggers use the configured level. Libraries log at WARNING and above, and known noisy
/// loggers at ERROR and above, unless `log.loggers` sets their level.
public final class AgentLog implements AutoCloseable {

    private static final String NAME = "patroni.log";
    private static final String OURS = "io.tamada";

    /// Records of this logger are written as CRITICAL, a level that [System.Logger] lacks.
    private static final String CRITICAL = "io.tamada.ha.critical";

    /// Loggers whose warnings need no action. Netty warns on a host without a MAC address, and then
    /// uses random bytes in its channel IDs. The etcd backend has a shaded copy of Netty.
    private static final List<String> NOISY =
            List.of(
                    "io.netty.util.internal.MacAddressUtil",
                    "io.grpc.netty.shaded.io.netty.util.internal.MacAddressUtil");

    private final PrintStream stderr;
    private final QueueHandler handler;
    // Strong references, because the log manager holds loggers weakly.
    private final List<Logger> configured = new ArrayList<>();
    private LogSettings settings;

    private AgentLog(PrintStream stderr, LogSettings settings, QueueHandler handler) {
        this.stderr = stderr;
        this.settings = settings;
        this.handler = handler;
    }

    /// Takes over all logging of this process.
    ///
    /// @throws IOException if the log file cannot be written; the message gives the file and the
    ///   cause
    public static AgentLog start(LogSettings settings, Redactor redactor, PrintStream stderr)
            throws IOException {
        QueueHandler handler =
                new QueueHandler(
                        settings.queueSizeMax(),
                        sink(settings, stderr),
                        new LineFormatter(settings, redactor),
                        new HeartbeatFilter(settings));
        AgentLog log = new AgentLog(stderr, settings, handler);
        LogManager.getLogManager().reset();
        Logger.getLogger("").addHandler(handler);
        log.applyLevels(settings);
        return log;
    }

    /// Applies changed settings. The log directory cannot change once it is set.
    ///
    /// @throws IOException if the log file cannot be written; the previous settings stay in effect
    public synchronized void configure(LogSettings changed, Redactor redactor) throws IOException {
        LogSettings next =
                settings.directory() == null
                        ? changed
                        : changed.withDirectory(settings.directory());
        handler.use(
                sink(next, stderr), new LineFormatter(next, redactor), new HeartbeatFilter(next));
        handler.setCapacity(next.queueSizeMax());
        settings = next;
        applyLevels(next);
    }

    private void applyLevels(LogSettings next) {
        configured.forEach(logger -> logger.setLevel(null));
        configured.clear();
        Level quiet =
                Level.WARNING.intValue() > next.level().level().intValue()
                        ? Level.WARNING
                        : next.level().level();
        level("", quiet);
        NOISY.forEach(name -> level(name, Level.SEVERE));
        level(OURS, next.level().level());
        level(CRITICAL, Level.ALL);
        Logger.getLogger(CRITICAL)
                .setFilter(line -> {
                    line.setLevel(LogLevel.CRITICAL.level());
                    return true;
                });
        next.loggers().forEach((name, level) -> level(loggerName(name), level.level()));
    }

    /// Maps the name of a Patroni module to the equivalent logger. Other names are unchanged.
    private static String loggerName(String name) {
        return switch (name) {
            case "patroni" -> OURS;
            case "patroni.ha" -> OURS + ".ha";
            case "patroni.api" -> OURS + ".rest";
            case "patroni.postgresql" -> OURS + ".pg";
            case "patroni.watchdog" -> OURS + ".pg.guard";
            case "patroni.__main__", "patroni.config" -> OURS + ".node";
            default -> name.replaceFirst("^patroni\\.dcs(\\.[a-z]+)?\\d?$", OURS + ".dcs$1");
        };
    }

    private void level(String name, Level level) {
        Logger logger = Logger.getLogger(name);
        logger.setLevel(level);
        if (!name.isEmpty()) {
            configured.add(logger);
        }
    }

    private static LogSink sink(LogSettings settings, PrintStream stderr) throws IOException {
        return settings.directory() == null
                ? new StreamSink(stderr)
                : new RotatingFile(
                        settings.directory().resolve(NAME),
                        settings.fileSizeBytes(),
                        settings.fileNum(),
                        settings.mode());
    }

    /// Returns the number of queued records.
    public int queueSize() {
        return handler.size();
    }

    /// Returns the number of records dropped because the queue was full.
    public long recordsLost() {
        return handler.lostRecords();
    }

    /// Writes the queued records, for at most two seconds, and detaches the handler.
    ///
    /// @return true if all records were written
    public boolean finish() {
        boolean complete = handler.finish();
        Logger root = Logger.getLogger("");
        for (Handler each : root.getHandlers()) {
            if (each == handler) {
                root.removeHandler(each);
            }
        }
        return complete;
    }

    @Override
    public void close() {
        finish();
    }
}
