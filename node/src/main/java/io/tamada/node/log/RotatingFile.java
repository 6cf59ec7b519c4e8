package io.tamada.node.log;

import io.tamada.ha.model.internal.Errors;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A file that is rotated at a size limit: `NAME` becomes `NAME.1`, `NAME.1` becomes `NAME.2`, and
/// so on. Files beyond the number to keep are deleted.
public final class RotatingFile implements LogSink {

    private static final int DEFAULT_MODE = 0640;

    private final Path file;
    private final long bytesMax;
    private final int keep;
    private final int mode;
    private @Nullable OutputStream out;
    private long bytes;

    /// Opens the file for appending.
    ///
    /// @param bytesMax 0 to disable rotation
    /// @param mode the permissions as in `chmod`; -1 for 0640 less the umask, where an existing
    ///   file keeps its own
    /// @throws IOException if the file cannot be written
    public RotatingFile(Path file, long bytesMax, int keep, int mode) throws IOException {
        this.file = file;
        this.bytesMax = bytesMax;
        this.keep = keep;
        this.mode = mode;
        this.out = open();
    }

    private OutputStream open() throws IOException {
        create();
        OutputStream opened =
                Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        try {
            bytes = Files.size(file);
            if (mode >= 0) {
                Files.setPosixFilePermissions(file, permissions(mode));
            }
        } catch (IOException e) {
            opened.close();
            throw e;
        }
        return opened;
    }

    /// Creates the file with its final permissions. Changing them later would be too late for a
    /// process that has already opened the file.
    private void create() throws IOException {
        try {
            Files.createFile(
                    file,
                    PosixFilePermissions.asFileAttribute(
                            permissions(mode < 0 ? DEFAULT_MODE : mode)));
        } catch (FileAlreadyExistsException _) {
            // New lines are appended to the existing file.
        }
    }

    static Set<PosixFilePermission> permissions(int mode) {
        Set<PosixFilePermission> result = EnumSet.noneOf(PosixFilePermission.class);
        PosixFilePermission[] all = PosixFilePermission.values();
        for (int i = 0; i < all.length; i++) {
            // The constants are in the order of the mode bits, from OWNER_READ to OTHERS_EXECUTE.
            if ((mode & (1 << (all.length - 1 - i))) != 0) {
                result.add(all[i]);
            }
        }
        return result;
    }

    @Override
    public void write(String line) {
        try {
            append(line);
        } catch (IOException e) {
            // A full disk must not stop the agent, so fall back to stderr.
            System.err.print(line);
        }
    }

    /// Writes a line.
    ///
    /// @throws IOException if the line may not have been written
    void append(String line) throws IOException {
        byte[] text = line.getBytes(StandardCharsets.UTF_8);
        if (bytesMax > 0 && bytes > 0 && bytes + text.length > bytesMax) {
            rotate();
        }
        OutputStream to = out;
        if (to == null) {
            to = open();
            out = to;
        }
        to.write(text);
        bytes += text.length;
    }

    private void rotate() throws IOException {
        if (keep == 0) {
            // As in Python, the file is not rotated when no backups are kept.
            return;
        }
        close();
        // Only the files before the first unused number are renamed, whatever the limit.
        int free = 1;
        while (free < keep && Files.exists(numbered(free))) {
            free++;
        }
        for (int i = free; i > 0; i--) {
            Path from = i == 1 ? file : numbered(i - 1);
            if (Files.exists(from)) {
                Files.move(from, numbered(i), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        out = open();
    }

    private Path numbered(int i) {
        return file.resolveSibling(file.getFileName() + "." + i);
    }

    @Override
    public void flush() {
        // Nothing is buffered.
    }

    @Override
    public void close() {
        OutputStream open = out;
        out = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                System.err.println("Failed to close the log file: " + Errors.text(e));
            }
        }
    }
}
