package io.tamada.node;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// The postmaster that already runs on a data directory, as its pid file and the process table
/// tell.
///
/// @param port where it listens; 0 while it doesn't say
record RunningPostmaster(long pid, int port) {

    /// Empty when none runs, or when the pid file is left from one that is gone.
    static Optional<RunningPostmaster> of(Path dataDir) {
        try {
            List<String> lines = Files.readAllLines(dataDir.resolve("postmaster.pid"));
            long pid = Long.parseLong(lines.getFirst().strip());
            boolean ours = Files.isSameFile(Path.of("/proc/" + pid + "/cwd"), dataDir);
            int port = lines.size() > 3 ? Integer.parseInt(lines.get(3).strip()) : 0;
            return ours ? Optional.of(new RunningPostmaster(pid, port)) : Optional.empty();
        } catch (IOException | NumberFormatException | java.util.NoSuchElementException e) {
            return Optional.empty();
        }
    }

    /// Whether its program file was replaced, or another one is configured now. A wrapper script is
    /// no other program.
    boolean isOutdated(Optional<Path> configured) {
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
