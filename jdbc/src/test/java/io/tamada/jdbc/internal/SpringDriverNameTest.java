package io.tamada.jdbc.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.io.support.SpringFactoriesLoader;

class SpringDriverNameTest {

    private static final String URL = "spring.datasource.url";
    private static final String DRIVER = "spring.datasource.driver-class-name";

    private static @Nullable String driver(Map<String, Object> properties) {
        return driver(properties, Map.of());
    }

    /// @param later the properties that a test adds after the context has been prepared
    private static @Nullable String driver(
            Map<String, Object> properties, Map<String, Object> later) {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.getEnvironment()
                    .getPropertySources()
                    .addLast(new MapPropertySource("own", properties));
            SpringDriverName initializer =
                    (SpringDriverName)
                            SpringFactoriesLoader.loadFactories(
                                            ApplicationContextInitializer.class, null)
                                    .get(0);
            initializer.initialize(context);
            context.getBeanFactoryPostProcessors()
                    .forEach(each -> each.postProcessBeanFactory(context.getBeanFactory()));
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("test", later));
            return context.getEnvironment().getProperty(DRIVER);
        }
    }

    @Test
    void names_the_driver_only_for_its_url_and_only_as_a_default() {
        assertThat(driver(Map.of(URL, "jdbc:tamada://node1/shop")))
                .isEqualTo("io.tamada.jdbc.TamadaDriver");
        assertThat(driver(Map.of(URL, "jdbc:tamada://node1/shop", DRIVER, "own"))).isEqualTo("own");
        assertThat(driver(Map.of(URL, "jdbc:postgresql://node1/shop"))).isNull();
        assertThat(driver(Map.of(URL, "${undefined}"))).isNull();
        assertThat(driver(Map.of())).isNull();
    }

    @Test
    void replaces_pgjdbc_only_while_the_url_is_its_own() {
        Map<String, Object> named =
                Map.of(URL, "jdbc:tamada://node1/shop", DRIVER, "org.postgresql.Driver");
        Map<String, Object> plain = Map.of(URL, "jdbc:postgresql://node1/shop");
        assertThat(driver(named)).isEqualTo("io.tamada.jdbc.TamadaDriver");
        assertThat(driver(named, plain)).isEqualTo("org.postgresql.Driver");
        assertThat(driver(Map.of(URL, "jdbc:tamada://node1/shop"), plain)).isNull();
    }
}
