package io.tamada.pg.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.port.PostgresTask;
import io.tamada.pg.ServerFixture;
import io.tamada.pg.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The lock files of a killed server do not prevent the next start.
@Tag("integration")
class LockFilesTest extends ServerFixture {

    private static final PostgresTask START = new PostgresTask.StartPrimary(TestServer.PATIENCE);

    private TestServer server;
    private Path pidFile;
    private Path socketLock;
    private Process stranger;

    @BeforeEach
    void stoppedServer() throws IOException {
        stranger = new ProcessBuilder("sleep", "600").start();
        server = server("one");
        server.bootstrap();
        server.succeed(FAST);
        pidFile = server.data().resolve("postmaster.pid");
        socketLock = folder.resolve(".s.PGSQL." + server.port + ".lock");
    }

    @AfterEach
    void endStranger() {
        stranger.destroyForcibly();
    }

    /// A kill leaves them empty, a loss of power may leave zeros.
    @ParameterizedTest(name = "{0} bytes")
    @ValueSource(ints = {0, 80})
    void empty_lock_files_are_removed(int length) throws IOException {
        Files.write(pidFile, new byte[length]);
        server.succeed(new PostgresTask.CrashRecovery());

        Files.write(pidFile, new byte[length]);
        Files.write(socketLock, new byte[length]);
        server.succeed(START);
    }

    @Test
    void sockets_are_looked_for_where_the_server_will_make_them() throws IOException {
        Path second = Files.createDirectory(folder.resolve("second one"));
        Files.writeString(
                server.data().resolve("postgresql.auto.conf"),
                "unix_socket_directories = '., \"" + second + "\"'\n");
        Files.createFile(server.data().resolve(socketLock.getFileName()));
        Files.createFile(second.resolve(socketLock.getFileName()));

        server.succeed(START);
    }

    /// As in a container that was started again: its processes count from 1.
    @Test
    void a_socket_lock_with_a_reused_pid_does_not_prevent_a_start() throws IOException {
        Files.writeString(socketLock, stranger.pid() + "\n" + server.data() + "\n");

        server.succeed(START);
    }

    @Test
    void the_reused_pid_of_a_killed_recovery_does_not_prevent_a_start() throws IOException {
        Files.writeString(pidFile, -stranger.pid() + "\n" + server.data() + "\n");

        server.succeed(START);
    }

    @Test
    void the_socket_of_another_server_is_left_to_it() throws IOException {
        String lock = stranger.pid() + "\n" + folder.resolve("other") + "\n";
        Files.writeString(socketLock, lock);

        assertThat(server.run(START).toString()).contains("already exists");
        assertThat(socketLock).hasContent(lock);
    }

    @Test
    void a_server_in_single_user_mode_keeps_its_lock_also_before_it_is_filled() throws Exception {
        String postgres = server.site().binaries.path("postgres");
        Process single =
                new ProcessBuilder(postgres, "--single", "-D", server.data().toString(), "postgres")
                        .start();
        try {
            assertThat(single.getInputStream().read()).as("its greeting").isNotNegative();
            assertThat(server.run(START).toString()).contains("single-user mode");
            assertThat(server.run(new PostgresTask.CrashRecovery()).toString())
                    .contains("already exists");

            Files.writeString(pidFile, "");
            assertThat(server.run(new PostgresTask.CrashRecovery()).toString())
                    .contains("is empty");
        } finally {
            single.getOutputStream().close();
            single.waitFor();
        }
    }
}
