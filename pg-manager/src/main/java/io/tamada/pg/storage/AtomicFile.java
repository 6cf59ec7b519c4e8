package io.tamada.pg.storage;

import io.tamada.ha.storage.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;

/// Writes a file atomically, with restricted permissions from the first byte.
public final class AtomicFile {

    public static final Set<PosixFilePermission> OWNER_ONLY =
            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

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
        return DurableFiles.write(file, bytes, permissions);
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
