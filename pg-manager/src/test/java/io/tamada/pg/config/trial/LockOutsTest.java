package io.tamada.pg.config.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.pg.TestServer;
import io.tamada.pg.hba.HbaRules;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LockOutsTest {
    @TempDir private Path folder;

    @Test
    void turning_tls_off_locks_out_a_login_that_requires_it() {
        HbaRules entries =
                HbaRules.of(List.of("host all all all md5", "host replication all all md5"));
        try (TestServer server =
                new TestServer("one", folder, Map.of("bin_dir", folder.toString()))) {
            Map<String, String> login =
                    Map.of("username", "postgres", "password", "secret", "sslmode", "require");
            server.section.put("authentication", Map.of("superuser", login, "replication", login));

            LockOuts found =
                    LockOuts.of(
                            new LockOuts.Rules(entries, false, "/run"),
                            new LockOuts.Rules(entries, true, "/run"),
                            server.site().settings,
                            List.of("10.0.0.2"));

            assertThat(found.total()).contains("replication", "sslmode is require");
        }
    }
}
