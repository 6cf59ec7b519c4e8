package io.tamada.operations.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tamada.ha.model.ConfigDocument;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Finds PostgreSQL parameters that stand at a level of the configuration where nothing reads them.
///
/// `parameters.txt` has the names that `postgres --describe-config` prints for versions 9.6 to 19,
/// without those that the agent sets and those that a user's own key may have, such as `timezone`.
final class MisplacedParameters {

    private static final Set<String> NAMES = names();

    private static final Set<String> RECOVERY =
            Set.of(
                    "archive_cleanup_command",
                    "recovery_end_command",
                    "recovery_min_apply_delay",
                    "restore_command");

    private MisplacedParameters() {}

    /// Returns a map from the path of each misplaced parameter to its correct path.
    static Map<String, String> in(ConfigDocument config) {
        Map<String, String> found = new LinkedHashMap<>();
        for (String level : List.of("", "postgresql", "parameters")) {
            ConfigDocument section = level.isEmpty() ? config : config.section(level);
            section.root()
                    .forEach((key, value) -> {
                        String name = key.toLowerCase(Locale.ROOT);
                        if (NAMES.contains(name) && value != null && !(value instanceof Map)) {
                            String home = RECOVERY.contains(name) ? "recovery_conf" : "parameters";
                            found.put(
                                    level.isEmpty() ? key : level + "." + key,
                                    "postgresql." + home + "." + name);
                        }
                    });
        }
        return found;
    }

    private static Set<String> names() {
        try (InputStream in = MisplacedParameters.class.getResourceAsStream("parameters.txt")) {
            return Set.of(
                    new String(Objects.requireNonNull(in).readAllBytes(), UTF_8).split("\\s+"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
