package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.ConfigurationReference;
import io.tamada.ha.dcs.DcsProviders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// `docs/reference/configuration.md` is generated from the catalog of settings, including those of
/// all DCS backends. Run with `-Dscenarios.rewrite` to regenerate it, and review the diff.
class ConfigurationReferenceTest {

    @Test
    void the_document_lists_every_setting() throws IOException {
        Path document = SourceTree.TOP.resolve("docs/reference/configuration.md");
        String wanted =
                ConfigurationReference.markdown(
                        DcsProviders.visibleTo(ConfigurationReference.class.getClassLoader()));
        if (System.getProperty("scenarios.rewrite") != null) {
            Files.writeString(document, wanted);
        }
        assertThat(document).content().isEqualTo(wanted);
    }
}
