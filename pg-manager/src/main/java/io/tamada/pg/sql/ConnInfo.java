package io.tamada.pg.sql;

import io.tamada.pg.internal.Credentials;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A libpq connection string, built key by key and written in a fixed order.
public final class ConnInfo {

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

    private static final Pattern PAIR = Pattern.compile("(\\w+)=((?:\\\\.|[^ \\\\])*+)");

    private static final Pattern KEEPALIVES =
            Pattern.compile("( (connect_timeout|keepalives_[a-z]+|tcp_user_timeout)=\\d+)+$");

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

    /// Ends the connection when the other host has not responded for 30 s. The kernel's default for
    /// one that only waits is more than two hours.
    public ConnInfo withKeepalives() {
        return put("connect_timeout", "30")
                .put("keepalives_idle", "10")
                .put("keepalives_interval", "5")
                .put("keepalives_count", "4")
                .put("tcp_user_timeout", "30000");
    }

    /// Returns a string without what [#withKeepalives] adds, as Patroni and earlier releases write
    /// it.
    public static String withoutKeepalives(String text) {
        return KEEPALIVES.matcher(text).replaceFirst("");
    }

    /// Returns a string from Tamada or Patroni without one of its values.
    public static String without(String text, String key) {
        return PAIR.matcher(text)
                .results()
                .filter(pair -> !pair.group(1).equals(key))
                .map(MatchResult::group)
                .collect(Collectors.joining(" "));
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

    /// Returns a value from a string that Tamada or Patroni has written; null if it has none.
    public static @Nullable String value(String text, String key) {
        Matcher pair = PAIR.matcher(text);
        while (pair.find()) {
            if (pair.group(1).equals(key)) {
                return pair.group(2).replaceAll("\\\\(.)", "$1");
            }
        }
        return null;
    }

    private static String escaped(String value) {
        return value.isEmpty() ? "''" : value.replaceAll("([ '\\\\])", "\\\\$1");
    }
}
