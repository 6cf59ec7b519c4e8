package io.tamada.client.internal.config;

import io.tamada.configuration.JavaValues;
import io.tamada.ha.model.ConfigDocument;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A configuration before and after an edit.
public record ConfigChange(ConfigDocument before, ConfigDocument after) {

    /// The sections that only group settings, and disappear with the last of them. Any other
    /// section that is deleted, such as a slot, is deleted as a whole.
    private static final Set<String> GROUPS =
            Set.of("postgresql", "postgresql.parameters", "postgresql.recovery_conf", "slots");

    /// Applies a program's function, whose result may have values such as a duration.
    public static ConfigChange of(ConfigDocument before, UnaryOperator<ConfigDocument> edit) {
        return new ConfigChange(
                before, ConfigDocument.of(JavaValues.plain(edit.apply(before).root())));
    }

    /// Returns this change as one of a configuration that somebody else has changed meanwhile.
    ///
    /// @param conflicts receives the settings that both have changed in different ways
    ConfigChange onto(ConfigDocument current, List<String> conflicts) {
        return new ConfigChange(
                current,
                ConfigDocument.of(
                        merged("", before.root(), after.root(), current.root(), conflicts)));
    }

    private static Map<String, @Nullable Object> merged(
            String prefix,
            Map<?, ?> base,
            Map<?, ?> ours,
            Map<?, ?> theirs,
            List<String> conflicts) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        Set<Object> keys = new LinkedHashSet<>(theirs.keySet());
        keys.addAll(ours.keySet());
        for (Object key : keys) {
            Object old = base.get(key);
            Object own = ours.get(key);
            Object other = theirs.get(key);
            String path = prefix + key;
            Object value = other;
            if (Objects.equals(old, other)) {
                value = own;
            } else if (!Objects.equals(old, own) && !Objects.equals(own, other)) {
                if (isSection(own, path)
                        && isSection(other, path)
                        && (old == null || old instanceof Map)) {
                    value =
                            merged(
                                    path + ".",
                                    entries(old),
                                    entries(own),
                                    entries(other),
                                    conflicts);
                } else {
                    conflicts.add(path);
                }
            }
            if (value != null || (ours.containsKey(key) && theirs.containsKey(key))) {
                result.put(key.toString(), value);
            }
        }
        return result;
    }

    private static boolean isSection(@Nullable Object value, String path) {
        return value instanceof Map || (value == null && GROUPS.contains(path));
    }

    private static Map<?, ?> entries(@Nullable Object section) {
        return section instanceof Map<?, ?> map ? map : Map.of();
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
