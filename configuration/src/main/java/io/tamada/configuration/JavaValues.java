package io.tamada.configuration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Converts the values that a program gives as settings to those of a YAML file.
public final class JavaValues {

    /// The sections whose values go to PostgreSQL, where a number without a unit may mean
    /// milliseconds, seconds or minutes.
    private static final Set<String> FOR_POSTGRES = Set.of("parameters", "recovery_conf");

    private static final String APPLY_DELAY = "recovery_min_apply_delay";

    private JavaValues() {}

    /// Converts a duration to seconds, or to a text with a unit if it is for PostgreSQL. Any other
    /// value without a YAML type, such as a path, becomes a string.
    public static Map<String, @Nullable Object> plain(Map<?, ?> settings) {
        return mapping(settings, false);
    }

    private static Map<String, @Nullable Object> mapping(Map<?, ?> map, boolean forPostgres) {
        Map<String, @Nullable Object> copy = new LinkedHashMap<>();
        map.forEach((key, item) -> {
            String name = String.valueOf(key);
            copy.put(
                    name,
                    value(
                            item,
                            forPostgres
                                    || FOR_POSTGRES.contains(name)
                                    || name.equals(APPLY_DELAY)));
        });
        return copy;
    }

    private static @Nullable Object value(@Nullable Object value, boolean forPostgres) {
        return switch (value) {
            case Map<?, ?> map -> mapping(map, forPostgres);
            case Collection<?> items -> {
                List<@Nullable Object> copy = new ArrayList<>();
                items.forEach(item -> copy.add(value(item, forPostgres)));
                yield copy;
            }
            case Duration duration when forPostgres -> withUnit(duration);
            case Duration duration when duration.toNanosPart() == 0 -> duration.toSeconds();
            // Truncated, half a second would be 0, which often turns a setting off.
            case Duration duration -> duration.toSeconds() + duration.toNanosPart() / 1e9;
            case Number _, Boolean _ -> value;
            case null -> null;
            default -> value.toString();
        };
    }

    private static String withUnit(Duration duration) {
        if (duration.toNanosPart() == 0) {
            return duration.toSeconds() + "s";
        }
        return duration.toNanosPart() % 1_000_000 == 0
                ? duration.toMillis() + "ms"
                : duration.toNanos() / 1000 + "us";
    }
}
