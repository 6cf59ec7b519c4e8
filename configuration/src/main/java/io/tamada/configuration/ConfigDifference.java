package io.tamada.configuration;

import io.tamada.ha.model.ConfigDocument;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Describes the changes between two dynamic configurations, without secrets.
public final class ConfigDifference {

    private static final String MASK = "******";

    /// A secret within a connection string, a command or an access rule.
    private static final Pattern ASSIGNED =
            Pattern.compile(
                    "(?i)((?:passw|secret|token|passphrase|access.key|cipher.pass)[\\w-]{0,30}\\s*[=:]\\s*|--pass\\w{0,10}\\s+)('[^']*'|\"[^\"]*\"|\\S+)");

    private static final Pattern IN_URL = Pattern.compile("(://[^\\s:/@]*:)[^\\s/]+@");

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
                        secret || isSecret(key),
                        lines);
            }
        } else if (old instanceof List<?> one && now instanceof List<?> other) {
            int before = lines.size();
            one.stream()
                    .filter(item -> !other.contains(item))
                    .forEach(item -> lines.add(path + ": - " + shown(item, secret)));
            other.stream()
                    .filter(item -> !one.contains(item))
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
                : String.valueOf(masked(value, secret)).replaceAll("\\p{Cntrl}+", " ");
    }

    private static @Nullable Object masked(@Nullable Object value, boolean secret) {
        return switch (value) {
            case null -> null;
            case Map<?, ?> map -> maskedEntries(map, secret);
            case List<?> list -> {
                List<@Nullable Object> items = new ArrayList<>();
                list.forEach(item -> items.add(masked(item, secret)));
                yield items;
            }
            case String text when !secret ->
                    IN_URL.matcher(ASSIGNED.matcher(text).replaceAll("$1" + MASK))
                            .replaceAll("$1" + MASK + "@");
            default -> secret ? MASK : value;
        };
    }

    private static Map<String, @Nullable Object> maskedEntries(Map<?, ?> map, boolean secret) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        map.forEach((key, value) ->
                result.put(
                        String.valueOf(key),
                        masked(value, secret || isSecret(String.valueOf(key)))));
        return result;
    }

    private static boolean isSecret(String key) {
        return Catalogue.looksSecret(key) && !key.equals("password_encryption");
    }
}
