package io.tamada.testkit.cluster;

import io.tamada.pg.os.RuntimeFiles;
import io.tamada.testkit.internal.Eventually;
import io.tamada.testkit.internal.Freezer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The processes of one member: those that have its data directory as an argument, and their
/// descendants. These are the agent, the lease guard, the server and tools such as `pg_rewind`.
record MemberProcesses(Path data) {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private List<ProcessHandle> all() {
        Pattern argument = Pattern.compile("[ =]" + Pattern.quote(data.toString()) + "( |$)");
        return ProcessHandle.allProcesses()
                .filter(process -> argument.matcher(process.info().commandLine().orElse("")).find())
                .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
                .distinct()
                .toList();
    }

    void freeze() {
        Freezer.freezeAll(this::all);
    }

    void thaw() {
        signal("CONT", all());
    }

    /// Ends all processes, also frozen ones, and clears their shared memory as a reboot would.
    void kill() {
        Eventually.await("the processes of " + data + " have ended", TIMEOUT, this::killOnce);
        Path lease = RuntimeFiles.lease(data);
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(lease.resolveSibling(""), lease.getFileName() + "*")) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns whether there was no process left.
    private boolean killOnce() {
        List<ProcessHandle> all = all();
        String pid =
                ClusterDirectory.read(data.resolve("postmaster.pid"))
                        .lines()
                        .findFirst()
                        .orElse("");
        List<ProcessHandle> postmaster =
                all.stream().filter(process -> pid.equals("" + process.pid())).toList();
        // A killed postmaster would leak its shared memory, so it gets an immediate shutdown. Until
        // then it must not replace its killed children.
        signal("STOP", postmaster);
        all.stream()
                .filter(process -> !postmaster.contains(process))
                .forEach(ProcessHandle::destroyForcibly);
        signal("QUIT", postmaster);
        signal("CONT", postmaster);
        return all.isEmpty();
    }

    private static void signal(String name, List<ProcessHandle> processes) {
        if (processes.isEmpty()) {
            return;
        }
        // A minimal host has only the shell's kill.
        ProcessBuilder kill = new ProcessBuilder("sh", "-c", "kill -" + name + " \"$@\"", "sh");
        processes.forEach(process -> kill.command().add("" + process.pid()));
        try {
            kill.redirectError(ProcessBuilder.Redirect.DISCARD).start().onExit().join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
