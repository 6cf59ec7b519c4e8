package io.tamada.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A background program with the files `NAME.log` and `NAME.pid`. It runs in a session of its own,
/// so Ctrl-C does not reach it and it can outlive this JVM.
public final class Daemon {

    private final Path folder;
    private final String name;
    private volatile @Nullable ProcessHandle process;

    /// Not started yet.
    public Daemon(Path folder, String name) {
        this.folder = folder;
        this.name = name;
    }

    /// One that another JVM started.
    static Daemon attach(Path folder, String name) {
        Daemon daemon = new Daemon(folder, name);
        daemon.process = processOf(daemon.pidFile()).orElse(null);
        return daemon;
    }

    /// The process that the first line of a file names.
    static Optional<ProcessHandle> processOf(Path pidFile) {
        try (Stream<String> lines = Files.lines(pidFile)) {
            return lines.findFirst()
                    .flatMap(line -> ProcessHandle.of(Long.parseLong(line.strip())));
        } catch (IOException | UncheckedIOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    private Path pidFile() {
        return folder.resolve(name + ".pid");
    }

    public Path log() {
        return folder.resolve(name + ".log");
    }

    /// @param environment added to that of this JVM
    public void start(List<String> command, Map<String, String> environment) throws IOException {
        List<String> detached = new ArrayList<>(List.of("setsid"));
        detached.addAll(command);
        ProcessBuilder builder =
                new ProcessBuilder(detached)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        builder.environment().putAll(environment);
        Process started = builder.start();
        started.getOutputStream().close();
        process = started.toHandle();
        Files.writeString(pidFile(), Long.toString(started.pid()));
    }

    /// Empty when it is not running.
    public Optional<ProcessHandle> process() {
        return Optional.ofNullable(process).filter(ProcessHandle::isAlive);
    }

    /// The process and its descendants.
    List<ProcessHandle> family() {
        return process().stream()
                .flatMap(parent -> Stream.concat(Stream.of(parent), parent.descendants()))
                .toList();
    }

    /// Sends SIGTERM.
    void terminate() {
        process().ifPresent(ProcessHandle::destroy);
    }

    /// Sends SIGKILL to the process and its descendants.
    public void kill() {
        family().forEach(ProcessHandle::destroyForcibly);
    }

    /// @return false when it is still running after the timeout
    boolean awaitExit(Duration timeout) {
        ProcessHandle running = process;
        try {
            if (running != null) {
                running.onExit().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            }
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
