package io.tamada.client.internal.config;

import io.tamada.configuration.JavaValues;
import io.tamada.dcs.config.ConfigMerge;
import io.tamada.ha.model.ConfigDocument;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A configuration before and after an edit.
public record ConfigChange(ConfigDocument before, ConfigDocument after) {

    /// Applies a program's function, whose result may have values such as a duration.
    public static ConfigChange of(ConfigDocument before, UnaryOperator<ConfigDocument> edit) {
        return new ConfigChange(
                before, ConfigDocument.of(JavaValues.plain(edit.apply(before).root())));
    }

    /// Returns this change as one of a configuration that somebody else has changed meanwhile.
    ///
    /// @param conflicts receives the settings that both have changed in different ways
    ConfigChange onto(ConfigDocument current, List<String> conflicts) {
        return new ConfigChange(current, ConfigMerge.of(before, after, current, conflicts));
    }

    public boolean isEmpty() {
        return before.equals(after);
    }

    /// Merges a patch whose top-level keys may be dotted paths. A key that is stored with its dots
    /// can still be deleted by its name.
    public static ConfigDocument patched(
            ConfigDocument config, Map<String, ? extends @Nullable Object> patch) {
        ConfigDocument result = config;
        for (Map.Entry<String, ? extends @Nullable Object> entry : patch.entrySet()) {
            String key = entry.getKey();
            Object value = entry.getValue();
            if (value != null) {
                result = result.patched(ConfigDocument.EMPTY.with(key, value));
            } else if (result.root().containsKey(key)) {
                result = result.patched(ConfigDocument.of(Collections.singletonMap(key, null)));
            } else {
                result = result.with(key, null);
            }
        }
        return result;
    }
}
