package io.tamada.pg.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.PendingRestart;
import io.tamada.pg.settings.RunningValue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunningParametersTest {

    @ParameterizedTest
    @CsvSource({
        "vault.token, string, ?, ?",
        "pg_stat_statements.max, integer, 100, 200",
        "cluster_name, string, 100, 200"
    })
    void a_pending_restart_hides_the_string_values_of_extension_parameters(
            String name, String type, String before, String after) {
        assertThat(RunningParameters.change(name, new RunningValue("100", null, type), "200"))
                .isEqualTo(new PendingRestart.Change(before, after));
    }
}
