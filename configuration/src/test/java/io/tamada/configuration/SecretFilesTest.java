package io.tamada.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.dcs.StoreSetting;
import io.tamada.ha.dcs.StoreSetting.Kind;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.internal.ShelfConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretFilesTest {

    private static final String SUPERUSER = "postgresql.authentication.superuser.password";

    @TempDir private Path directory;
    private Path secret;

    @BeforeEach
    void nameTheFile() {
        secret = directory.resolve("secret");
    }

    /// Returns a reader of a configuration in which the file replaces this password.
    private ConfigurationReader withFileFor(String password) {
        String yaml =
                ShelfConfiguration.COMPLETE.replace(
                        "password: open-sesame-" + password, "password_file: " + secret);
        return Configurations.reader(ShelfConfiguration.write(directory, yaml), Map.of());
    }

    private static String refusal(LocalConfiguration local) {
        assertThat(local.isRefused()).isTrue();
        return local.findings().getFirst().toString();
    }

    @Test
    void each_read_takes_the_file_without_one_final_line_break() throws IOException {
        ConfigurationReader reader = withFileFor("super");
        for (var each :
                Map.of("010\n", "010", "no\r\n", "no", " a b ", " a b ", "x\n\n", "x\n")
                        .entrySet()) {
            Files.writeString(secret, each.getKey());
            LocalConfiguration local = reader.read();
            assertThat(local.document().at(SUPERUSER)).isEqualTo(each.getValue());
            assertThat(local.secrets()).contains(each.getValue()).doesNotContain(secret.toString());
        }
    }

    @Test
    void a_variable_names_the_file_of_a_backends_secret() throws IOException {
        Files.writeString(secret, "from-file\n");
        LocalConfiguration local =
                Configurations.read(
                        directory,
                        ShelfConfiguration.COMPLETE.replace("password: open-sesame-shelf", ""),
                        Map.of("PATRONI_SHELF_PASSWORD_FILE", secret.toString()));
        assertThat(local.findings()).isEmpty();
        assertThat(local.document().section("shelf").root())
                .isEqualTo(Map.of("host", "10.0.0.9", "password", "from-file"));
    }

    @Test
    void a_backend_keeps_its_own_setting_of_that_name() {
        Catalogue catalogue =
                new Catalogue(
                        Map.of(
                                "vault",
                                List.of(
                                        StoreSetting.of("token", Kind.TEXT, "A token.").asSecret(),
                                        StoreSetting.of("token_file", Kind.TEXT, "Its file."))));
        ConfigDocument given =
                ConfigDocument.of(Map.of("vault", Map.of("token_file", secret.toString())));
        Findings findings = new Findings();

        LocatedDocument read =
                SecretFiles.read(
                        catalogue,
                        new LocatedDocument(SourceLocation.of("node.yml"), given, Map.of()),
                        findings);

        assertThat(read.document()).isEqualTo(given);
        assertThat(findings.all()).isEmpty();
        assertThat(catalogue.settings()).extracting(Setting::name).doesNotHaveDuplicates();
    }

    @Test
    void a_file_without_a_secret_is_refused() throws IOException {
        ConfigurationReader reader = withFileFor("super");
        assertThat(refusal(reader.read()))
                .contains(SUPERUSER + "_file", "cannot read " + secret + ": no such file");
        Files.writeString(secret, "\n");
        assertThat(refusal(reader.read())).contains(secret + " is empty");
        Files.delete(secret);
        Files.createDirectory(secret);
        assertThat(refusal(reader.read())).contains(secret + " is not a regular file");
    }

    @Test
    void an_entrypoint_may_set_the_secret_from_the_same_file() throws IOException {
        Files.writeString(secret, "010\n");
        LocalConfiguration local =
                Configurations.read(
                        directory,
                        ShelfConfiguration.COMPLETE,
                        Map.of(
                                "PATRONI_SUPERUSER_PASSWORD_FILE",
                                secret.toString(),
                                "PATRONI_SUPERUSER_PASSWORD",
                                "010"));
        assertThat(local.findings()).isEmpty();
        assertThat(local.document().at(SUPERUSER)).isEqualTo("010");
    }

    @Test
    void both_forms_with_different_secrets_are_refused() throws IOException {
        Files.writeString(secret, "open-sesame-file");
        LocalConfiguration local =
                Configurations.read(
                        directory,
                        ShelfConfiguration.COMPLETE,
                        Map.of("PATRONI_SUPERUSER_PASSWORD_FILE", secret.toString()));
        assertThat(refusal(local))
                .contains("PATRONI_SUPERUSER_PASSWORD_FILE", SUPERUSER + " is also set", "node.yml")
                .doesNotContain("open-sesame");
    }

    @Test
    void a_path_in_the_dynamic_configuration_is_never_opened() throws IOException {
        Files.writeString(secret, "open-sesame-file");
        LocalConfiguration local =
                Configurations.read(
                        directory,
                        ShelfConfiguration.COMPLETE.replace(
                                "{use_pg_rewind: true}",
                                "{authentication: {rewind: {password_file: %s}}}"
                                        .formatted(secret)));
        assertThat(local.findings()).singleElement().asString().contains("ignored");
        assertThat(
                        List.of(
                                local.document(),
                                local.interpretDynamic(
                                        local.initialDynamicConfig(), new ArrayList<>())))
                .allSatisfy(each ->
                        assertThat(each.root().toString()).doesNotContain("open-sesame-file"));
    }

    @Test
    void a_tool_needs_only_the_files_that_it_uses() throws IOException {
        assertThat(withFileFor("super").given().findings()).isEmpty();
        assertThat(withFileFor("rest").given().findings())
                .singleElement()
                .asString()
                .contains("cannot read");
        Files.writeString(secret, "from-file\n");
        assertThat(withFileFor("rest").given().document().at("restapi.authentication.password"))
                .isEqualTo("from-file");
    }

    @Test
    void the_generator_of_members_gets_the_path_and_not_the_secret() throws IOException {
        Files.writeString(secret, "from-file\n");
        assertThat(
                        withFileFor("super")
                                .givenWithoutSecretFiles()
                                .document()
                                .section("postgresql.authentication.superuser")
                                .root())
                .isEqualTo(Map.of("username", "postgres", "password_file", secret.toString()));
    }
}
