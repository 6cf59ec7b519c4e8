package io.tamada.jdbc.internal;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.postgresql.jdbcurlresolver.PgServiceConfParser;

/// The properties that pgjdbc takes from files. They are read here too, because this driver
/// interprets or replaces some of them.
final class PgjdbcDefaults {

    private static final String RESOURCE = "org/postgresql/driverconfig.properties";

    private static @Nullable Properties fromClassPath;

    private PgjdbcDefaults() {}

    /// Adds the values of the connection service, and then those on the class path, where none is
    /// set.
    static void addTo(Map<String, String> properties) throws SQLException {
        String service = properties.remove("service");
        if (service != null) {
            Properties defined = PgServiceConfParser.getServiceProperties(service);
            if (defined == null) {
                throw new SQLNonTransientConnectionException(
                        "The connection service file has no valid definition of the service "
                                + service,
                        Failures.CANNOT_CONNECT);
            }
            add(defined, properties);
        }
        add(classPath(), properties);
    }

    private static void add(Properties defaults, Map<String, String> properties) {
        defaults.stringPropertyNames()
                .forEach(name -> properties.putIfAbsent(name, defaults.getProperty(name)));
    }

    private static synchronized Properties classPath() throws SQLException {
        if (fromClassPath == null) {
            ClassLoader loader =
                    Objects.requireNonNullElseGet(
                            Driver.class.getClassLoader(), ClassLoader::getSystemClassLoader);
            Properties all = new Properties();
            try {
                List<URL> files = Collections.list(loader.getResources(RESOURCE));
                Collections.reverse(files);
                for (URL file : files) {
                    try (InputStream in = file.openStream()) {
                        all.load(in);
                    }
                }
            } catch (IOException e) {
                throw new SQLException("Could not read " + RESOURCE, Failures.CANNOT_CONNECT, e);
            }
            fromClassPath = all;
        }
        return fromClassPath;
    }
}
