package io.tamada.pg.config.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostsLineTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    * a.crt /b.key                  | * "/data/a.crt" /b.key
                    a, b "c d.crt" e.key "" "cat f" | a, b "/data/c d.crt" "/data/e.key" "" "cat f"
                    a /b /c tls/ca.crt command on   | a /b /c "/data/tls/ca.crt" command on
                    a /b /c # a comment             | a /b /c # a comment
                    include more.conf               | include more.conf
                    """)
    void only_relative_paths_are_resolved_against_the_data_directory(String line, String expected) {
        assertThat(HostsLine.withPathsFrom(Path.of("/data"), line)).isEqualTo(expected);
    }
}
