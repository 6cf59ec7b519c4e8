package io.tamada.io.file;

import io.tamada.ha.model.internal.Errors;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/// Changes files so that the change survives a power loss once the call has returned.
public final class DurableFiles {
    public static final Set<PosixFilePermission> OWNER_ONLY =
            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private static final Set<PosixFilePermission> PRIVATE_DIRECTORY =
            PosixFilePermissions.fromString("rwx------");

    private DurableFiles() {}

    /// Sets the attributes of a new file before it is renamed into place.
    @FunctionalInterface
    public interface Attributes {
        void set(Path file) throws IOException;
    }

    /// Replaces a file atomically. The new file never has more than these permissions, and does not
    /// get those that the old file lacked.
    ///
    /// @return false if the file already had this content
    public static boolean write(Path file, String content, Set<PosixFilePermission> permissions)
            throws IOException {
        return write(file, content.getBytes(StandardCharsets.UTF_8), permissions);
    }

    /// Replaces a file atomically with content in an unknown encoding. The permissions are handled
    /// as for text.
    public static boolean write(Path file, byte[] bytes, Set<PosixFilePermission> permissions)
            throws IOException {
        if (!Files.isRegularFile(file)) {
            return write(file, bytes, permissions, next -> setPermissions(next, permissions));
        }
        Set<PosixFilePermission> narrowed =
                within(permissions, Files.getPosixFilePermissions(file));
        boolean changed = write(file, bytes, OWNER_ONLY, next -> inherit(next, file, narrowed));
        if (!changed) {
            setPermissions(file, narrowed);
        }
        return changed;
    }

    /// Returns the wanted permissions without those that the limit lacks. The owner can always
    /// read.
    public static Set<PosixFilePermission> within(
            Set<PosixFilePermission> wanted, Set<PosixFilePermission> limit) {
        return wanted.stream()
                .filter(each -> each == PosixFilePermission.OWNER_READ || limit.contains(each))
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Gives the new file these permissions and the group of the old file. If the group cannot be
    /// set, the file stays private unless everybody may read it, because another group must not
    /// gain access.
    private static void inherit(Path next, Path old, Set<PosixFilePermission> permissions) {
        try {
            if (permissions.contains(PosixFilePermission.GROUP_READ)) {
                Files.setAttribute(next, "unix:gid", Files.getAttribute(old, "unix:gid"));
            }
        } catch (IOException _) {
            if (!permissions.contains(PosixFilePermission.OTHERS_READ)) {
                return;
            }
        }
        setPermissions(next, permissions);
    }

    private static void setPermissions(Path file, Set<PosixFilePermission> permissions) {
        try {
            if (!Files.getPosixFilePermissions(file).equals(permissions)) {
                Files.setPosixFilePermissions(file, permissions);
            }
        } catch (IOException _) {
            // The file belongs to another user, or its file system has no permissions.
        }
    }

    /// Replaces a file with one that has these permissions less the umask, and further attributes.
    /// If they cannot be set, the old file stays.
    public static boolean write(
            Path file, byte[] bytes, Set<PosixFilePermission> permissions, Attributes attributes)
            throws IOException {
        if (Files.isRegularFile(file)
                && Files.isReadable(file)
                && Files.size(file) == bytes.length
                && Arrays.equals(Files.readAllBytes(file), bytes)) {
            return false;
        }
        replace(file, new ByteArrayInputStream(bytes), permissions, attributes);
        return true;
    }

    /// Replaces a file with the content of another file of any size, unless they are equal. The
    /// permissions and attributes are set as for a write.
    public static void copy(
            Path from, Path to, Set<PosixFilePermission> permissions, Attributes attributes)
            throws IOException {
        if (!Files.isRegularFile(to) || !Files.isReadable(to) || Files.mismatch(from, to) >= 0) {
            try (InputStream content = Files.newInputStream(from)) {
                replace(to, content, permissions, attributes);
            }
        }
    }

    private static void replace(
            Path file,
            InputStream content,
            Set<PosixFilePermission> permissions,
            Attributes attributes)
            throws IOException {
        // The name is random and not the process ID: in a container every agent has the same ID,
        // and a killed agent may have left its file.
        Path temporary =
                file.resolveSibling(
                        "."
                                + file.getFileName()
                                + "."
                                + Long.toHexString(ThreadLocalRandom.current().nextLong()));
        try {
            try (FileChannel channel =
                    FileChannel.open(
                            temporary,
                            EnumSet.of(StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                            PosixFilePermissions.asFileAttribute(permissions))) {
                attributes.set(temporary);
                content.transferTo(Channels.newOutputStream(channel));
                channel.force(true);
            }
            move(temporary, file);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /// Renames a file or directory whose content is already durable.
    public static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        sync(parent(to));
        if (!parent(from).equals(parent(to))) {
            sync(parent(from));
        }
    }

    /// Creates a directory and its missing parents, accessible only to their owner.
    public static Path createDirectories(Path directory) throws IOException {
        return createDirectories(directory, PRIVATE_DIRECTORY);
    }

    /// Creates a directory and its missing parents.
    public static Path createDirectories(Path directory, Set<PosixFilePermission> permissions)
            throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectories(parent(directory), permissions);
            Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(permissions));
            sync(parent(directory));
        }
        return directory;
    }

    private static Path parent(Path path) {
        return Objects.requireNonNullElse(path.toAbsolutePath().getParent(), path);
    }

    /// Returns the permissions for a file in a data directory: group-readable if the directory is.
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

    /// Flushes the content of a file, or the entries of a directory.
    public static void sync(Path path) throws IOException {
        // The clean-up of a cancelled task must be durable too, and an interrupt closes the
        // channel.
        boolean interrupted = Thread.interrupted();
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (IOException e) {
            // Ignore the errors that PostgreSQL ignores too: a directory that cannot be opened, and
            // EINVAL or EBADF from syncing a directory.
            boolean unsupported =
                    e instanceof AccessDeniedException
                            || Errors.text(e).matches(".*(Invalid argument|Bad file descriptor).*");
            if (!unsupported || !Files.isDirectory(path)) {
                throw e;
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
