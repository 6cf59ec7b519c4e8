package io.tamada.jdbc.internal;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;
import org.postgresql.jdbc.SslMode;

/// The settings of a connection, from a URL and properties. Properties that are not interpreted
/// here go to pgjdbc. Error messages never repeat the URL, which can contain a password.
public final class ConnectionSettings {

    public static final String PREFIX = "jdbc:tamada:";

    private static final Logger LOG = Logger.getLogger(ConnectionSettings.class.getName());
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();
    private static final String DATABASE = "PGDBNAME";

    /// The form of a URL. The optional `postgresql:` lets tools such as jOOQ recognize the
    /// database.
    private static final Pattern URL =
            Pattern.compile(PREFIX + "(?:postgresql:)?//([^/?]+)(?:/([^/?]*))?(?:\\?(.*))?");

    private static final Pattern SIZE = Pattern.compile("(\\d{1,15}) ?(B|kB|MB|GB)?");
    private static final List<String> UNITS = List.of("B", "kB", "MB", "GB");
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);
    private static final int REST_PORT = 8008;
    private static final int POSTGRES_PORT = 5432;

    private static final Map<String, String> OWN =
            Map.of(
                    "targetServerType",
                    "primary (the default), preferPrimary, any, preferSecondary or secondary",
                    "loadBalanceHosts",
                    "Whether suitable servers are chosen at random (the default)",
                    "systemIdentifier",
                    "The system identifier of the cluster, or any",
                    "maxLag",
                    "The largest replication lag of a standby, such as 16MB",
                    "fallbackHosts",
                    "PostgreSQL servers to try while no primary is confirmed",
                    "restSsl",
                    "Whether the REST API uses TLS",
                    "restSslRootCert",
                    "The PEM file with the CA certificates of the REST API",
                    "restSslCert",
                    "The PEM file with the client certificate for the REST API",
                    "restSslKey",
                    "The PEM file with the unencrypted PKCS#8 key of restSslCert");

    private final List<Address> seeds;
    private final String database;
    private final Map<String, String> properties;
    private final Target target;

    private ConnectionSettings(
            List<Address> seeds, String database, Map<String, String> properties, Target target) {
        this.seeds = seeds;
        this.database = database;
        this.properties = properties;
        this.target = target;
    }

    /// Settings for connections to the primary of a cluster that the caller watches.
    public static ConnectionSettings ofPrimary(String database, Map<String, String> properties) {
        Stream.concat(OWN.keySet().stream(), Stream.of("loginTimeout"))
                .filter(properties::containsKey)
                .forEach(name -> warnOnce(name + " has no effect on a PrimaryDataSource"));
        return new ConnectionSettings(List.of(), database, Map.copyOf(properties), Target.PRIMARY);
    }

    /// As in pgjdbc, the parameters in the URL take precedence over `info`.
    public static ConnectionSettings parse(@Nullable String url, @Nullable Properties info)
            throws SQLException {
        Matcher parts = URL.matcher(url == null ? "" : url);
        if (!parts.matches() || parts.group(1).contains("@")) {
            throw invalid(
                    "The URL must have the form jdbc:tamada://HOST[:PORT][,...]/DATABASE[?NAME=VALUE&...],"
                            + " with the addresses of the members' REST API");
        }
        Map<String, String> properties = new HashMap<>();
        if (info != null) {
            info.stringPropertyNames()
                    .forEach(name -> properties.put(name, info.getProperty(name)));
        }
        if (parts.group(2) != null && !parts.group(2).isEmpty()) {
            properties.put(DATABASE, decode(parts.group(2), "the database name"));
        }
        if (parts.group(3) != null) {
            for (String parameter : parts.group(3).split("&", -1)) {
                String[] pair = parameter.split("=", 2);
                if (pair[0].matches("(?i)(pg)?(host|port)")) {
                    throw invalid(
                            "The parameter "
                                    + pair[0]
                                    + " is not supported, because the members publish their addresses; see fallbackHosts");
                }
                if (!pair[0].isEmpty()) {
                    properties.put(
                            pair[0].equalsIgnoreCase("dbname") ? DATABASE : pair[0],
                            pair.length == 1 ? "" : decode(pair[1], pair[0]));
                }
            }
        }
        PgjdbcDefaults.addTo(properties);
        return new ConnectionSettings(
                addresses(parts.group(1), REST_PORT, "the URL"),
                properties.getOrDefault(DATABASE, ""),
                properties,
                parseTarget(properties));
    }

    private static String decode(String text, String what) throws SQLException {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw invalid("Invalid escape sequence in " + what + "; write % as %25");
        }
    }

    private static List<Address> addresses(String list, int defaultPort, String where)
            throws SQLException {
        List<Address> found = new ArrayList<>();
        for (String text : list.split(",", -1)) {
            Address address = Address.parse(text, defaultPort);
            if (address == null) {
                throw invalid(
                        "Address %d in %s is invalid; expected HOST or HOST:PORT"
                                .formatted(found.size() + 1, where));
            }
            found.add(address);
        }
        return found;
    }

    private static Target parseTarget(Map<String, String> properties) throws SQLException {
        String type = properties.getOrDefault("targetServerType", "primary");
        long maxLag = maxLag(properties.get("maxLag"));
        Target.Kind kind =
                switch (type) {
                    case "primary", "master" -> Target.Kind.PRIMARY;
                    case "preferPrimary" -> Target.Kind.PREFER_PRIMARY;
                    case "any" -> Target.Kind.ANY;
                    case "preferSecondary", "preferSlave" -> Target.Kind.PREFER_STANDBY;
                    case "secondary", "slave" -> Target.Kind.STANDBY;
                    default ->
                            throw invalid(
                                    "targetServerType",
                                    type,
                                    "primary, preferPrimary, any, preferSecondary or secondary");
                };
        return new Target(
                kind,
                maxLag,
                Boolean.parseBoolean(properties.getOrDefault("loadBalanceHosts", "true")));
    }

    private static long maxLag(@Nullable String text) throws SQLException {
        if (text == null) {
            return Target.ANY_LAG;
        }
        Matcher size = SIZE.matcher(text);
        if (size.matches()) {
            long number = Long.parseLong(size.group(1));
            int shift = size.group(2) == null ? 0 : 10 * UNITS.indexOf(size.group(2));
            if (number < Long.MAX_VALUE >> shift) {
                return number << shift;
            }
        }
        throw invalid("maxLag", text, "a number of bytes, or a size in kB, MB or GB");
    }

    /// Replaces the login. With another user, the configured password no longer applies.
    ///
    /// @param user null for the configured user
    public ConnectionSettings withLogin(@Nullable String user, @Nullable String password) {
        Map<String, String> changed = new HashMap<>(properties);
        if (user != null && !user.equals(changed.put("user", user))) {
            changed.remove("password");
        }
        if (password != null) {
            changed.put("password", password);
        }
        return new ConnectionSettings(seeds, database, changed, target);
    }

    /// Replaces the login timeout.
    ///
    /// @param seconds 0 keeps the configured timeout
    public ConnectionSettings withLoginTimeout(int seconds) {
        Map<String, String> changed = new HashMap<>(properties);
        if (seconds > 0) {
            changed.put("loginTimeout", Integer.toString(seconds));
        }
        return new ConnectionSettings(seeds, database, changed, target);
    }

    /// Connects to the cluster of the URL.
    public Connection connect() throws SQLException {
        Duration timeout = validate();
        return new Connector(watcher(), this, timeout).connect();
    }

    /// Connects to the cluster of this watcher.
    public Connection connect(ClusterWatcher watcher) throws SQLException {
        Map<String, String> all = new HashMap<>(properties);
        PgjdbcDefaults.addTo(all);
        ConnectionSettings complete = new ConnectionSettings(seeds, database, all, target);
        return new Connector(watcher, complete, complete.validate()).connect();
    }

    /// Validates the settings, so that common mistakes are reported even while no server is
    /// reachable.
    ///
    /// @return the login timeout
    private Duration validate() throws SQLException {
        SslMode.of(forDriver());
        if (properties.containsKey("hostRecheckSeconds")) {
            warnOnce("hostRecheckSeconds has no effect, because the members are polled");
        }
        String text = properties.getOrDefault("loginTimeout", "0");
        if (!text.matches("\\d{1,10}(\\.\\d+)?")) {
            throw invalid("loginTimeout", text, "a number of seconds");
        }
        double given = Math.min(Double.parseDouble(text), Integer.MAX_VALUE);
        double seconds = given > 0 ? given : DriverManager.getLoginTimeout();
        return seconds > 0 ? Duration.ofMillis(Math.round(seconds * 1000)) : DEFAULT_TIMEOUT;
    }

    private ClusterWatcher watcher() throws SQLException {
        PemTls tls =
                new PemTls(
                        properties.get("restSslRootCert"),
                        properties.get("restSslCert"),
                        properties.get("restSslKey"));
        if (tls.key() != null && tls.cert() == null) {
            throw invalid("restSslKey requires restSslCert");
        }
        boolean hasFiles = tls.rootCert() != null || tls.cert() != null;
        String https = properties.getOrDefault("restSsl", Boolean.toString(hasFiles));
        if (!https.matches("true|false")) {
            throw invalid("restSsl", https, "true or false");
        }
        Set<Endpoint> endpoints = new LinkedHashSet<>();
        seeds.forEach(seed -> endpoints.add(new Endpoint(seed, https.equals("true"))));
        String systemId = properties.get("systemIdentifier");
        if (systemId != null && !systemId.matches("\\d{1,20}|" + ClusterIdentity.ANY)) {
            throw invalid("systemIdentifier", systemId, "a number or any");
        }
        String fallback = properties.get("fallbackHosts");
        try {
            return ClusterWatcher.shared(
                    endpoints,
                    fallback == null
                            ? List.of()
                            : addresses(fallback, POSTGRES_PORT, "fallbackHosts"),
                    tls,
                    systemId);
        } catch (IOException e) {
            throw new SQLNonTransientConnectionException(
                    "Could not set up TLS for the REST API (%s); check restSslRootCert, restSslCert and restSslKey"
                            .formatted(e.getMessage()),
                    Failures.CANNOT_CONNECT,
                    e);
        }
    }

    /// The properties of this driver and of pgjdbc, with their current values.
    public DriverPropertyInfo[] describe() {
        Map<String, DriverPropertyInfo> all = new TreeMap<>();
        Properties given = forDriver();
        for (PGProperty property : PGProperty.values()) {
            all.put(property.getName(), property.toDriverPropertyInfo(given));
        }
        OWN.forEach((name, description) -> {
            DriverPropertyInfo info = new DriverPropertyInfo(name, properties.get(name));
            info.description = description;
            all.put(name, info);
        });
        return all.values().toArray(new DriverPropertyInfo[0]);
    }

    Target target() {
        return target;
    }

    String serverUrl(Address server) {
        return "jdbc:postgresql://"
                + server
                + "/"
                + URLEncoder.encode(database, StandardCharsets.UTF_8);
    }

    /// Returns a new copy of the properties for pgjdbc.
    Properties forDriver() {
        Properties copy = new Properties();
        copy.putAll(properties);
        copy.keySet().removeAll(OWN.keySet());
        return copy;
    }

    private static void warnOnce(String message) {
        if (WARNED.add(message)) {
            LOG.warning(message);
        }
    }

    private static SQLException invalid(String name, String value, String expected) {
        return invalid("Invalid %s value: %s; expected %s".formatted(name, value, expected));
    }

    private static SQLException invalid(String message) {
        return new SQLNonTransientConnectionException(message, Failures.CANNOT_CONNECT);
    }
}
