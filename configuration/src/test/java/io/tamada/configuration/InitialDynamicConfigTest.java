package io.tamada.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.internal.ShelfConfiguration;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The replication mode that a new cluster stores in the DCS.
class InitialDynamicConfigTest {

    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    name: node1                                                                 | true
                    bootstrap: {dcs: null}                                                      | true
                    bootstrap: {dcs: {synchronous_mode_strict: true}}                           | true
                    postgresql: {parameters: {synchronous_standby_names: ''}}                   | true
                    citus: {group: 1, database: citus}                                          | quorum
                    bootstrap: {dcs: {synchronous_mode: quorum}}                                | quorum
                    bootstrap: {dcs: {synchronous_mode: off}}                                   | false
                    bootstrap: {dcs: {maximum_lag_on_failover: 1048576}}                        | null
                    bootstrap: {dcs: {postgresql: {parameters: {synchronous_standby_names: b}}}} | null
                    postgresql: {parameters: {synchronous_standby_names: barman}}               | null
                    bootstrap: null                                                             | null
                    """)
    void a_new_cluster_is_synchronous_unless_the_file_chooses_otherwise(
            String change, String mode) {
        ConfigDocument file = parsed(ShelfConfiguration.COMPLETE).patched(parsed(change));

        ConfigDocument first =
                Configurations.read(directory, YamlWriter.block(file.root()))
                        .initialDynamicConfig();

        assertThat(String.valueOf(first.at("synchronous_mode"))).isEqualTo(mode);
    }

    private static ConfigDocument parsed(String yaml) {
        return YamlReader.mapping("", yaml, new Findings()).document();
    }
}
