package io.tamada.configuration;

import io.tamada.ha.dcs.DcsProviders;
import io.tamada.testkit.internal.ShelfConfiguration;
import java.nio.file.Path;
import java.util.Map;

/// Helpers that read configurations for the tests.
final class Configurations {

    private Configurations() {}

    static LocalConfiguration read(Path directory, String yaml) {
        return read(directory, yaml, Map.of());
    }

    static LocalConfiguration read(Path directory, String yaml, Map<String, String> environment) {
        return reader(ShelfConfiguration.write(directory, yaml), environment).read();
    }

    static ConfigurationReader reader(Path file, Map<String, String> environment) {
        return new ConfigurationReader(
                file, environment, DcsProviders.visibleTo(Configurations.class.getClassLoader()));
    }
}
