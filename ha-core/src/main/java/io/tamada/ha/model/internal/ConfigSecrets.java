package io.tamada.ha.model.internal;

import io.tamada.ha.model.ConfigDocument;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds and masks the secrets in a dynamic configuration: the values of settings that are named
/// like one, and the passwords within connection strings, commands and access rules.
public final class ConfigSecrets {

    public static final String MASK = "******";

    /// A word without the punctuation at its end, which belongs to the surrounding command.
    private static final String WORD = "\\S*[^\\s;'\")]";

    private static final Pattern ASSIGNED =
            Pattern.compile(
                    "(?i)((?:passw|secret|token|passphrase|access.key|cipher.pass)[\\w-]{0,30}\\s*[=:]\\s*|--pass\\w{0,10}\\s+)(?:(?:'[^']*'|\"[^\"]*\")(?:%1$s)?|%1$s|\\S+)"
                            .formatted(WORD));

    private static final Pattern IN_URL = Pattern.compile("(://[^\\s:/@]*:)[^\\s/]+@");

    /// PostgreSQL parameters whose names look like secrets, but whose values are not.
    private static final Set<String> NOT_SECRET =
            Set.of(
                    "password_encryption",
                    "md5_password_warnings",
                    "passwordcheck.min_password_length");

    /// The location of a secret: a value or a list entry that contains one.
    ///
    /// @param setting the dotted path
    /// @param masked the text without its secrets
    public record SecretLocation(String setting, String masked) {

        /// Returns the secrets in a value at this location, that is, the parts that the masks
        /// replace.
        public List<String> secretsIn(Object value) {
            String text = value.toString();
            String[] parts = parts();
            List<String> secrets = new ArrayList<>();
            int start = parts[0].length();
            for (int i = 1; i < parts.length; i++) {
                int end =
                        i == parts.length - 1
                                ? text.length() - parts[i].length()
                                : text.indexOf(parts[i], start);
                if (end < start) {
                    return List.of(text);
                }
                secrets.add(text.substring(start, end));
                start = end + parts[i].length();
            }
            return List.copyOf(secrets);
        }

        /// Returns the text with the masks replaced by these secrets. It stays masked if the number
        /// of secrets differs from the number of masks.
        public String with(List<String> secrets) {
            String[] parts = parts();
            if (secrets.size() != parts.length - 1) {
                return masked;
            }
            StringBuilder text = new StringBuilder(parts[0]);
            for (int i = 1; i < parts.length; i++) {
                text.append(secrets.get(i - 1)).append(parts[i]);
            }
            return text.toString();
        }

        private String[] parts() {
            return masked.split(Pattern.quote(MASK), -1);
        }
    }

    private ConfigSecrets() {}

    public static boolean looksSecret(String key) {
        String lower = key.toLowerCase(Locale.ROOT);
        return Stream.of("password", "passwd", "secret", "token", "auth_data", "passphrase")
                .anyMatch(lower::contains);
    }

    /// Whether all values at and below this key are masked.
    public static boolean isSecret(String key) {
        return looksSecret(key) && !NOT_SECRET.contains(key);
    }

    public static ConfigDocument masked(ConfigDocument config) {
        return replaced(config, (location, _) -> location.masked());
    }

    /// @param secret whether the value is at or below a [secret key][#isSecret]
    public static @Nullable Object masked(@Nullable Object value, boolean secret) {
        return replaced("", value, secret, (location, _) -> location.masked());
    }

    public static String masked(String text) {
        return IN_URL.matcher(ASSIGNED.matcher(text).replaceAll("$1" + MASK))
                .replaceAll("$1" + MASK + "@");
    }

    /// The cheap tests come first, because the patterns are slow on thousands of access rules.
    private static boolean hasSecret(String text) {
        return (text.contains("=") || text.contains(":") || text.contains("--"))
                && (ASSIGNED.matcher(text).find() || IN_URL.matcher(text).find());
    }

    /// Returns the values that contain secrets, by location. The entries of a list that differ only
    /// in their secrets share a location, and are returned in their order.
    public static Map<SecretLocation, List<Object>> of(ConfigDocument config) {
        Map<SecretLocation, List<Object>> found = new LinkedHashMap<>();
        var _ =
                replaced(
                        config,
                        (location, value) -> {
                            found.computeIfAbsent(location, _ -> new ArrayList<>()).add(value);
                            return value;
                        });
        return found;
    }

    /// Returns the locations at which `earlier` has a mask instead of its secret. If `current` has
    /// the same asterisks, they are the real value and are not reported.
    public static List<SecretLocation> missing(ConfigDocument earlier, ConfigDocument current) {
        Map<SecretLocation, List<Object>> present = of(current);
        return of(earlier).entrySet().stream()
                .filter(e -> e.getValue().contains(e.getKey().masked()))
                .filter(e -> !e.getValue().equals(present.get(e.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns the error message for an earlier configuration that cannot be restored without these
    /// secrets.
    public static String missingSecretsMessage(Collection<SecretLocation> missing) {
        Set<String> settings = new TreeSet<>();
        missing.forEach(location -> settings.add(location.setting()));
        return "The secrets in %s have changed, and the history does not store their earlier values; run tamadactl edit-config --undo without --force, which asks for them, or set the earlier values yourself"
                .formatted(String.join(", ", settings));
    }

    /// Replaces each value that has a secret by the result of the function.
    public static ConfigDocument replaced(
            ConfigDocument config, BiFunction<SecretLocation, Object, Object> replacement) {
        return ConfigDocument.of(replacedEntries("", config.root(), false, replacement));
    }

    private static @Nullable Object replaced(
            String path,
            @Nullable Object value,
            boolean secret,
            BiFunction<SecretLocation, Object, Object> replacement) {
        return switch (value) {
            case null -> null;
            case Map<?, ?> map -> replacedEntries(path, map, secret, replacement);
            case List<?> list -> {
                List<@Nullable Object> items = new ArrayList<>();
                list.forEach(item -> items.add(replaced(path, item, secret, replacement)));
                yield items;
            }
            case String text when !secret ->
                    hasSecret(text)
                            ? replacement.apply(new SecretLocation(path, masked(text)), text)
                            : text;
            default -> secret ? replacement.apply(new SecretLocation(path, MASK), value) : value;
        };
    }

    private static Map<String, @Nullable Object> replacedEntries(
            String path,
            Map<?, ?> map,
            boolean secret,
            BiFunction<SecretLocation, Object, Object> replacement) {
        Map<String, @Nullable Object> result = new LinkedHashMap<>();
        map.forEach((key, value) -> {
            String name = String.valueOf(key);
            String below = path.isEmpty() ? name : path + "." + name;
            result.put(name, replaced(below, value, secret || isSecret(name), replacement));
        });
        return result;
    }
}
