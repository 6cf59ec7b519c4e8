package io.tamada.pg.sql;

import io.tamada.pg.internal.Credentials;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A libpq connection string, built key by key and written in a fixed order.
public final class ConnInfo {
    /// How long PostgreSQL's programs wait for a login.
    static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);

    private static final List<String> ORDER =
            List.of(
                    "dbname",
                    "user",
                    "passfile",
                    "password",
                    "host",
                    "port",
                    "sslmode",
                    "sslcompression",
                    "sslcert",
                    "sslkey",
                    "sslpassword",
                    "sslrootcert",
                    "sslcrl",
                    "sslcrldir",
                    "application_name",
                    "krbsrvname",
                    "gssencmode",
                    "channel_binding",
                    "target_session_attrs",
                    "sslnegotiation",
                    "connect_timeout",
                    "keepalives_idle",
                    "keepalives_interval",
                    "keepalives_count",
                    "tcp_user_timeout");

    /// Keys that older client libraries reject, with the first version that accepts them.
    private static final Map<String, Integer> SINCE =
            Map.of(
                    "passfile",
                    100_000,
                    "target_session_attrs",
                    100_000,
                    "gssencmode",
                    120_000,
                    "tcp_user_timeout",
                    120_000,
                    "channel_binding",
                    130_000,
                    "sslpassword",
                    130_000,
                    "sslcrldir",
                    140_000,
                    "sslnegotiation",
                    170_000);

    private static final Pattern PAIR =
            Pattern.compile(
                    "(?s)\\s*+(\\w++)\\s*+=\\s*+(?:'((?:[^'\\\\]++|\\\\.)*+)'|(?!')((?:[^\\s\\\\]++|\\\\.?)*+))\\s*+");

    private static final Set<String> KEEPALIVES =
            Set.of(
                    "connect_timeout",
                    "keepalives_idle",
                    "keepalives_interval",
                    "keepalives_count",
                    "tcp_user_timeout");

    private final Map<String, String> pairs = new LinkedHashMap<>();

    public static ConnInfo to(ServerAddress address, Credentials role, String database) {
        ConnInfo info = new ConnInfo();
        info.put("dbname", database);
        info.put("user", role.username());
        info.put("host", address.host());
        info.put("port", address.port());
        role.tls().forEach(info::put);
        if (role.sslPassword() != null) {
            info.put("sslpassword", role.sslPassword().reveal());
        }
        return info;
    }

    public ConnInfo put(String key, @Nullable String value) {
        if (value != null) {
            pairs.put(key, value);
        }
        return this;
    }

    /// Adds timeouts that end the connection when the other host has not responded for 30 s. With
    /// the kernel's defaults, an idle connection would wait for more than two hours.
    public ConnInfo withKeepalives() {
        return put("connect_timeout", Long.toString(CONNECT_TIMEOUT.toSeconds()))
                .put("keepalives_idle", "10")
                .put("keepalives_interval", "5")
                .put("keepalives_count", "4")
                .put("tcp_user_timeout", "30000");
    }

    /// Returns a connection string without the keys that [#withKeepalives] adds, as Patroni and
    /// earlier releases write it.
    public static String withoutKeepalives(String text) {
        return filtered(text, KEEPALIVES::contains);
    }

    /// Returns a connection string without the given key.
    public static String without(String text, String key) {
        return filtered(text, key::equals);
    }

    /// Removes keys from a connection string. A text that is not a list of pairs, such as a URL, is
    /// returned unchanged.
    private static String filtered(String text, Predicate<String> unwanted) {
        try {
            return parse(text).entrySet().stream()
                    .filter(pair -> !unwanted.test(pair.getKey()))
                    .map(pair -> pair.getKey() + "=" + escaped(pair.getValue()))
                    .collect(Collectors.joining(" "));
        } catch (IllegalArgumentException _) {
            return text;
        }
    }

    /// Parses pairs such as `host=h password='a b'` as libpq does. If a key is repeated, its last
    /// value wins.
    ///
    /// @throws IllegalArgumentException on a syntax error; the message gives the position, but none
    ///   of the text
    public static Map<String, String> parse(String text) {
        Map<String, String> pairs = new LinkedHashMap<>();
        Matcher pair = PAIR.matcher(text);
        for (int end = 0; end < text.length(); end = pair.end()) {
            if (!pair.region(end, text.length()).lookingAt()) {
                throw new IllegalArgumentException("syntax error at character " + (end + 1));
            }
            String value = pair.group(2) != null ? pair.group(2) : pair.group(3);
            pairs.put(pair.group(1), value.replaceAll("(?s)\\\\(.?)", "$1"));
        }
        return pairs;
    }

    public ConnInfo without(String key) {
        pairs.remove(key);
        return this;
    }

    public ConnInfo putIfAbsent(String key, String value) {
        pairs.putIfAbsent(key, value);
        return this;
    }

    /// Formats the string for a client library of the given version.
    public String text(PgVersion version) {
        StringBuilder text = new StringBuilder();
        for (String key : ORDER) {
            String value = pairs.get(key);
            if (value != null && version.atLeast(SINCE.getOrDefault(key, 0))) {
                text.append(text.isEmpty() ? "" : " ")
                        .append(key)
                        .append('=')
                        .append(escaped(value));
            }
        }
        return text.toString();
    }

    /// Returns a value from a string of pairs; null if it has none, or is not such a string.
    public static @Nullable String value(String text, String key) {
        try {
            return parse(text).get(key);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private static String escaped(String value) {
        return value.isEmpty() ? "''" : value.replaceAll("([\\s'\\\\])", "\\\\$1");
    }
}
