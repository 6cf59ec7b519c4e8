package io.tamada.client.internal.config;

import io.tamada.client.ClientException;
import io.tamada.ha.model.ConfigDocument;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A configuration before and after an edit.
public record ConfigChange(ConfigDocument before, ConfigDocument after) {

    private static final List<String> PARAMETERS = List.of("postgresql", "parameters");

    public boolean isEmpty() {
        return before.equals(after);
    }

    /// Sets a value at a dotted path. Null deletes the key and any parents that become empty.
    ///
    /// @param assignment `a.b.c=VALUE` with a YAML value. Everything after `postgresql.parameters.`
    ///   is one name, including dots.
    static ConfigDocument set(ConfigDocument document, String assignment) {
        int equals = assignment.indexOf('=');
        if (equals < 1) {
            throw new ClientException("Invalid parameter setting " + assignment);
        }
        List<String> path = path(assignment.substring(0, equals).strip());
        Object value = YamlText.parse(assignment.substring(equals + 1), assignment);
        return ConfigDocument.of(with(document.root(), path, value));
    }

    private static List<String> path(String dotted) {
        List<String> parts = List.of(dotted.split("\\.", -1));
        if (parts.size() > 3 && parts.subList(0, 2).equals(PARAMETERS)) {
            return List.of(
                    parts.get(0), parts.get(1), String.join(".", parts.subList(2, parts.size())));
        }
        return parts;
    }

    private static Map<String, @Nullable Object> with(
            Map<String, @Nullable Object> map, List<String> path, @Nullable Object value) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>(map);
        String key = path.getFirst();
        List<String> rest = path.subList(1, path.size());
        Object here = value;
        if (!rest.isEmpty()) {
            Map<String, @Nullable Object> child = new LinkedHashMap<>();
            if (map.get(key) instanceof Map<?, ?> existing) {
                existing.forEach((k, v) -> child.put(String.valueOf(k), v));
            }
            Map<String, @Nullable Object> changed = with(child, rest, value);
            here = value == null && changed.isEmpty() ? null : changed;
        }
        if (here == null) {
            result.remove(key);
        } else {
            result.put(key, here);
        }
        return result;
    }

    /// Applies the edits in this order: replacement, patch, single settings, PostgreSQL parameters.
    public static ConfigDocument edited(
            ConfigDocument before,
            @Nullable ConfigDocument replacement,
            @Nullable ConfigDocument patch,
            List<String> settings,
            List<String> parameters) {
        // Patching an empty document drops the null values.
        ConfigDocument result =
                replacement == null ? before : ConfigDocument.EMPTY.patched(replacement);
        if (patch != null) {
            result = result.patched(patch);
        }
        List<String> assignments = new ArrayList<>(settings);
        parameters.forEach(p -> assignments.add(String.join(".", PARAMETERS) + "." + p));
        for (String assignment : assignments) {
            result = set(result, assignment);
        }
        return result;
    }
}
