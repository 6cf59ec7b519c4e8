package io.tamada.pg.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.ha.time.SystemTime;
import io.tamada.pg.guard.internal.GuardFile;
import io.tamada.pg.os.RuntimeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A lease guard that cannot start at once. Stand-ins replace its program.
class GuardStartTest {

    private static final Duration TTL = Duration.ofSeconds(30);

    @TempDir private Path folder;
    private Path data;
    private Path published;
    private Path program;

    @BeforeEach
    void prepare() throws IOException {
        data = folder.resolve("data");
        published = RuntimeFiles.lease(data);
        program = Files.createDirectories(folder.resolve("libexec")).resolve("lease-guard");
        System.setProperty("tamada.home", folder.toString());
    }

    @AfterEach
    void cleanUp() throws IOException {
        System.clearProperty("tamada.home");
        Files.deleteIfExists(published);
    }

    private void programIs(String script) throws IOException {
        Files.writeString(program, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    @Test
    void a_failed_write_of_the_state_file_is_retried() throws Exception {
        programIs("echo ready; exec sleep 20");
        Files.createDirectory(published);
        LeaseGuard guard =
                LeaseGuard.start(LeaseGuard.Mode.REQUIRED, data, "postgres", new SystemTime());
        assertThat(guard.activate(TTL, TTL)).as("in the way").isFalse();

        Files.delete(published);
        assertThat(guard.activate(TTL, TTL)).isTrue();
        assertThat(guard.isHealthy()).isTrue();
        guard.close();
    }

    @Test
    @Timeout(60)
    @Tag("slow")
    void a_program_that_hangs_is_given_up() throws Exception {
        programIs("exec sleep 600");
        GuardFile file = GuardFile.open(published);
        assertThatThrownBy(() -> GuardProcess.start(program, file, 1, data, "postgres"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("did not become ready");
        file.close(true);
    }
}
