package io.tamada.pg.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.LocalPostgres;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Data that the agent did not put there.
@Tag("integration")
class FoundDataTest {
    @TempDir private Path folder;

    @Test
    void crash_recovery_finds_a_separate_configuration_without_the_last_options() throws Exception {
        try (TestServer server =
                new TestServer(
                        "one", folder, Map.of("config_dir", folder.resolve("etc").toString()))) {
            server.bootstrap();
            assertThat(server.manager.fence(server.soon())).isTrue();
            Files.delete(server.data().resolve("postgresql.conf"));
            Files.delete(server.data().resolve("postmaster.opts"));

            server.succeed(new PostgresTask.CrashRecovery());
        }
    }

    @Test
    void data_that_appears_between_the_probe_and_the_clone_is_kept() throws Exception {
        try (TestServer server = new TestServer("one", folder)) {
            assertThat(server.look()).isInstanceOf(LocalPostgres.NoData.class);
            Files.createFile(
                    Files.createDirectories(server.data().resolve("global")).resolve("pg_control"));
            Files.writeString(
                    server.data().resolve("PG_VERSION"),
                    server.site().programs.version().majorText());

            assertThat(server.run(new PostgresTask.Clone(Upstream.none(), false)).toString())
                    .contains("data has appeared");
        }
    }
}
