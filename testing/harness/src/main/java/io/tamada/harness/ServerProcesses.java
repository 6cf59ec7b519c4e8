package io.tamada.harness;

import io.tamada.pg.os.OsProcess;
import io.tamada.testkit.internal.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The processes of a PostgreSQL server. They are found by their working directory: they outlive
/// their postmaster for a moment, and a stale `postmaster.pid` may name another server's process.
record ServerProcesses(Path data) {

    List<ProcessHandle> all() {
        return OsProcess.workingIn(data, List.of("postgres")).stream()
                .flatMap(process -> ProcessHandle.of(process.pid()).stream())
                .toList();
    }

    Optional<ProcessHandle> postmaster() {
        return Daemon.processOf(data.resolve("postmaster.pid")).filter(all()::contains);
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
