package io.tamada.jdbc.internal;

import java.util.Map;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/// Gives Spring Boot a default driver class for a `jdbc:tamada:` URL. It derives the class from a
/// fixed list of URL prefixes, and does not ask `DriverManager`. Only Spring Boot loads this class.
public final class SpringDriverName
        implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    /// Called by Spring Boot.
    public SpringDriverName() {}

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        // Unlike getProperty, this tolerates placeholders that are defined later.
        String url = environment.resolvePlaceholders("${spring.datasource.url:}");
        if (url.startsWith(ConnectionSettings.PREFIX)) {
            Map<String, Object> defaults =
                    Map.of("spring.datasource.driver-class-name", "io.tamada.jdbc.TamadaDriver");
            environment.getPropertySources().addLast(new MapPropertySource("tamada", defaults));
        }
    }
}
