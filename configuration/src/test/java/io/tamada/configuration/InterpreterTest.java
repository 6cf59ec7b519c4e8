package io.tamada.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.configuration.Diagnostic.Severity;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.testkit.internal.ShelfConfiguration;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which values the agent starts with, and what they mean then.
class InterpreterTest {

    @TempDir private Path directory;

    /// The complete configuration with one value set.
    private LocalConfiguration with(String setting, String yaml) {
        ConfigDocument complete =
                YamlReader.mapping("", ShelfConfiguration.COMPLETE, new Findings()).document();
        ConfigDocument marked =
                complete.patched(LegacyLayout.tree(List.of(setting.split("\\.")), "PLACE"));
        return Configurations.read(
                directory, YamlWriter.block(marked.root()).replace("PLACE", yaml));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "log.file_num                     | 10080        | 10080       |",
                "log.file_num                     | -1           | 0           | INVALID",
                "log.level                        | 15           | INFO        |",
                "log.level                        | NOTSET       | NOTSET      |",
                "log.level                        | LOUD         | null        | INVALID",
                "log.mode                         | 644          | 132         | INVALID",
                "tags.nosync                      | always       | true        | INVALID",
                "tags.nosync                      | ''           | false       | INVALID",
                "tags.nosync                      | 'false'      | false       | NOTICE",
                "tags.nostream                    | always       | false       | INVALID",
                "watchdog.mode                    | never        | off         | INVALID",
                "restapi.verify_client            | maybe        | null        | INVALID",
                "restapi.verify_client            | optional     | optional    | INVALID",
                "restapi.allowlist                | ''           | null        |",
                "restapi.request_queue_size       | 65535        | 4096        | INVALID",
                "restapi.request_timeout          | 0            | 1           | INVALID",
                "restapi.handshake_timeout        | soon         | null        | INVALID",
                "restapi.max_request_body_size    | 10           | 1024        | INVALID",
                "restapi.authentication.password  | yes          | True        |",
                "restapi.authentication.password  | 12345678.90  | 12345678.9  |",
                "restapi.authentication.password  | ~            | None        | INVALID",
                "restapi.authentication.username  | ''           | \"\"        | INVALID",
                "ctl.authentication.username      | ''           | \"\"        | INVALID",
                "restapi.auth                     | ''           | \"\"        | REFUSED",
                "restapi.certfile                 | [a]          | [a]         | REFUSED",
                "restapi.listen                   | ':::8008'    | [::]:8008   |",
                "postgresql.listen                | 'a, ::1:5431' | a,[::1]:5431 |",
                "postgresql.callbacks             | ''           | null        |",
                "postgresql.callbacks.on_start    | ''           | null        | INVALID",
                "postgresql.pg_ctl_timeout        | 0            | null        | INVALID",
                "postgresql.create_replica_methods | []          | null        |",
                "postgresql.parameters            | ~            | {}          |",
                "postgresql.parameters.pg_hba     | [a]          | null        | INVALID",
                "postgresql.remove_data_directory_on_rewind_failure | never | false | INVALID",
                "postgresql.data_dir              | ''           | \"\"        | REFUSED",
                "bootstrap.initdb                 | checksums    | null        | INVALID",
                "bootstrap.dcs.postgresql         | text         | text        | INVALID",
                "lease_guard                      | requierd     | requierd    | REFUSED",
                "tags                             | [nosync]     | [nosync]    | REFUSED",
                "shelf.port                       | ''           | null        | INVALID"
            })
    void each_written_value_has_the_expected_effective_value(
            String setting, String yaml, String meaning, Severity severity) {
        LocalConfiguration read = with(setting, yaml);

        assertThat(String.valueOf(read.document().at(setting.split("\\.")))).isEqualTo(meaning);
        assertThat(read.findings())
                .extracting(Diagnostic::severity)
                .isEqualTo(severity == null ? List.of() : List.of(severity));
    }

    @Test
    void an_ignored_local_value_still_hides_the_dynamic_one() {
        assertThat(with("postgresql.pre_promote", "''").document().section("postgresql").root())
                .containsEntry("pre_promote", null);
    }

    @Test
    void tools_read_a_password_as_the_agent_does() {
        Path file =
                ShelfConfiguration.write(directory, "restapi: {authentication: {password: on}}");

        assertThat(
                        Configurations.reader(file, Map.of())
                                .given()
                                .document()
                                .at("restapi", "authentication", "password"))
                .isEqualTo("True");
    }

    @Test
    void many_warnings_do_not_hide_a_refusal() {
        String unknown =
                IntStream.range(0, 600)
                        .mapToObj(i -> "own" + i + ": x\n")
                        .collect(Collectors.joining());

        assertThat(
                        Configurations.read(
                                        directory,
                                        unknown
                                                + ShelfConfiguration.COMPLETE.replace(
                                                        "scope: demo\n", ""))
                                .isRefused())
                .isTrue();
    }
}
