package io.tamada.testkit.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// A PostgreSQL server without an agent. The superuser `postgres` can connect through the socket in
/// the server's directory.
public final class PlainServer implements AutoCloseable {

    final Path folder;
    public final Path data;
    public final int port;

    private PlainServer(Path folder, int port) {
        this.folder = folder;
        this.data = folder.resolve("data");
        this.port = port;
    }

    /// Initializes and starts a server.
    ///
    /// @param configuration lines for `postgresql.conf`
    public static PlainServer start(Path folder, int port, String configuration)
            throws IOException, InterruptedException {
        PlainServer server = new PlainServer(folder, port);
        server.run("initdb", "-D", server.data.toString(), "-A", "trust", "-U", "postgres", "-k");
        Files.writeString(
                server.data.resolve("postgresql.conf"),
                """
                port = %d
                listen_addresses = '127.0.0.1, 127.0.0.2'
                unix_socket_directories = '%s'
                %s
                """
                        .formatted(port, folder, configuration),
                StandardOpenOption.APPEND);
        String log = folder.resolve("log").toString();
        server.run("pg_ctl", "-D", server.data.toString(), "-l", log, "-w", "start");
        return server;
    }

    /// Returns the real directory of the PostgreSQL binaries, since the `PATH` may contain links to
    /// only some of them.
    public static Path programs() throws IOException {
        for (String each : System.getenv("PATH").split(":", -1)) {
            Path program = Path.of(each, "initdb");
            if (Files.isExecutable(program)) {
                return Objects.requireNonNull(program.toRealPath().getParent());
            }
        }
        throw new IOException("initdb is not on the PATH");
    }

    /// Runs SQL and returns the first value.
    public String query(String sql) throws IOException, InterruptedException {
        return run(
                "psql", "-Atqh", folder.toString(), "-p", "" + port, "-U", "postgres", "-c", sql);
    }

    private String run(String name, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(programs().resolve(name).toString()));
        command.addAll(List.of(arguments));
        // Output goes to a file, because a started server would keep a pipe open.
        Path said = folder.resolve(name + ".out");
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(said.toFile())
                        .start();
        int code = process.waitFor();
        String text = Files.readString(said, StandardCharsets.UTF_8).strip();
        assertThat(code).as(name + " printed " + text).isZero();
        return text;
    }

    @Override
    public void close() throws IOException {
        Process stop =
                new ProcessBuilder(
                                programs().resolve("pg_ctl").toString(),
                                "-D",
                                data.toString(),
                                "-m",
                                "immediate",
                                "stop")
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try {
            stop.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
