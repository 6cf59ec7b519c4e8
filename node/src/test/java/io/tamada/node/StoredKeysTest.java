package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.Diagnostic;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.node.internal.NodeChecks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredKeysTest {

    @Test
    void validation_warns_of_an_unknown_key_in_patronis_copy(@TempDir Path directory)
            throws Exception {
        DoctorFixture practice = new DoctorFixture(directory.resolve("node"));
        practice.fillData();
        Files.writeString(practice.file, practice.yaml);
        Files.writeString(
                practice.data.resolve("patroni.dynamic.json"),
                "{\"standby_cluster\": {\"host\": \"a\", \"sslmode\": \"require\"}}");
        DcsProviders providers = DcsProviders.visibleTo(getClass().getClassLoader());
        var local = new ConfigurationReader(practice.file, Map.of(), providers).read();

        assertThat(NodeChecks.validate(local, Map.of(), false))
                .filteredOn(found -> found.toString().contains("standby_cluster.sslmode: unknown"))
                .extracting(Diagnostic::severity)
                .containsExactly(Diagnostic.Severity.NOTICE);
    }
}
