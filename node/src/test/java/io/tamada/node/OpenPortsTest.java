package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.Diagnostic;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.testkit.internal.ShelfConfiguration;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenPortsTest {

    @TempDir private Path directory;

    private LocalConfiguration read(String yaml) {
        return new ConfigurationReader(
                        ShelfConfiguration.write(directory, yaml),
                        Map.of(),
                        DcsProviders.visibleTo(getClass().getClassLoader()))
                .read();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "self_addr: '10.0.0.1:1'                            | true",
                "self_addr: '127.0.0.1:1', bind_addr: '0.0.0.0:1'   | true",
                "self_addr: '10.0.0.1:1', password: p               | false",
                "self_addr: '10.0.0.1:1', password: ''              | true",
                "self_addr: '10.0.0.1:1', alternate_password: p     | true",
                "self_addr: 'db1:1'                                 | true",
                "self_addr: 'localhost:1'                           | false",
                "self_addr: '[::1]:1'                               | false",
                "self_addr: '127.0.0.1:1'                           | false",
                "partner_addrs: ['10.0.0.1:1']                      | false"
            })
    void an_open_raft_port_is_refused(String section, boolean open) {
        assertThat(
                        read("raft: {" + section + "}").findings().stream()
                                .filter(found -> found.severity() == Diagnostic.Severity.REFUSED)
                                .anyMatch(found -> found.path().equals("raft.password")))
                .isEqualTo(open);
    }
}
