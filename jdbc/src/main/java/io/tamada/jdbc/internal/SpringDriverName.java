package io.tamada.jdbc.internal;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/// Gives Spring Boot the driver class for a `jdbc:tamada:` URL, where none or that of pgjdbc is
/// set. It derives the class from a fixed list of URL prefixes, and does not ask `DriverManager`.
/// Only Spring Boot loads this class.
public final class SpringDriverName
        implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    /// The property with the URL, for each property with a driver class.
    private static final Map<String, String> URLS =
            Map.of(
                    "spring.datasource.driver-class-name", "spring.datasource.url",
                    "spring.datasource.hikari.driver-class-name", "spring.datasource.url",
                    "spring.flyway.driver-class-name", "spring.flyway.url",
                    "spring.liquibase.driver-class-name", "spring.liquibase.url");

    /// Called by Spring Boot.
    public SpringDriverName() {}

    /// Adds the properties later, after other initializers and configuration classes have added
    /// theirs.
    @Override
    public void initialize(ConfigurableApplicationContext context) {
        context.addBeanFactoryPostProcessor(beans -> install(context.getEnvironment()));
    }

    private static void install(ConfigurableEnvironment environment) {
        Map<String, Object> drivers = new HashMap<>();
        for (String name : URLS.keySet()) {
            String driver = value(environment, name);
            // HikariCP inherits the class of the data source.
            boolean missing = driver.isEmpty() && !name.contains(".hikari.");
            if ((missing || driver.equals("org.postgresql.Driver"))
                    && hasOwnUrl(environment, name)) {
                drivers.put(name, "io.tamada.jdbc.TamadaDriver");
            }
        }
        if (!drivers.isEmpty()) {
            environment
                    .getPropertySources()
                    .addFirst(
                            new MapPropertySource("tamada", drivers) {
                                // The URL is checked on each lookup, because a test can still
                                // replace it.
                                @Override
                                public @Nullable Object getProperty(String property) {
                                    return drivers.containsKey(property)
                                                    && hasOwnUrl(environment, property)
                                            ? drivers.get(property)
                                            : null;
                                }
                            });
        }
    }

    private static boolean hasOwnUrl(ConfigurableEnvironment environment, String driverProperty) {
        String url = URLS.get(driverProperty);
        return url != null && value(environment, url).startsWith(ConnectionSettings.PREFIX);
    }

    /// Unlike `getProperty`, this tolerates placeholders that are defined later.
    private static String value(ConfigurableEnvironment environment, String name) {
        return environment.resolvePlaceholders("${" + name + ":}");
    }
}
