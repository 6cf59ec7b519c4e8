package io.tamada.testkit.server;

import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/// A real server in its own process. It can be frozen, killed and restarted with its data, and is
/// stopped when this JVM exits. A subclass gives the command, the port and a readiness check.
public abstract class ServerProcess implements AutoCloseable {

    private static final int CONNECT_MILLIS = 1000;
    private static final int ANSWER_MILLIS = 10_000;
    private static final int ANSWER_BYTES_MAX = 16 << 20;

    /// The exit code after SIGKILL.
    private static final int KILLED = 128 + 9;

    private final Path folder;
    private @Nullable Process process;

    /// Creates the directory, and does not start the server.
    ///
    /// @param folder the directory for its log and data
    protected ServerProcess(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
    }

    /// Returns the client port on the loopback address.
    public abstract int port();

    /// Whether this server is the leader of its cluster.
    public abstract boolean leads();

    /// Returns the command and its arguments, for each start. The server must stay in the
    /// foreground, and be the process itself: only that process is frozen and killed.
    protected abstract List<String> command() throws IOException;

    /// Whether the server responds to clients. An exception means that it does not yet.
    protected abstract boolean serves() throws IOException;

    /// Starts or restarts the server, without waiting for it.
    public ServerProcess start() {
        try {
            Process started =
                    new ProcessBuilder(command())
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                            .start();
            Runtime.getRuntime().addShutdownHook(new Thread(started::destroyForcibly));
            process = started;
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Waits until the server responds to clients.
    ///
    /// @throws AssertionError if it exits instead; the message includes its log
    public ServerProcess serving() {
        Process running = Objects.requireNonNull(process);
        Eventually.await("the server is ready", () -> !running.isAlive() || serves());
        if (!running.isAlive()) {
            throw new AssertionError("the server exited: " + said());
        }
        return this;
    }

    /// Returns the directory for the server's log and data.
    protected final Path folder() {
        return folder;
    }

    private Path log() {
        return folder.resolve("server.log");
    }

    private String said() {
        try {
            return Files.readString(log());
        } catch (IOException e) {
            return e.toString();
        }
    }

    /// Suspends or resumes the server.
    public void freeze(boolean frozen) {
        Process running = process;
        if (running != null && running.isAlive()) {
            if (frozen) {
                Freezer.freeze(running.toHandle());
            } else {
                Freezer.thaw(running.toHandle());
            }
        }
    }

    /// Kills the server, as a power failure would.
    public void kill() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void close() {
        Process last = process;
        if (last != null && !last.isAlive() && last.exitValue() != KILLED) {
            // Print the log now: the test sees only an unreachable server, and the directory is
            // about to be deleted.
            System.err.println("The server in " + folder + " has exited by itself:\n" + said());
        }
        kill();
    }

    /// Sends a line, and returns everything received until the server closes the connection.
    protected final String ask(String line) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port()),
                    CONNECT_MILLIS);
            socket.setSoTimeout(ANSWER_MILLIS);
            socket.getOutputStream().write(line.getBytes(StandardCharsets.US_ASCII));
            return new String(
                    socket.getInputStream().readNBytes(ANSWER_BYTES_MAX), StandardCharsets.UTF_8);
        }
    }

    /// Returns the body of an HTTP GET response, regardless of its status; empty if there is none.
    public final String get(String path) throws IOException {
        String answer = ask("GET " + path + " HTTP/1.0\r\nHost: localhost\r\n\r\n");
        int end = answer.indexOf("\r\n\r\n");
        return end < 0 ? "" : answer.substring(end + 4);
    }

    /// Finds an executable among the servers unpacked for the tests, or on the host. Skips the test
    /// with a message if there is none.
    ///
    /// @param server the name to pass to `dev/servers/install`
    protected static Path program(String server, String name) {
        String unpacked = System.getenv("TAMADA_SERVERS");
        Stream<Path> folders =
                Stream.concat(
                        Optional.ofNullable(unpacked)
                                .map(all -> Path.of(all, server, "usr/bin"))
                                .stream(),
                        Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(Path::of));
        Optional<Path> found =
                folders.map(folder -> folder.resolve(name)).filter(Files::isExecutable).findFirst();
        Assumptions.assumeTrue(
                found.isPresent(), name + " is not installed; run dev/servers/install " + server);
        return found.orElseThrow();
    }
}
