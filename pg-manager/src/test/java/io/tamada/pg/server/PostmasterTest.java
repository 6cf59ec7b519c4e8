package io.tamada.pg.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.MemberName;
import io.tamada.pg.TestServer;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.Signal;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which processes in a data directory without a PID file are killed, and which are left alone.
class PostmasterTest {

    @TempDir Path folder;
    private final List<Process> running = new ArrayList<>();
    private Path program;
    private Path data;

    @BeforeEach
    void makeProgram() throws IOException {
        data = Files.createDirectory(folder.resolve("data"));
        program = Files.copy(Path.of("/bin/sleep").toRealPath(), folder.resolve("postgres-test"));
    }

    @AfterEach
    void endAll() {
        running.forEach(Process::destroyForcibly);
    }

    private OsProcess start() throws IOException {
        return start(program, data);
    }

    private OsProcess start(Path what, Path where) throws IOException {
        Process process =
                new ProcessBuilder(what.toString(), "600").directory(where.toFile()).start();
        running.add(process);
        return Objects.requireNonNull(OsProcess.of(process.pid()));
    }

    private Postmaster postmaster() {
        return postmaster(data, "postgres-test");
    }

    @Test
    void the_processes_of_a_dead_server_are_killed() throws IOException {
        OsProcess session = start();
        assertThat(postmaster().killOrphans()).isTrue();
        assertThat(session.isAlive()).isFalse();
    }

    @Test
    void a_newly_started_process_is_not_an_orphan() throws IOException {
        Postmaster postmaster = postmaster();
        OsProcess server = Objects.requireNonNull(postmaster.launch(this::start));
        assertThat(postmaster.killOrphans()).isTrue();
        assertThat(server.isAlive()).isTrue();
    }

    @Test
    void a_server_that_was_started_and_died_leaves_orphans_too() throws IOException {
        Postmaster postmaster = postmaster();
        OsProcess server = Objects.requireNonNull(postmaster.launch(this::start));
        OsProcess session = start();
        assertThat(server.signal(Signal.KILL)).isTrue();
        TestServer.awaitTrue("its end", () -> !server.isAlive());
        assertThat(postmaster.killOrphans()).isTrue();
        assertThat(session.isAlive()).isFalse();
    }

    @Test
    void a_process_that_is_about_to_become_the_server_is_fenced_too() throws IOException {
        Postmaster postmaster = postmaster();
        OsProcess shell =
                Objects.requireNonNull(postmaster.launch(() -> start(Path.of("/bin/sleep"), data)));
        assertThat(postmaster.fence(Duration.ZERO)).isTrue();
        assertThat(shell.isAlive()).isFalse();
    }

    @Test
    void the_name_of_the_program_may_be_long_or_that_of_a_script() throws IOException {
        Path server = Files.copy(program, folder.resolve("postgres"));
        Path other = Files.copy(program, folder.resolve("postgres-of-another-make"));
        Path wrapped = Files.copy(program, folder.resolve(".postgres-wrapped"));
        List<OsProcess> sessions =
                List.of(start(server, data), start(other, data), start(wrapped, data));
        Postmaster postmaster = postmaster(data, other.getFileName().toString());
        assertThat(postmaster.killOrphans()).isTrue();
        assertThat(sessions).noneMatch(OsProcess::isAlive);
    }

    @Test
    void the_server_whose_data_was_copied_while_it_ran_is_left_alone() throws IOException {
        Path original = Files.createDirectory(folder.resolve("original"));
        OsProcess server = start(program, original);
        Instant began =
                ProcessHandle.of(server.pid()).flatMap(h -> h.info().startInstant()).orElseThrow();
        for (Path directory : List.of(original, data)) {
            Files.writeString(
                    directory.resolve("postmaster.pid"),
                    "%d\n%s\n%d\n".formatted(server.pid(), original, began.getEpochSecond()));
        }

        assertThat(postmaster(original, "postgres-test").find()).isNotNull();
        assertThat(postmaster().find()).isNull();
        assertThat(postmaster().fence(Duration.ZERO)).isTrue();
        assertThat(server.isAlive()).isTrue();
    }

    private static Postmaster postmaster(Path data, String program) {
        ServerSettings settings =
                ServerSettings.of(
                        "test",
                        MemberName.of("one"),
                        ConfigDocument.of(
                                Map.of(
                                        "data_dir",
                                        data.toString(),
                                        "listen",
                                        "127.0.0.1:5432",
                                        "bin_name",
                                        Map.of("postgres", program))),
                        ConfigDocument.EMPTY);
        return new Postmaster(new DataDirectory(data), new Binaries(() -> settings));
    }
}
