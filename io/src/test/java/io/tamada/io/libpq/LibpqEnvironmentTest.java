package io.tamada.io.libpq;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibpqEnvironmentTest {
    @Test
    void a_given_setting_precedes_the_service_which_precedes_the_variable(@TempDir Path folder)
            throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("services"),
                        "# Jürgen\n[db]\nsslmode=allow\nsslcert=service\n[other]\nsslkey=other\n",
                        StandardCharsets.ISO_8859_1);
        Map<String, String> variables =
                Map.of(
                        "PGSERVICE",
                        "db",
                        "PGSERVICEFILE",
                        file.toString(),
                        "PGSSLMODE",
                        "disable",
                        "PGSSLCERT",
                        "variable",
                        "PGSSLKEY",
                        "variable");
        assertThat(new LibpqEnvironment(variables).complete(Map.of("sslmode", "require")))
                .isEqualTo(
                        Map.of("sslmode", "require", "sslcert", "service", "sslkey", "variable"));
    }

    @Test
    void other_variables_imply_a_mode_only_if_none_is_set() {
        assertThat(mode(Map.of("PGREQUIRESSL", "1"))).isEqualTo("require");
        assertThat(mode(Map.of("PGSSLROOTCERT", "system"))).isEqualTo("verify-full");
        assertThat(mode(Map.of("PGREQUIRESSL", "1", "PGSSLMODE", "allow"))).isEqualTo("allow");
        assertThat(mode(Map.of("PGREQUIRESSL", "0"))).isEmpty();
    }

    private static String mode(Map<String, String> variables) {
        return new LibpqEnvironment(variables).complete(Map.of()).getOrDefault("sslmode", "");
    }
}
