package io.tamada.pg.upgrade;

import io.tamada.io.file.DurableFiles;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/// File operations that can be repeated, and that never follow a symbolic link.
final class UpgradeFileOperations {

    private static final Set<PosixFilePermission> PRIVATE =
            PosixFilePermissions.fromString("rwx------");

    private UpgradeFileOperations() {}

    static boolean exists(Path path) {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    }

    static boolean isDirectory(Path path) {
        return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
    }

    /// Creates a directory with the permissions of another, or for its owner alone.
    static Path create(Path directory, Path like) throws IOException {
        if (!Files.isDirectory(directory)) {
            Set<PosixFilePermission> permissions =
                    Files.exists(like) ? Files.getPosixFilePermissions(like) : PRIVATE;
            DurableFiles.createDirectories(directory, permissions);
        }
        return directory;
    }

    /// Moves entries into a directory. If there are any, a missing directory is created with the
    /// permissions of `like`.
    static void moveInto(DataStore store, List<Path> entries, Path directory, Path like, String why)
            throws IOException {
        if (!entries.isEmpty()) {
            store.moveInto(entries, create(directory, like), why);
        }
    }

    /// Creates or replaces a symbolic link.
    static void link(Path link, Path target) throws IOException {
        Path temporary = link.resolveSibling("." + link.getFileName());
        Files.deleteIfExists(temporary);
        DurableFiles.move(Files.createSymbolicLink(temporary, target), link);
    }

    /// Returns the subdirectories of a tablespace location that belong to a major version.
    static List<Path> ofVersion(Path location, int version) throws IOException {
        return DataDirectory.entries(location).stream()
                .filter(entry -> entry.getFileName().toString().startsWith("PG_" + version + "_"))
                .toList();
    }
}
