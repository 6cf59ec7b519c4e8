package io.tamada.pg.server;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.ServerMessages;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The file that receives the server's output: startup errors, and the whole log if
/// `logging_collector` is off.
public final class ServerLog {

    private static final System.Logger LOG = System.getLogger(ServerLog.class.getName());
    private static final long ROTATE_BYTES = 32L << 20;
    private static final int TAIL_BYTES = 16 * 1024;

    private static final Pattern REPLICATION_ERROR =
            Pattern.compile(
                    "could not (start WAL streaming|connect to the primary server|receive data from WAL stream).*");

    private final Path file;
    private final long start;

    private ServerLog(Path file, long start) {
        this.file = file;
        this.start = start;
    }

    /// Returns the file that receives the server's output until its logging collector starts.
    public static Path file(ServerSettings settings, DataDirectory data) {
        if (settings.serverLog != null) {
            return settings.serverLog;
        }
        Path sibling = SideFile.SERVER_OUTPUT.of(data.root());
        boolean usable =
                Files.exists(sibling)
                        ? Files.isWritable(sibling) && Files.isRegularFile(sibling)
                        : Files.isWritable(sibling.toAbsolutePath().getParent());
        return usable ? sibling : SideFile.SERVER_OUTPUT_INSIDE.of(data.root());
    }

    /// Opens the log at its current end. A large file is rotated first.
    public static ServerLog openAt(Path file) throws IOException {
        if (Files.exists(file) && Files.size(file) > ROTATE_BYTES) {
            Files.move(file, older(file), StandardCopyOption.REPLACE_EXISTING);
        }
        if (!Files.exists(file)) {
            DurableFiles.write(file, "", DurableFiles.OWNER_ONLY);
        }
        return new ServerLog(file, Files.size(file));
    }

    /// Keeps the log from filling the disk while the server runs. Copies the most recent part to a
    /// second file and truncates the log. Lines written in between are lost.
    public static void limitSize(Path file) {
        try {
            if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                    || Files.size(file) <= ROTATE_BYTES) {
                return;
            }
            Files.deleteIfExists(older(file));
            try (FileChannel log =
                            FileChannel.open(
                                    file, StandardOpenOption.READ, StandardOpenOption.WRITE);
                    FileChannel kept =
                            FileChannel.open(
                                    older(file),
                                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                                    PosixFilePermissions.asFileAttribute(
                                            DurableFiles.OWNER_ONLY))) {
                long end = log.size();
                long at = end - ROTATE_BYTES;
                long copied = 1;
                // Nothing is copied if another process has just truncated the file.
                while (at < end && copied > 0) {
                    copied = log.transferTo(at, end - at, kept);
                    at += copied;
                }
                log.truncate(0);
            }
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not truncate the server log {0}: {1}",
                    file,
                    e.toString());
        }
    }

    private static Path older(Path file) {
        return file.resolveSibling(file.getFileName() + ".1");
    }

    /// Returns the lines since the log was opened that explain why the server exited; empty if
    /// there are none.
    public String exitErrors() {
        List<String> lines = ServerMessages.in(tail());
        List<String> serious =
                lines.stream()
                        .filter(l ->
                                l.contains("FATAL:")
                                        || l.contains("PANIC:")
                                        || l.contains("HINT:")
                                        || l.contains("syntax error in file")
                                        || l.contains("could not"))
                        .toList();
        List<String> chosen = serious.isEmpty() ? lines : serious;
        return String.join(" | ", chosen.subList(Math.max(0, chosen.size() - 4), chosen.size()));
    }

    /// Returns the latest WAL receiver error; null if this file has none, as with
    /// `logging_collector`.
    public static @Nullable String lastReplicationError(Path file) {
        Matcher m = REPLICATION_ERROR.matcher(new ServerLog(file, 0).tail());
        return m.results().map(MatchResult::group).reduce((_, later) -> later).orElse(null);
    }

    private String tail() {
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            long from = Math.max(start, in.length() - TAIL_BYTES);
            if (from >= in.length()) {
                return "";
            }
            in.seek(from);
            byte[] bytes = new byte[(int) (in.length() - from)];
            in.readFully(bytes);
            return new String(bytes, StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }
}
