package io.tamada.harness;

import io.tamada.pg.os.OsProcess;
import io.tamada.testkit.internal.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The processes of a PostgreSQL server. They are found by their working directory: they outlive
/// their postmaster for a moment, and a stale `postmaster.pid` may name another server's process.
record ServerProcesses(Path data) {

    private static final int QUIT_SECONDS = 2;

    List<ProcessHandle> all() {
        return OsProcess.workingIn(data, List.of("postgres")).stream()
                .flatMap(process -> ProcessHandle.of(process.pid()).stream())
                .toList();
    }

    Optional<ProcessHandle> postmaster() {
        return Daemon.processOf(data.resolve("postmaster.pid")).filter(all()::contains);
    }

    /// Requests an immediate shutdown, in which the postmaster releases its shared memory, and
    /// kills what is left after a short wait.
    void quit() {
        postmaster().ifPresent(ServerProcesses::quit);
        kill();
    }

    private static void quit(ProcessHandle postmaster) {
        try {
            // A minimal host has only the shell's kill.
            new ProcessBuilder("sh", "-c", "kill -QUIT " + postmaster.pid()).start().waitFor();
            postmaster.onExit().get(QUIT_SECONDS, TimeUnit.SECONDS);
        } catch (IOException | ExecutionException | TimeoutException e) {
            // A test may have frozen the server. It is killed next.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns when all are gone, so that the directory can be deleted or used again.
    void kill() {
        // First, so that it does not react to the death of a child.
        postmaster().ifPresent(ProcessHandle::destroyForcibly);
        Eventually.await(
                "no server process is left in " + data,
                () -> {
                    List<ProcessHandle> left = all();
                    left.forEach(ProcessHandle::destroyForcibly);
                    return left.isEmpty();
                });
    }
}
