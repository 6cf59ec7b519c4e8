package io.tamada.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.Catalogue;
import io.tamada.configuration.Findings;
import io.tamada.configuration.Setting;
import io.tamada.configuration.YamlReader;
import io.tamada.ha.model.ClusterSettings;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.PostgresSettings;
import io.tamada.rest.RestSettings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Writing a setting's documented default changes nothing for the code that reads it.
class DocumentedDefaultsTest {

    private static final ConfigDocument REQUIRED =
            ConfigDocument.of(
                    Map.of(
                            "restapi",
                                    Map.of(
                                            "listen",
                                            "127.0.0.1:8008",
                                            "connect_address",
                                            "10.0.0.1:8008"),
                            "postgresql",
                                    Map.of(
                                            "listen",
                                            "127.0.0.1:5432",
                                            "connect_address",
                                            "10.0.0.1:5432",
                                            "data_dir",
                                            "/data",
                                            "pgpass",
                                            "/pgpass",
                                            "authentication",
                                            Map.of(
                                                    "superuser",
                                                    Map.of("username", "a"),
                                                    "replication",
                                                    Map.of("username", "b")))));

    /// The defaults of the shared parameters have one declaration, and that of `pgpass` is not a
    /// literal.
    static Stream<Setting> settings() {
        return new Catalogue(Map.of())
                .settings().stream()
                        .filter(setting ->
                                setting.defaultText() != null
                                        && !setting.path().contains("parameters")
                                        && !setting.path().contains("pgpass"))
                        .filter(setting ->
                                setting.layer() != Setting.Layer.LOCAL
                                        || List.of("postgresql", "restapi")
                                                .contains(setting.path().getFirst()));
    }

    @ParameterizedTest
    @MethodSource("settings")
    void the_default_is_what_the_reader_assumes(Setting setting) {
        Object value =
                Objects.requireNonNull(
                        YamlReader.value(
                                "default",
                                Objects.requireNonNull(setting.defaultText()),
                                new Findings()));
        for (String key : setting.path().reversed()) {
            value = Map.of(key, value);
        }
        ConfigDocument explicit =
                REQUIRED.patched(ConfigDocument.of(Map.of("all", value)).section("all"));

        assertThat(read(explicit))
                .as(setting.name())
                .usingRecursiveComparison()
                .ignoringFieldsOfTypes(ConfigDocument.class)
                .isEqualTo(read(REQUIRED));
    }

    private record Read(ClusterSettings cluster, RestSettings rest, PostgresSettings postgres) {}

    private static Read read(ConfigDocument document) {
        return new Read(
                ClusterSettings.of(document),
                RestSettings.of(document.section("restapi")),
                PostgresSettings.of(
                        "demo",
                        MemberName.of("a"),
                        document.section("postgresql"),
                        ConfigDocument.EMPTY));
    }
}
