package io.tamada.node.generate;

import io.tamada.ha.model.internal.Errors;
import io.tamada.pg.sql.ConnInfo;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// A libpq connection string: `host=h port=5432 user=u` or `postgresql://u@h:5432/db`. Omitted
/// parameters come from `PGHOST` and the other libpq variables.
///
/// @param settings the parameters by their libpq names
record Dsn(Map<String, String> settings) {

    private static final List<String> SOCKET_DIRECTORIES = List.of("/var/run/postgresql", "/tmp");

    /// The driver loads its socket factory by class name.
    private static final String SOCKET_FACTORY = "io.tamada.pg.sql.UnixSocketFactory";

    private static final String TIMEOUT_SECONDS = "10";

    /// Maps libpq parameter names to JDBC property names.
    private static final Map<String, String> DRIVER_NAMES =
            Map.of(
                    "user", "user",
                    "password", "password",
                    "sslmode", "sslmode",
                    "sslcert", "sslcert",
                    "sslkey", "sslkey",
                    "sslrootcert", "sslrootcert",
                    "channel_binding", "channelBinding");

    Dsn {
        settings = Map.copyOf(settings);
    }

    /// Parses a connection string.
    ///
    /// @param text null to use only the environment
    /// @throws IllegalArgumentException if the text is invalid; the message does not quote it,
    ///   because it may contain a password
    static Dsn parse(@Nullable String text, Map<String, String> environment) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String name : List.of("host", "port", "user", "password", "sslmode")) {
            String value = environment.getOrDefault("PG" + name.toUpperCase(Locale.ROOT), "");
            if (!value.isEmpty()) {
                settings.put(name, value);
            }
        }
        String database = environment.getOrDefault("PGDATABASE", "");
        settings.put("dbname", database.isEmpty() ? "postgres" : database);
        String given = text == null ? "" : text.strip();
        settings.putAll(given.matches("postgres(ql)?://.*") ? ofUrl(given) : ofPairs(given));
        settings.putIfAbsent("user", System.getProperty("user.name", "postgres"));
        settings.putIfAbsent("port", "5432");
        if (!settings.getOrDefault("port", "").matches("\\d{1,5}")) {
            throw new IllegalArgumentException("--dsn: port is not a number");
        }
        return new Dsn(settings);
    }

    private static Map<String, String> ofPairs(String text) {
        try {
            return ConnInfo.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "--dsn: " + Errors.text(e) + "; example: host=10.0.0.1 port=5432 user=postgres",
                    e);
        }
    }

    private static Map<String, String> ofUrl(String text) {
        Map<String, String> settings = new LinkedHashMap<>();
        try {
            URI url = new URI(text);
            String user = url.getRawUserInfo();
            if (user != null) {
                String[] parts = user.split(":", 2);
                settings.put("user", decoded(parts[0]));
                if (parts.length > 1) {
                    settings.put("password", decoded(parts[1]));
                }
            }
            if (url.getHost() != null) {
                settings.put("host", url.getHost().replaceAll("[\\[\\]]", ""));
            }
            if (url.getPort() > 0) {
                settings.put("port", Integer.toString(url.getPort()));
            }
            if (url.getRawPath() != null && url.getRawPath().length() > 1) {
                settings.put("dbname", decoded(url.getRawPath().substring(1)));
            }
            for (String pair :
                    (url.getRawQuery() == null ? "" : url.getRawQuery()).split("&", -1)) {
                String[] parts = pair.split("=", 2);
                if (parts.length == 2) {
                    settings.put(decoded(parts[0]), decoded(parts[1]));
                }
            }
            return settings;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(
                    "--dsn: invalid URL at character "
                            + (e.getIndex() + 1)
                            + "; example: postgresql://postgres@10.0.0.1:5432/postgres");
        }
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "--dsn: % must be followed by two hexadecimal digits", e);
        }
    }

    Dsn with(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(settings);
        more.put(name, value);
        return new Dsn(more);
    }

    @Nullable String get(String name) {
        return settings.get(name);
    }

    private String text(String name) {
        return settings.getOrDefault(name, "");
    }

    /// Returns the socket directory, or null for a TCP connection.
    private @Nullable String socketDirectory() {
        String host = text("host");
        if (!host.isEmpty()) {
            return host.startsWith("/") ? host : null;
        }
        return SOCKET_DIRECTORIES.stream()
                .filter(each -> Files.exists(Path.of(each, socketName())))
                .findFirst()
                .orElse(null);
    }

    private String socketName() {
        return ".s.PGSQL." + text("port");
    }

    String driverUrl() {
        String host = socketDirectory() == null ? text("host") : "localhost";
        return "jdbc:postgresql://"
                + (host.isEmpty() ? "localhost" : host.contains(":") ? "[" + host + "]" : host)
                + ":"
                + text("port")
                + "/"
                + java.net.URLEncoder.encode(text("dbname"), StandardCharsets.UTF_8);
    }

    Properties driverProperties() {
        Properties properties = new Properties();
        DRIVER_NAMES.forEach((name, driverName) -> {
            if (settings.containsKey(name)) {
                properties.setProperty(driverName, text(name));
            }
        });
        String directory = socketDirectory();
        if (directory != null) {
            properties.setProperty("socketFactory", SOCKET_FACTORY);
            properties.setProperty("socketFactoryArg", Path.of(directory, socketName()).toString());
            properties.setProperty("sslmode", "disable");
        }
        for (String limit : List.of("connectTimeout", "loginTimeout", "socketTimeout")) {
            properties.setProperty(limit, TIMEOUT_SECONDS);
        }
        properties.setProperty("ApplicationName", "tamada");

        return properties;
    }

    /// Returns the address and the user, for messages.
    @Override
    public String toString() {
        String directory = socketDirectory();
        return (directory == null ? text("host").isEmpty() ? "localhost" : text("host") : directory)
                + ":"
                + text("port")
                + " as "
                + text("user");
    }
}
