package io.tamada.testkit.cluster;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The options with which a test has configured its [PostgresCluster].
///
/// @param binaries the directory of the PostgreSQL executables; null to search for it
record ClusterOptions(
        int size,
        String synchronousMode,
        Map<String, String> parameters,
        List<InitScript> scripts,
        @Nullable Path binaries) {

    /// Test data is small, and does not need to be durable.
    private static final Map<String, String> DEFAULT_PARAMETERS =
            Map.of("max_connections", "50", "shared_buffers", "16MB", "fsync", "off");

    static ClusterOptions of(int size) {
        return new ClusterOptions(size, "on", Map.of(), List.of(), null);
    }

    ClusterOptions withMode(String mode) {
        return new ClusterOptions(size, mode, parameters, scripts, binaries);
    }

    ClusterOptions withParameter(String name, String value) {
        Map<String, String> all = new HashMap<>(parameters);
        all.put(name.toLowerCase(Locale.ROOT), value);
        return new ClusterOptions(size, synchronousMode, Map.copyOf(all), scripts, binaries);
    }

    ClusterOptions withScript(InitScript script) {
        List<InitScript> all = Stream.concat(scripts.stream(), Stream.of(script)).toList();
        return new ClusterOptions(size, synchronousMode, parameters, all, binaries);
    }

    ClusterOptions withBinaries(Path directory) {
        return new ClusterOptions(size, synchronousMode, parameters, scripts, directory);
    }

    boolean isSynchronous() {
        return !synchronousMode.equals("off");
    }

    /// Returns the dynamic configuration. It has short timeouts, so that tests finish quickly.
    Map<String, Object> dynamic() {
        Map<String, String> all = new HashMap<>(DEFAULT_PARAMETERS);
        all.putAll(parameters);
        return Map.ofEntries(
                Map.entry("ttl", 5),
                Map.entry("loop_wait", 1),
                Map.entry("retry_timeout", 1),
                Map.entry("synchronous_mode", synchronousMode),
                Map.entry("postgresql", Map.of("use_pg_rewind", true, "parameters", all)));
    }
}
