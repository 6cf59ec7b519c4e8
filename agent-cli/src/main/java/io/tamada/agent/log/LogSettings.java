package io.tamada.agent.log;

import io.tamada.configuration.keys.AgentKeys;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.settings.Key;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The parsed `log` section.
///
/// @param json whether to write one JSON object per line instead of text
/// @param tracebackLevel the level at which stack traces are written: DEBUG means only if `level`
///   is DEBUG
/// @param format the line pattern
/// @param fields for JSON lines, the output name of each field
/// @param dateFormat a strftime pattern; null for the default format with milliseconds
/// @param directory the directory of the log file; null for stderr
/// @param mode the permissions of the log file; -1 for the default
/// @param loggers the levels by logger name
public record LogSettings(
        boolean json,
        LogLevel level,
        LogLevel tracebackLevel,
        String format,
        Map<String, String> fields,
        @Nullable String dateFormat,
        Map<String, Object> staticFields,
        int queueSizeMax,
        @Nullable Path directory,
        int mode,
        int fileNum,
        long fileSizeBytes,
        Map<String, LogLevel> loggers,
        boolean deduplicateHeartbeats) {

    static final String DEFAULT_FORMAT = AgentKeys.LOG_FORMAT.defaultValue();

    private static final int QUEUE_SIZE_MAX = 1_000_000;

    public LogSettings {
        fields = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(fields));
        staticFields = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(staticFields));
        loggers = Map.copyOf(loggers);
    }

    /// Returns a copy with another directory.
    LogSettings withDirectory(Path other) {
        return new LogSettings(
                json,
                level,
                tracebackLevel,
                format,
                fields,
                dateFormat,
                staticFields,
                queueSizeMax,
                other,
                mode,
                fileNum,
                fileSizeBytes,
                loggers,
                deduplicateHeartbeats);
    }

    /// Parses the section. Invalid values are treated as unset, because validation has already
    /// reported them.
    public static LogSettings of(ConfigDocument log) {
        Key.Amount files = AgentKeys.LOG_FILE_NUM;
        Object format = log.at("format");
        boolean json = "json".equalsIgnoreCase(word(log, AgentKeys.LOG_TYPE));
        String date = text(log, "dateformat", "");
        String directory = text(log, "dir", "");
        Map<String, LogLevel> loggers = new LinkedHashMap<>();
        log.section("loggers")
                .root()
                .forEach((name, level) -> {
                    // A logger without a level of its own inherits its parent's.
                    if (!String.valueOf(level).matches("(?i)notset|0|null")) {
                        loggers.put(name, LogLevel.named(String.valueOf(level)));
                    }
                });
        Map<String, Object> fixed = new LinkedHashMap<>();
        log.section("static_fields")
                .root()
                .forEach((name, value) -> {
                    if (value != null) {
                        fixed.put(name, value);
                    }
                });
        return new LogSettings(
                json,
                LogLevel.named(word(log, AgentKeys.LOG_LEVEL)),
                LogLevel.named(word(log, AgentKeys.LOG_TRACEBACK_LEVEL)),
                format instanceof String pattern && !pattern.isBlank() ? pattern : DEFAULT_FORMAT,
                fields(format),
                date.isBlank() ? null : date,
                fixed,
                queueSize(log),
                directory.isBlank() ? null : Path.of(directory),
                (int) number(log, "mode", -1, 0, 511),
                (int) number(log, files.leaf(), files.defaultValue(), files.min(), files.max()),
                Values.bytes(log.at("file_size")).orElse(AgentKeys.LOG_FILE_SIZE.defaultValue()),
                loggers,
                Values.bool(log.at("deduplicate_heartbeat_logs"))
                        .orElse(AgentKeys.LOG_DEDUPLICATE_HEARTBEAT_LOGS.defaultValue()));
    }

    /// Patroni's "no limit" maps to the maximum size.
    private static int queueSize(ConfigDocument log) {
        long given =
                Values.integer(log.at("max_queue_size"))
                        .orElse(AgentKeys.LOG_MAX_QUEUE_SIZE.defaultValue());
        return (int) (given <= 0 ? QUEUE_SIZE_MAX : Math.min(given, QUEUE_SIZE_MAX));
    }

    private static Map<String, String> fields(@Nullable Object format) {
        Map<String, String> fields = new LinkedHashMap<>();
        switch (format) {
            case List<?> list -> {
                for (Object item : list) {
                    if (item instanceof Map<?, ?> renamed) {
                        renamed.forEach((field, name) ->
                                fields.put(String.valueOf(field), String.valueOf(name)));
                    } else {
                        fields.put(String.valueOf(item), String.valueOf(item));
                    }
                }
            }
            case String pattern ->
                    LineFormat.of(pattern).fields().forEach(field -> fields.put(field, field));
            case null, default ->
                    LineFormat.of(DEFAULT_FORMAT)
                            .fields()
                            .forEach(field -> fields.put(field, field));
        }
        return fields;
    }

    private static String word(ConfigDocument log, Key.Choice key) {
        return text(log, key.leaf(), key.defaultValue());
    }

    private static String text(ConfigDocument log, String key, String fallback) {
        Object value = log.at(key);
        return value == null || value instanceof Map || value instanceof List
                ? fallback
                : value.toString();
    }

    private static long number(ConfigDocument log, String key, long fallback, long min, long max) {
        long value = Values.integer(log.at(key)).orElse(fallback);
        return value < min || value > max ? fallback : value;
    }
}
