package io.tamada.ha.model;

import io.tamada.ha.model.internal.SettingValues;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An immutable configuration document: a tree of maps, lists, strings, numbers, booleans and
/// nulls.
///
/// Integers are stored as `Long` and fractions as `Double`, so that equality does not depend on the
/// parser. Unknown keys are preserved, so that other tools can store their own data.
public final class ConfigDocument {

    public static final ConfigDocument EMPTY = new ConfigDocument(Map.of());

    private final Map<String, @Nullable Object> root;

    private ConfigDocument(Map<String, ? extends @Nullable Object> root) {
        this.root = SettingValues.mapping(root);
    }

    /// Copies a tree. A `char[]`, a path, a URI or an enum constant becomes a string, an array a
    /// list, and a `Duration` seconds or, for PostgreSQL, a text with a unit.
    ///
    /// @throws IllegalArgumentException for a value of a type that is not converted; the message
    ///   names its key and its class
    public static ConfigDocument of(Map<String, ? extends @Nullable Object> root) {
        return root.isEmpty() ? EMPTY : new ConfigDocument(root);
    }

    /// Returns the whole tree, which is deeply unmodifiable.
    public Map<String, @Nullable Object> root() {
        return root;
    }

    /// Returns the value at a key path; null if any part of the path is missing. A single argument
    /// that is not a key is a dotted path, as in [#with].
    public @Nullable Object at(String... path) {
        boolean dotted =
                path.length == 1 && path[0].indexOf('.') >= 0 && !root.containsKey(path[0]);
        Object here = root;
        for (String key : dotted ? keys(path[0]) : path) {
            if (!(here instanceof Map<?, ?> map)) {
                return null;
            }
            here = map.get(key);
        }
        return here;
    }

    /// Returns the mapping at a key path; empty if it is missing or not a mapping.
    public ConfigDocument section(String... path) {
        return at(path) instanceof Map<?, ?> map ? ofUntyped(map) : EMPTY;
    }

    /// Applies a patch. Null deletes a key, mappings are merged, and any other value replaces the
    /// old one unless their text is equal.
    ///
    /// @return this instance if the patch changes nothing
    public ConfigDocument patched(ConfigDocument patch) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>(root);
        return merge(result, patch.root) ? new ConfigDocument(result) : this;
    }

    private static boolean merge(Map<String, @Nullable Object> target, Map<?, ?> patch) {
        boolean changed = false;
        for (Map.Entry<?, ?> e : patch.entrySet()) {
            String key = String.valueOf(e.getKey());
            Object value = e.getValue();
            Object old = target.get(key);
            if (value == null) {
                changed |= target.containsKey(key);
                target.remove(key);
            } else if (old instanceof Map<?, ?> oldMap && value instanceof Map<?, ?> newMap) {
                Map<String, @Nullable Object> merged = new LinkedHashMap<>(ofUntyped(oldMap).root);
                if (merge(merged, newMap)) {
                    target.put(key, merged);
                    changed = true;
                }
            } else if (old == null || !text(old).equals(text(value))) {
                target.put(key, value);
                changed = true;
            }
        }
        return changed;
    }

    /// Sets the value at a dotted path, such as `postgresql.parameters.work_mem`. Everything after
    /// `postgresql.parameters.` is one name, because a parameter's name may contain dots.
    ///
    /// @param value null deletes the key, and the parents that become empty
    public ConfigDocument with(String path, @Nullable Object value) {
        List<String> keys = List.of(keys(path));
        return with(keys, SettingValues.value(keys, value));
    }

    private static String[] keys(String path) {
        return path.split("\\.", path.startsWith("postgresql.parameters.") ? 3 : -1);
    }

    private ConfigDocument with(List<String> path, @Nullable Object value) {
        String key = path.getFirst();
        Object here = value;
        if (path.size() > 1) {
            ConfigDocument child = section(key).with(path.subList(1, path.size()), value);
            here = child.root.isEmpty() ? null : child.root;
        }
        Map<String, @Nullable Object> result = new LinkedHashMap<>(root);
        if (here == null) {
            result.remove(key);
        } else {
            result.put(key, here);
        }
        return of(result);
    }

    /// Compares by key sets and by the text of the leaves, so that `2` equals `"2"`.
    public boolean sameText(ConfigDocument other) {
        return text(root).equals(text(other.root));
    }

    private static String text(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> map -> {
                List<String> parts = new ArrayList<>();
                map.forEach((k, v) -> parts.add(k + "=" + text(v)));
                Collections.sort(parts);
                yield parts.toString();
            }
            case List<?> list -> list.stream().map(ConfigDocument::text).toList().toString();
            case null, default -> String.valueOf(value);
        };
    }

    private static ConfigDocument ofUntyped(Map<?, ?> map) {
        Map<String, @Nullable Object> typed = new LinkedHashMap<>();
        map.forEach((k, v) -> typed.put(String.valueOf(k), v));
        return of(typed);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ConfigDocument that && Objects.equals(root, that.root);
    }

    @Override
    public int hashCode() {
        return root.hashCode();
    }

    @Override
    public String toString() {
        return "ConfigDocument" + root.keySet();
    }
}
