package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.ConfigurationReader;
import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The sample configurations in the distribution are valid, and there is one for each DCS backend.
class ExampleConfigurationsTest {

    private static final Path FOLDER = SourceTree.TOP.resolve("dist/src/main/dist/examples");
    private static final DcsProviders STORES =
            DcsProviders.visibleTo(ConfigurationReader.class.getClassLoader());

    /// All but the one of a voter, which is no member.
    static List<Path> members() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.filter(file -> !file.toString().endsWith("-voter.yml")).sorted().toList();
        }
    }

    private static LocalConfiguration read(Path file) {
        return new ConfigurationReader(file, Map.of(), STORES).read();
    }

    @ParameterizedTest
    @MethodSource("members")
    void an_example_needs_only_its_passwords_to_start(Path file) {
        assertThat(read(file).isRefused()).isTrue();
        assertThat(read(file).findings())
                .allSatisfy(finding -> {
                    assertThat(finding.path()).matches(".*\\.(password|token|digest)");
                    assertThat(finding.text()).contains("placeholder");
                });
    }

    @ParameterizedTest
    @MethodSource("members")
    void the_rest_api_of_an_example_requires_a_password(Path file) {
        assertThat(read(file).basicAuthentication("restapi")).isPresent();
    }

    @ParameterizedTest
    @MethodSource("members")
    void the_unit_waits_for_its_volumes(Path file) throws IOException {
        ConfigDocument sample = read(file).document();
        List<String> directories =
                Stream.of("postgresql", "raft")
                        .flatMap(section -> Stream.ofNullable(sample.at(section, "data_dir")))
                        .map(String::valueOf)
                        .toList();
        assertThat(Files.readAllLines(FOLDER.resolveSibling("systemd/tamada.service")))
                .filteredOn(line -> line.startsWith("RequiresMountsFor="))
                .flatMap(line -> List.of(line.split("[= ]")))
                .containsAll(directories);
    }

    /// Two members on one host must not share that file. A pod has only one, and may have no home.
    @Test
    void only_the_example_for_pods_names_a_password_file() throws IOException {
        assertThat(members())
                .filteredOn(file -> read(file).document().at("postgresql", "pgpass") != null)
                .containsOnly(FOLDER.resolve("kubernetes.yml"));
    }

    @Test
    void there_is_an_example_for_each_dcs() throws IOException {
        assertThat(members().stream().map(file -> read(file).dcsSection()))
                .containsAll(STORES.sections());
    }
}
