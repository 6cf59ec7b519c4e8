package io.tamada.pg.os;

import io.tamada.io.file.InputReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The server that an agent manages, as stored for the lease guard and for later agents.
///
/// The file has the line `server 1 PID START_TICKS DEVICE INODE CREATED BOOT_ID`. A second line,
/// `detached`, is added by the agent or the guard.
///
/// @param detached whether the configured path stopped leading to the server while it was running
public record ServerRecord(ServerIdentity server, boolean detached) {

    private static final String DETACHED = "detached";

    /// Returns the record that an earlier agent has left. If that is lost, searches the process
    /// table for a running server whose data directory is no longer at this path.
    public static @Nullable ServerRecord readOrSearch(
            Path dataDirectory, Collection<String> programs) {
        ServerRecord stored = read(RuntimeFiles.server(dataDirectory));
        if (stored != null && stored.server.postmaster().isAlive()) {
            return stored;
        }
        ServerIdentity displaced =
                ServerIdentity.findDetached(dataDirectory, OsProcess.named(programs));
        return displaced != null ? new ServerRecord(displaced, true) : stored;
    }

    /// Whether a server that an earlier agent managed on this path is still running. If the record
    /// is lost, this is assumed of a server of this user whose directory has become unusable.
    public static boolean isRunning(Path dataDirectory) {
        ServerRecord record = readOrSearch(dataDirectory, ServerIdentity.PROGRAMS);
        return (record != null && !record.server.processes(ServerIdentity.PROGRAMS).isEmpty())
                || (!Files.isWritable(dataDirectory)
                        && !OsProcess.workingIn(dataDirectory, ServerIdentity.PROGRAMS).isEmpty());
    }

    /// Whether the path leads to something other than the data of the recorded server.
    public static boolean leadsElsewhere(Path dataDirectory) {
        ServerRecord record = read(RuntimeFiles.server(dataDirectory));
        return record != null && !record.server.isAt(dataDirectory);
    }

    /// Returns null if there is no valid record from this boot of the host.
    public static @Nullable ServerRecord read(Path file) {
        try {
            if (!RuntimeFiles.isOwn(file)) {
                return null;
            }
            List<String> lines = InputReader.stored(file).lines().toList();
            List<String> words = List.of(String.join(" ", lines).split(" ", -1));
            if (words.size() < 8 || !words.subList(0, 2).equals(List.of("server", "1"))) {
                return null;
            }
            long[] numbers =
                    words.subList(2, 7).stream().mapToLong(Long::parseUnsignedLong).toArray();
            ServerIdentity server =
                    new ServerIdentity(
                            new OsProcess(numbers[0], numbers[1]),
                            new FileId(numbers[2], numbers[3]),
                            numbers[4]);
            return words.get(7).equals(OsProcess.bootId())
                    ? new ServerRecord(server, lines.contains(DETACHED))
                    : null;
        } catch (IOException | NumberFormatException e) {
            return null;
        }
    }

    /// Deletes the record, so that the next server in this directory counts as a new one.
    public static void forget(Path dataDirectory) throws IOException {
        Files.deleteIfExists(RuntimeFiles.server(dataDirectory));
    }

    /// Replaces the file atomically.
    public void write(Path file) throws IOException {
        String text =
                String.format(
                        Locale.ROOT,
                        "server 1 %d %d %s %s %s %s\n%s",
                        server.postmaster().pid(),
                        server.postmaster().startTicks(),
                        Long.toUnsignedString(server.directory().device()),
                        Long.toUnsignedString(server.directory().inode()),
                        Long.toUnsignedString(server.created()),
                        OsProcess.bootId(),
                        detached ? DETACHED + "\n" : "");
        Path temporary = Files.createTempFile(file.resolveSibling("."), "tamada-server", null);
        try {
            Files.writeString(temporary, text);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }
}
