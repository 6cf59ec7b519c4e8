package io.tamada.pg.config.trial;

import io.tamada.ha.model.internal.Values;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.settings.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks what a [TrialStart] cannot, because it is isolated from the real server: the socket and
/// log directories, and the number of replication slots.
final class HostLimits {

    private HostLimits() {}

    /// @param changes only these settings are checked
    /// @return null if nothing is known to prevent a start
    static @Nullable String violation(
            DataDirectory data, ServerConfig config, Set<String> changes) {
        Map<String, String> values = config.parameters();
        if (changes.contains("unix_socket_directories")) {
            for (String name : values.getOrDefault("unix_socket_directories", "").split(",", -1)) {
                if (name.strip().startsWith("/") && !mayCreateFilesIn(Path.of(name.strip()))) {
                    return notWritable(name.strip());
                }
            }
        }
        String log = values.getOrDefault("log_directory", "");
        if ((changes.contains("log_directory") || changes.contains("logging_collector"))
                && Values.bool(values.get("logging_collector")).orElse(false)
                && log.startsWith("/")
                && !mayCreateLog(Path.of(log))) {
            return notWritable(log);
        }
        long slots = changes.contains("max_replication_slots") ? slots(data) : 0;
        return slots > Values.integer(values.get("max_replication_slots")).orElse(slots)
                ? "the server has "
                        + slots
                        + " replication slots, and would not start with a lower limit"
                : null;
    }

    /// Whether a directory is writable or can be created with its parents, as the agent does for a
    /// socket directory.
    private static boolean mayCreateFilesIn(Path directory) {
        Path parent = directory.getParent();
        return (Files.exists(directory) || parent == null)
                ? Files.isDirectory(directory) && Files.isWritable(directory)
                : mayCreateFilesIn(parent);
    }

    /// Whether a log directory is writable or can be created. PostgreSQL does not create its
    /// parents.
    private static boolean mayCreateLog(Path directory) {
        Path parent = directory.getParent();
        return (parent == null || Files.exists(parent)) && mayCreateFilesIn(directory);
    }

    private static String notWritable(String directory) {
        return "directory " + directory + " is not writable and cannot be created";
    }

    private static long slots(DataDirectory data) {
        try {
            return DataDirectory.entries(data.file("pg_replslot")).size();
        } catch (IOException e) {
            return 0;
        }
    }
}
