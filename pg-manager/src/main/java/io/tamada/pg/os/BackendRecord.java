package io.tamada.pg.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// Writes the PID of the agent's own backend to a file for the lease guard. The guard must not
/// lower the priority of that backend, because it cannot be raised again, and the process title
/// does not distinguish it from other sessions.
///
/// Not thread-safe.
public final class BackendRecord {
    private int recorded;

    /// Writes the record if the backend has changed.
    ///
    /// @param pid 0 if the agent has no session
    public void update(Path dataDirectory, int pid) {
        if (pid == 0 || pid == recorded) {
            return;
        }
        Path file = RuntimeFiles.backend(dataDirectory);
        try {
            Path temporary = Files.createTempFile(file.resolveSibling("."), "tamada-backend", null);
            try {
                Files.writeString(temporary, pid + "\n");
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
                recorded = pid;
            } finally {
                Files.deleteIfExists(temporary);
            }
        } catch (IOException _) {
            // The next probe tries again.
        }
    }
}
