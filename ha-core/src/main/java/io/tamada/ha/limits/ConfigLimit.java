package io.tamada.ha.limits;

import io.tamada.ha.model.ConfigDocument;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The size limit of the dynamic configuration. Every member parses it on each read of the DCS, and
/// Consul stores no larger value. The key `pause` is not counted.
public final class ConfigLimit {
    public static final int CHARACTERS_MAX = 500_000;
    public static final int VALUES_MAX = 10_000;

    /// The largest number of values that an agent can read, given that it keeps several copies of
    /// the configuration. The copies share the scalars, so an object or a list counts double.
    private static final int READABLE_MAX = 2 * Input.KEY_VALUES_MAX;

    /// The quotes and the separator of a key or a value.
    private static final int PUNCTUATION = 3;

    private record Size(long characters, long values, long containers, int depth) {
        Size plus(Size other) {
            return new Size(
                    characters + other.characters,
                    values + other.values,
                    containers + other.containers,
                    Math.max(depth, other.depth));
        }
    }

    private ConfigLimit() {}

    /// Returns why a change is refused; null if it is not. A configuration that is too large
    /// already may be changed, unless it grows.
    public static @Nullable String objection(ConfigDocument before, ConfigDocument after) {
        Size old = withoutPause(before.root());
        Size now = withoutPause(after.root());
        if (now.depth > Math.max(Input.DEPTH_MAX, old.depth)) {
            return "The configuration would exceed %d levels of nesting".formatted(Input.DEPTH_MAX);
        }
        return now.characters > Math.max(CHARACTERS_MAX, old.characters)
                        || now.values > Math.max(VALUES_MAX, old.values)
                        || !isReadable(after.root())
                ? "The configuration would exceed %d bytes or %d values"
                        .formatted(CHARACTERS_MAX, VALUES_MAX)
                : null;
    }

    /// Whether a configuration that is already in the DCS is small enough for the members to read.
    public static boolean isReadable(Map<String, @Nullable Object> config) {
        Size size = withoutPause(config);
        return size.values + size.containers <= READABLE_MAX;
    }

    /// Returns the approximate length of the configuration as JSON.
    public static long characters(ConfigDocument config) {
        return withoutPause(config.root()).characters;
    }

    private static Size withoutPause(Map<String, @Nullable Object> config) {
        Map<String, @Nullable Object> root = new HashMap<>(config);
        if (size(root.get("pause")).containers == 0) {
            root.remove("pause");
        }
        return size(root);
    }

    private static Size size(@Nullable Object value) {
        Size sum = new Size(PUNCTUATION, 1, 1, 0);
        if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                sum =
                        sum.plus(size(entry.getValue()))
                                .plus(new Size(length(entry.getKey()), 0, 0, 0));
            }
        } else if (value instanceof Collection<?> all) {
            for (Object each : all) {
                sum = sum.plus(size(each));
            }
        } else {
            return new Size(length(value), 1, 0, 0);
        }
        return new Size(sum.characters, sum.values, sum.containers, sum.depth + 1);
    }

    private static long length(@Nullable Object scalar) {
        return String.valueOf(scalar).chars().mapToLong(ConfigLimit::escapedLength).sum()
                + PUNCTUATION;
    }

    /// Returns the length of a character in the DCS, which holds JSON with non-ASCII characters
    /// escaped, as Patroni writes it.
    private static int escapedLength(int character) {
        return switch (character) {
            case '"', '\\', '\n', '\r', '\t', '\b', '\f' -> 2;
            default -> character >= ' ' && character <= '~' ? 1 : 6;
        };
    }
}
