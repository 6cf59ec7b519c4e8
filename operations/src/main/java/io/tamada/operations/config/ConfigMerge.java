package io.tamada.operations.config;

import io.tamada.ha.model.ConfigDocument;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Applies an edit to a configuration that somebody else may have changed meanwhile.
public final class ConfigMerge {

    /// The sections that only group settings, and disappear with the last of them. Any other
    /// section that is deleted, such as a slot, is deleted as a whole.
    private static final Set<String> GROUPS =
            Set.of("postgresql", "postgresql.parameters", "postgresql.recovery_conf", "slots");

    private ConfigMerge() {}

    /// Applies the difference between `before` and `after` to `current`.
    ///
    /// @param conflicts receives the settings that this edit and a concurrent one have changed in
    ///   different ways. They keep their current value.
    public static ConfigDocument of(
            ConfigDocument before,
            ConfigDocument after,
            ConfigDocument current,
            List<String> conflicts) {
        return current.equals(before)
                ? after
                : ConfigDocument.of(
                        merged("", before.root(), after.root(), current.root(), conflicts));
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
}
