package io.tamada.operations.config;

import io.tamada.ha.model.ConfigDocument;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Refuses to replace the dynamic configuration with an empty one. An empty configuration usually
/// comes from a template that was not rendered or a file that was truncated, and would turn off
/// synchronous mode and archiving.
public final class EmptyConfig {
    private EmptyConfig() {}

    /// Returns why a configuration may not be replaced; null if it may. The key `pause`, null
    /// values and empty sections do not count as settings.
    public static @Nullable String objection(ConfigDocument before, ConfigDocument after) {
        return hasSettings(before) && !hasSettings(after)
                ? "The new configuration is empty, which would reset every setting, including synchronous mode and archiving. If you intend that, keep one setting, such as synchronous_mode"
                : null;
    }

    private static boolean hasSettings(ConfigDocument config) {
        return hasValue(config.with("pause", null).root());
    }

    private static boolean hasValue(@Nullable Object value) {
        return value instanceof Map<?, ?> section
                ? section.values().stream().anyMatch(EmptyConfig::hasValue)
                : value != null;
    }
}
