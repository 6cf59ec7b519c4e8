package io.tamada.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.internal.ShelfConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalSourcesTest {

    @TempDir private Path directory;

    private LocalConfiguration read(Path path) {
        return Configurations.reader(path, Map.of()).read();
    }

    @Test
    void the_files_of_a_directory_are_merged() throws IOException {
        Files.writeString(directory.resolve("10-base.yml"), ShelfConfiguration.COMPLETE);
        Files.writeString(
                directory.resolve("20-own.yaml"),
                "name: node2\ntags: {failover_priority: ~, nosync: true}\n");
        Files.writeString(directory.resolve("30-ignored.txt"), "name: node3\n");

        LocalConfiguration read = read(directory);

        assertThat(read.name().value()).isEqualTo("node2");
        assertThat(read.tags().all()).isEqualTo(Map.of("nosync", true));
        assertThat(read.locationOf("name").toString()).endsWith("20-own.yaml:1:7");
        assertThat(read.locationOf("scope").toString()).endsWith("10-base.yml:1:8");
    }

    private static ConfigurationReader fromCode(Map<String, ?> settings) {
        return ConfigurationReader.of(
                () -> settings,
                Map.of(),
                DcsProviders.visibleTo(LocalSourcesTest.class.getClassLoader()));
    }

    @Test
    void an_error_in_settings_from_code_names_the_setting_and_no_line() {
        LocalConfiguration read =
                fromCode(Map.of("scope", "demo", "restapi", Map.of("listen", "a:b:c"), "nmae", "x"))
                        .read();

        assertThat(read.findings())
                .anyMatch(finding -> finding.toString().startsWith("settings: restapi.listen: "))
                .allMatch(finding -> finding.place().equals(SourceLocation.of("settings")));
    }

    @Test
    void a_duration_keeps_its_meaning_in_a_parameter_that_counts_milliseconds() {
        Duration half = Duration.ofSeconds(30);
        var given =
                fromCode(
                                Map.of(
                                        "postgresql",
                                        Map.of(
                                                "pg_ctl_timeout",
                                                half,
                                                "parameters",
                                                Map.of("statement_timeout", half))))
                        .given()
                        .document();

        assertThat(given.at("postgresql.pg_ctl_timeout")).isEqualTo(30L);
        assertThat(given.at("postgresql.parameters.statement_timeout")).isEqualTo("30s");
    }

    @Test
    void an_unreadable_source_gives_one_finding() throws IOException {
        Path latin =
                Files.write(
                        directory.resolve("latin.yml"), new byte[] {'a', ':', ' ', (byte) 0xe9});
        Path empty = Files.writeString(directory.resolve("empty.yml"), "# nothing\n");
        Path none = directory.resolve("none.yml");
        Path emptyDirectory = Files.createDirectory(directory.resolve("d"));

        for (Path path : new Path[] {latin, empty, none, emptyDirectory}) {
            assertThat(read(path).findings())
                    .singleElement()
                    .satisfies(finding -> {
                        assertThat(finding.severity()).isEqualTo(Diagnostic.Severity.REFUSED);
                        assertThat(finding.place().source()).isEqualTo(path.toString());
                    });
        }
    }

    /// As /etc/tamada is for everybody but PostgreSQL's user.
    @Test
    void a_file_in_an_inaccessible_directory_is_not_reported_as_missing() throws IOException {
        Path closed = Files.createDirectory(directory.resolve("closed"));
        Path file = Files.writeString(closed.resolve("node.yml"), ShelfConfiguration.COMPLETE);
        Files.setPosixFilePermissions(closed, Set.of());
        try {
            assumeFalse(Files.isReadable(file), "root reads it all the same");
            assertThat(read(file).findings())
                    .singleElement()
                    .satisfies(finding -> assertThat(finding.text()).contains("permission denied"));
        } finally {
            Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("rwx------"));
        }
    }

    @Test
    void an_empty_configuration_is_refused() {
        ConfigurationReader reader =
                new ConfigurationReader(
                        null, Map.of(), DcsProviders.visibleTo(getClass().getClassLoader()));

        assertThat(reader.read().findings())
                .singleElement()
                .satisfies(finding -> assertThat(finding.text()).contains("PATRONI_CONFIGURATION"));
    }

    @Test
    void files_of_a_directory_share_the_limits() throws IOException {
        String half = ": [&a [" + "x,".repeat(999) + "], " + "*a,".repeat(60) + "]";
        for (String name : new String[] {"a", "b", "c"}) {
            Files.writeString(directory.resolve(name + ".yml"), name + half);
        }

        assertThat(read(directory).findings())
                .singleElement()
                .asString()
                .contains("b.yml", "too many values");
    }

    @Test
    void code_overrides_the_file_and_a_reloaded_value_also_the_environment() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("node.yml"),
                        """
                        scope: file
                        name: file
                        restapi: {authentication: {username: admin, password_file: /missing}}
                        """);
        ConfigurationReader reader =
                ConfigurationReader.of(
                        file,
                        () ->
                                Map.of(
                                        "scope",
                                        "code",
                                        "restapi",
                                        Map.of("authentication", Map.of("password", "code"))),
                        Map.of("PATRONI_NAME", "environment"),
                        DcsProviders.of());

        GivenSettings given = reader.given();
        assertThat(given.findings()).isEmpty();
        assertThat(given.document().at("scope")).isEqualTo("code");
        assertThat(given.document().at("name")).isEqualTo("environment");
        assertThat(given.document().section("restapi", "authentication").root())
                .isEqualTo(Map.of("username", "admin", "password", "code"));
        assertThat(
                        reader.overriddenBy(() -> ConfigDocument.EMPTY.with("name", "reloaded"))
                                .given()
                                .document()
                                .at("name"))
                .isEqualTo("reloaded");
    }

    @Test
    void an_object_of_an_unknown_class_is_refused() {
        assertThat(fromCode(Map.of("scope", new Object())).given().findings())
                .singleElement()
                .asString()
                .contains("scope", "java.lang.Object");
    }
}
