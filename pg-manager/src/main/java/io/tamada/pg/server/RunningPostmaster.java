package io.tamada.pg.server;

import io.tamada.pg.format.PostmasterFile;
import io.tamada.pg.os.OsProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The postmaster that is running on a data directory, according to its PID file and the process
/// table.
///
/// @param port the listen port; 0 if the PID file does not have it yet
public record RunningPostmaster(long pid, int port) {

    /// Returns empty if no postmaster is running or the PID file is stale.
    public static Optional<RunningPostmaster> of(Path dataDir) {
        PostmasterFile file = PostmasterFile.read(dataDir);
        if (file == null) {
            return Optional.empty();
        }
        long pid = file.pid();
        try {
            boolean ours =
                    OsProcess.HAS_PROC
                            ? Files.isSameFile(Path.of("/proc/" + pid + "/cwd"), dataDir)
                            : OsProcess.of(pid) != null;
            return ours ? Optional.of(new RunningPostmaster(pid, file.port())) : Optional.empty();
        } catch (IOException e) {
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
