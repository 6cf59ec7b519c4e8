package io.tamada.configuration.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import org.junit.jupiter.api.Test;

class BackendJarsTest {

    private static String advice(String section) {
        return BackendJars.missingFor(ConfigDocument.EMPTY.with(section + ".host", "a"))
                .orElseThrow();
    }

    @Test
    void an_application_is_told_which_dependency_to_add() {
        assertThat(advice("etcd3"))
                .contains("is not installed; add the dependency io.tamada:tamada-dcs-etcd:");
    }

    /// The test's resources have the Maven properties of such a backend.
    @Test
    void a_backend_of_another_version_is_named_with_that_version() {
        assertThat(advice("exhibitor"))
                .contains("has version 0.1.0", "io.tamada:tamada-dcs-zookeeper:")
                .doesNotContain("not installed");
    }
}
