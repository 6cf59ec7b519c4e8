package io.tamada.agent.log;

import io.tamada.ha.model.internal.LogLine;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Formatter;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;

/// Shortens the heartbeat lines of the HA loop, as Patroni does. "Lock owner: …" is written only if
/// the next line is not a "no action" line. With `deduplicate_heartbeat_logs`, a "no action" line
/// that repeats the previous one is omitted.
final class HeartbeatFilter {

    private static final int THREADS_MAX = 64;
    private static final Formatter MESSAGE = new SimpleFormatter();

    private final boolean deduplicate;
    private final boolean debug;
    private final Map<Long, LogRecord> held = new LinkedHashMap<>();
    private String lastHeartbeat = "";

    HeartbeatFilter(LogSettings settings) {
        this.deduplicate = settings.deduplicateHeartbeats();
        this.debug = settings.level() == LogLevel.DEBUG;
    }

    /// Returns the records to write when this record arrives.
    List<LogRecord> recordsToWrite(LogRecord entry) {
        if (!debug && is(LogLine.LOCK_OWNER, entry) && held.size() < THREADS_MAX) {
            LogRecord before = held.put(entry.getLongThreadID(), entry);
            return before == null ? List.of() : List.of(before);
        }
        LogRecord owner = held.remove(entry.getLongThreadID());
        if (is(LogLine.HEARTBEAT, entry)) {
            String text = MESSAGE.formatMessage(entry);
            boolean repeated = deduplicate && text.equals(lastHeartbeat);
            lastHeartbeat = text;
            return repeated ? List.of() : List.of(entry);
        }
        lastHeartbeat = "";
        return owner == null ? List.of(entry) : List.of(owner, entry);
    }

    private static boolean is(LogLine kind, LogRecord entry) {
        Object[] parameters = entry.getParameters();
        return parameters != null
                && parameters.length > 0
                && kind.equals(parameters[parameters.length - 1]);
    }
}
