package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.Setting;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.pg.internal.ControlledParameter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The validation and the server's manager agree on the parameters that must be the same on all
/// members.
class SharedParametersTest {

    private static final List<String> VALUES =
            List.of(
                    "-1", "0", "1", "2", "3", "4", "15", "16", "24", "25", "31", "32", "100", "on",
                    "off", "perhaps", "minimal", "replica", "logical", "15MB", "16MB", "1GB");

    private final List<Setting> settings =
            new ConfigurationReader(
                            null,
                            Map.of(),
                            DcsProviders.visibleTo(SharedParametersTest.class.getClassLoader()))
                    .catalogue()
                    .settings();

    @ParameterizedTest
    @EnumSource(ControlledParameter.class)
    void the_validation_and_the_manager_accept_the_same_values(ControlledParameter parameter) {
        String name = "postgresql.parameters." + parameter.name().toLowerCase(Locale.ROOT);
        List<Setting> found = settings.stream().filter(s -> s.name().equals(name)).toList();
        if (parameter.isFixed()) {
            assertThat(found).isEmpty();
            return;
        }
        assertThat(found).hasSize(1);
        for (String value : VALUES) {
            assertThat(found.getFirst().type().accepts(value))
                    .as(name + " = " + value)
                    .isEqualTo(parameter.problem(value) == null);
        }
    }
}
