package io.tamada.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.testkit.internal.ShelfConfiguration;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LegacyLayoutTest {

    private static final String TODAY =
            """
              authentication:
                superuser: {username: postgres, password: open-sesame-super}
                replication: {username: replicator, password: open-sesame-repl}
            """;

    @TempDir Path directory;

    @Test
    void legacy_user_settings_move_to_the_authentication_section() {
        LocalConfiguration read =
                Configurations.read(
                        directory,
                        ShelfConfiguration.COMPLETE
                                .replace(
                                        TODAY,
                                        """
                                          superuser: {username: postgres, password: open-sesame-super}
                                          replication: {username: replicator, password: open-sesame-repl}
                                          pg_rewind: {username: rewinder, password: open-sesame-rewind}
                                          name: node1
                                        """)
                                .replace("name: node1\nshelf", "shelf"));

        assertThat(read.findings()).isEmpty();
        assertThat(read.name().value()).isEqualTo("node1");
        assertThat(read.document().at("postgresql", "authentication", "superuser", "password"))
                .isEqualTo("open-sesame-super");
        assertThat(read.document().at("postgresql", "authentication", "replication", "username"))
                .isEqualTo("replicator");
        assertThat(read.document().at("postgresql", "authentication", "rewind", "username"))
                .isEqualTo("rewinder");
        assertThat(read.document().at("postgresql", "use_pg_rewind")).isEqualTo(true);
        assertThat(read.document().at("postgresql", "superuser")).isNull();
        assertThat(read.secrets()).contains("open-sesame-rewind");
    }

    @Test
    void a_dcs_section_nested_in_another_is_the_one_that_is_used() {
        LocatedDocument given =
                YamlReader.mapping(
                        "node.yml",
                        "keeper: {use_ssl: true, finder: {hosts: [a], port: 80}}\n",
                        new Findings());
        LocatedDocument modern = LegacyLayout.toCurrentLayout(given, Set.of("finder", "keeper"));
        assertThat(modern.document().root())
                .isEqualTo(
                        Map.of(
                                "finder",
                                Map.of("use_ssl", true, "hosts", List.of("a"), "port", 80L)));
        assertThat(modern.locationOf(List.of("finder", "port")).toString())
                .isEqualTo("node.yml:1:52");
    }

    @Test
    void the_current_location_of_a_setting_overrides_its_legacy_location() {
        LocalConfiguration read =
                Configurations.read(
                        directory,
                        ShelfConfiguration.COMPLETE.replace(
                                TODAY,
                                TODAY + "  superuser: {username: other, password: other}\n"));

        assertThat(read.document().at("postgresql", "authentication", "superuser", "username"))
                .isEqualTo("postgres");
    }

    @Test
    void the_user_for_rewind_is_the_superuser_where_there_is_no_other() {
        String yaml =
                ShelfConfiguration.COMPLETE.replace(TODAY, "  pg_rewind: {username: admin}\n");

        assertThat(
                        Configurations.read(directory, yaml)
                                .document()
                                .at("postgresql", "authentication", "superuser", "username"))
                .isEqualTo("admin");
    }
}
