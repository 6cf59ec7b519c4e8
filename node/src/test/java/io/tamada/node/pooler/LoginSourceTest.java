package io.tamada.node.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.limits.Input;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginSourceTest {

    private static final Set<String> KNOWN = Set.of("pgbouncer", "lookup", "tamada");

    @TempDir private Path folder;

    private String file(String name, String lines) throws IOException {
        return Files.writeString(folder.resolve(name), lines.replace('|', '\n')).toString();
    }

    @ParameterizedTest
    @CsvSource({
        "scram-sha-256, lookup, postgres, true",
        "trust, lookup, postgres, true",
        "hba, lookup, postgres, true",
        "scram-sha-256, '', postgres, false",
        "scram-sha-256, lookup, '', false",
        "any, lookup, postgres, false",
        "pam, lookup, postgres, false"
    })
    void users_are_looked_up_with_most_authentication_methods(
            String type, String user, String database, boolean looksUp) {
        assertThat(
                        LoginSource.looksUpUsers(
                                Map.of(
                                        "auth_type",
                                        type,
                                        "auth_user",
                                        user,
                                        "auth_dbname",
                                        database)))
                .isEqualTo(looksUp);
    }

    @ParameterizedTest
    @CsvSource({
        "'\"lookup\" \"a\"|  \"tamada\" \"\"', ELSEWHERE",
        "'\"lookup\" \"tamada\"', DATABASE",
        "'\"lookup\" \"a\"|;\"tamada\" \"b\"', DATABASE",
        "'\"lookup\" \"a\"|\"tamada\"\"s\" \"b\"', DATABASE",
        "'\"stranger\" \"a\"', UNKNOWN",
        "'', UNKNOWN"
    })
    void the_file_decides_if_it_is_pgbouncers_own(String content, LoginSource source)
            throws IOException {
        assertThat(LoginSource.of("tamada", Map.of("auth_file", file("users", content)), KNOWN))
                .isEqualTo(source);
    }

    @Test
    void without_access_to_the_file_only_an_unlisted_user_is_evidence() {
        for (String name : Set.of(folder.resolve("missing").toString(), "pom.xml")) {
            Map<String, String> config = Map.of("auth_file", name);

            assertThat(LoginSource.of("tamada", config, KNOWN)).isEqualTo(LoginSource.UNKNOWN);
            assertThat(LoginSource.of("tamada", config, Set.of())).isEqualTo(LoginSource.UNKNOWN);
            assertThat(LoginSource.of("other", config, KNOWN)).isEqualTo(LoginSource.DATABASE);
        }
    }

    @Test
    void without_a_file_every_user_is_looked_up() {
        assertThat(LoginSource.of("tamada", Map.of("auth_file", ""), KNOWN))
                .isEqualTo(LoginSource.DATABASE);
    }

    @ParameterizedTest
    @CsvSource({"local all all peer # not ldap, DATABASE", "host all all all ldap, UNKNOWN"})
    void an_ldap_rule_may_replace_the_lookup(String rules, LoginSource source) throws IOException {
        Map<String, String> config =
                Map.of("auth_type", "hba", "auth_hba_file", file("hba", rules));

        assertThat(LoginSource.of("tamada", config, KNOWN)).isEqualTo(source);
    }

    @Test
    void an_oversized_file_leaves_the_source_unknown() throws IOException {
        String users = file("users", "\"lookup\" \"" + "a".repeat(Input.BYTES_MAX) + "\"");

        assertThat(LoginSource.of("tamada", Map.of("auth_file", users), KNOWN))
                .isEqualTo(LoginSource.UNKNOWN);
    }
}
