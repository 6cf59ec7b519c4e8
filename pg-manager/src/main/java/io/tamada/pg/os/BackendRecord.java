package io.tamada.pg.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// Tells the lease guard which backend is the agent's own. Its title is like that of any session,
/// and a priority that has been lowered cannot be raised again.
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
