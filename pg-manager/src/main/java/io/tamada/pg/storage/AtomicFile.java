package io.tamada.pg.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/// Writes a file atomically, with restricted permissions from the first byte.
public final class AtomicFile {

    public static final Set<PosixFilePermission> OWNER_ONLY =
            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
    private static final AtomicLong COUNTER = new AtomicLong();

    private AtomicFile() {}

    /// Writes the file. The old content stays until the new content is durable.
    ///
    /// @return false if the file already had this content and was not touched
    public static boolean write(Path file, String content, Set<PosixFilePermission> permissions)
            throws IOException {
        return write(file, content.getBytes(StandardCharsets.UTF_8), permissions);
    }

    /// Writes raw bytes, for content in an unknown encoding.
    public static boolean write(Path file, byte[] bytes, Set<PosixFilePermission> permissions)
            throws IOException {
        if (Files.isRegularFile(file) && java.util.Arrays.equals(Files.readAllBytes(file), bytes)) {
            return false;
        }
        Path directory =
                Objects.requireNonNull(file.toAbsolutePath().getParent(), "a file has a directory");
        Path temporary =
                directory.resolve(
                        "."
                                + file.getFileName()
                                + "."
                                + ProcessHandle.current().pid()
                                + "."
                                + COUNTER.incrementAndGet());
        try {
            try (FileChannel channel =
                    FileChannel.open(
                            temporary,
                            EnumSet.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                            PosixFilePermissions.asFileAttribute(permissions))) {
                ByteBuffer buffer = ByteBuffer.wrap(bytes);
                while (buffer.hasRemaining()) {
                    int _ = channel.write(buffer);
                }
                channel.force(true);
            }
            Files.move(
                    temporary,
                    file,
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(temporary);
        }
        sync(directory);
        return true;
    }

    /// Returns the permissions for a file in the data directory: group-readable if the directory
    /// is.
    public static Set<PosixFilePermission> permissionsIn(Path dataDirectory) {
        EnumSet<PosixFilePermission> permissions = EnumSet.copyOf(OWNER_ONLY);
        try {
            if (Files.getPosixFilePermissions(dataDirectory)
                    .contains(PosixFilePermission.GROUP_READ)) {
                permissions.add(PosixFilePermission.GROUP_READ);
            }
        } catch (IOException | UnsupportedOperationException e) {
            // Keep owner-only permissions.
        }
        return permissions;
    }

    /// Ensures that a directory's entries survive a host crash.
    public static void sync(Path directory) {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (IOException e) {
            // Not every file system supports this. The file content is already durable.
        }
    }
}
