package io.tamada.ha.model.internal;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import java.io.File;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Converts Java values that an application passes as settings to unmodifiable values of the types
/// that a YAML file has. Only listed types are converted, because the `toString()` of another
/// object, such as a secret from a vault, need not be its value.
public final class SettingValues {

    /// The keys whose values go to PostgreSQL, where a number without a unit may mean milliseconds,
    /// seconds or minutes.
    private static final Set<String> FOR_POSTGRES =
            Set.of("parameters", "recovery_conf", "recovery_min_apply_delay");

    /// A value has a type that is not converted.
    public static final class Unsupported extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        private Unsupported(List<String> path, Object value) {
            super(
                    "%s: a value of the class %s cannot be a setting; give a String, char[], number, Boolean, Duration, Path, list or map"
                            .formatted(
                                    path.isEmpty() ? "settings" : String.join(".", path),
                                    value.getClass().getTypeName()));
        }
    }

    /// The keys that lead to the value that is being converted.
    private final List<String> path;

    private SettingValues(List<String> path) {
        this.path = new ArrayList<>(path);
    }

    /// @throws Unsupported with the key and the class of the value
    public static Map<String, @Nullable Object> mapping(Map<?, ?> settings) {
        return new SettingValues(List.of()).convertMap(settings);
    }

    /// @throws Unsupported with the key and the class of the value
    public static @Nullable Object value(List<String> path, @Nullable Object value) {
        return new SettingValues(path).convert(value);
    }

    private Map<String, @Nullable Object> convertMap(Map<?, ?> map) {
        Map<String, @Nullable Object> copy = new LinkedHashMap<>();
        map.forEach((key, item) -> {
            String name = String.valueOf(convert(key));
            path.add(name);
            copy.put(name, convert(item));
            path.removeLast();
        });
        return Collections.unmodifiableMap(copy);
    }

    private List<@Nullable Object> convertList(Collection<?> items) {
        List<@Nullable Object> copy = new ArrayList<>();
        items.forEach(item -> copy.add(convert(item)));
        return Collections.unmodifiableList(copy);
    }

    private @Nullable Object convert(@Nullable Object value) {
        return switch (value) {
            case null -> null;
            case String _, Boolean _, Long _, Double _, BigInteger _, BigDecimal _ -> value;
            case Map<?, ?> map -> convertMap(map);
            case Collection<?> items -> convertList(items);
            case Integer _, Short _, Byte _, AtomicInteger _, AtomicLong _ ->
                    Long.valueOf(((Number) value).longValue());
            case Float number -> Double.valueOf(number.toString());
            case char[] characters -> new String(characters);
            case Object[] _, int[] _, long[] _ ->
                    convertList(
                            IntStream.range(0, Array.getLength(value))
                                    .mapToObj(i -> Array.get(value, i))
                                    .toList());
            case Duration duration -> duration(duration);
            case InetAddress address -> address.getHostAddress();
            case Character _,
                    Enum<?> _,
                    StringBuilder _,
                    StringBuffer _,
                    CharBuffer _,
                    Charset _,
                    Locale _,
                    MemberName _,
                    Lsn _,
                    Path _,
                    File _,
                    URI _,
                    URL _,
                    UUID _,
                    Instant _,
                    LocalDate _,
                    LocalDateTime _,
                    OffsetDateTime _,
                    ZoneId _ ->
                    value.toString();
            default -> throw new Unsupported(path, value);
        };
    }

    private Object duration(Duration duration) {
        boolean wholeSeconds = duration.toNanosPart() == 0;
        if (Collections.disjoint(path, FOR_POSTGRES)) {
            // Fractions are kept, because half a second would be truncated to 0, which often turns
            // a setting off.
            return wholeSeconds
                    ? (Object) duration.toSeconds()
                    : (Object) (duration.toSeconds() + duration.toNanosPart() / 1e9);
        }
        if (wholeSeconds) {
            return duration.toSeconds() + "s";
        }
        return duration.toNanosPart() % 1_000_000 == 0
                ? duration.toMillis() + "ms"
                : duration.toNanos() / 1000 + "us";
    }
}
