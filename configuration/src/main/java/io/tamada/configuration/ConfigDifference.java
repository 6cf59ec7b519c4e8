package io.tamada.configuration;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.ConfigSecrets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Describes the changes between two dynamic configurations, without secrets.
public final class ConfigDifference {

    private ConfigDifference() {}

    /// Returns one line for each changed setting, and for each entry added to or removed from a
    /// list.
    public static List<String> between(ConfigDocument before, ConfigDocument after) {
        List<String> lines = new ArrayList<>();
        compare("", before.root(), after.root(), false, lines);
        return lines;
    }

    private static void compare(
            String path,
            @Nullable Object old,
            @Nullable Object now,
            boolean secret,
            List<String> lines) {
        if (Objects.equals(old, now)) {
            return;
        }
        if (Objects.requireNonNullElse(old, Map.of()) instanceof Map<?, ?> one
                && Objects.requireNonNullElse(now, Map.of()) instanceof Map<?, ?> other
                && !one.equals(other)) {
            Set<String> keys = new TreeSet<>();
            one.keySet().forEach(key -> keys.add(String.valueOf(key)));
            other.keySet().forEach(key -> keys.add(String.valueOf(key)));
            for (String key : keys) {
                compare(
                        path.isEmpty() ? key : path + "." + key,
                        one.get(key),
                        other.get(key),
                        secret || ConfigSecrets.isSecret(key),
                        lines);
            }
        } else if (old instanceof List<?> one && now instanceof List<?> other) {
            int before = lines.size();
            Set<?> oldItems = new HashSet<>(one);
            Set<?> newItems = new HashSet<>(other);
            one.stream()
                    .filter(item -> !newItems.contains(item))
                    .forEach(item -> lines.add(path + ": - " + shown(item, secret)));
            other.stream()
                    .filter(item -> !oldItems.contains(item))
                    .forEach(item -> lines.add(path + ": + " + shown(item, secret)));
            if (lines.size() == before) {
                lines.add(path + ": reordered");
            }
        } else {
            lines.add(path + ": " + shown(old, secret) + " -> " + shown(now, secret));
        }
    }

    private static String shown(@Nullable Object value, boolean secret) {
        return value == null
                ? "(not set)"
                : String.valueOf(ConfigSecrets.masked(value, secret))
                        .replaceAll("\\p{Cntrl}+", " ");
    }
}
