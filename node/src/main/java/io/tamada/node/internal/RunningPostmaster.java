package io.tamada.node.internal;

import io.tamada.pg.os.OsProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The postmaster that is running on a data directory, according to its PID file and the process
/// table.
///
/// @param port the listen port; 0 if the PID file does not have it yet
public record RunningPostmaster(long pid, int port) {

    /// Returns empty if no postmaster is running or the PID file is stale.
    public static Optional<RunningPostmaster> of(Path dataDir) {
        try {
            List<String> lines = Files.readAllLines(dataDir.resolve("postmaster.pid"));
            long pid = Long.parseLong(lines.getFirst().strip());
            boolean ours =
                    OsProcess.HAS_PROC
                            ? Files.isSameFile(Path.of("/proc/" + pid + "/cwd"), dataDir)
                            : OsProcess.of(pid) != null;
            int port = lines.size() > 3 ? Integer.parseInt(lines.get(3).strip()) : 0;
            return ours ? Optional.of(new RunningPostmaster(pid, port)) : Optional.empty();
        } catch (IOException | NumberFormatException | java.util.NoSuchElementException e) {
            return Optional.empty();
        }
    }

    /// Whether the executable has been replaced, or a different one is now configured. A wrapper
    /// script is not treated as a different executable.
    public boolean isOutdated(Optional<Path> configured) {
        try {
            Path running = Files.readSymbolicLink(Path.of("/proc/" + pid + "/exe"));
            return running.toString().endsWith(" (deleted)")
                    || (configured.isPresent()
                            && isBinary(configured.get())
                            && !Files.isSameFile(running, configured.get()));
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isBinary(Path program) throws IOException {
        try (InputStream in = Files.newInputStream(program)) {
            return in.read() != '#';
        }
    }
}
