package io.tamada.pg.upgrade;

import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/// File operations that can be repeated, and that never follow a symbolic link.
final class Trees {

    private static final Set<PosixFilePermission> PRIVATE =
            PosixFilePermissions.fromString("rwx------");

    private Trees() {}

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

    /// Renames durably. Does nothing if the source is missing.
    static void move(Path from, Path to) throws IOException {
        if (exists(from)) {
            DurableFiles.move(from, to);
        }
    }

    /// Creates or replaces a symbolic link.
    static void link(Path link, Path target) throws IOException {
        Path temporary = link.resolveSibling("." + link.getFileName());
        Files.deleteIfExists(temporary);
        move(Files.createSymbolicLink(temporary, target), link);
    }

    static void delete(Path path) throws IOException {
        if (isDirectory(path)) {
            each(path, Trees::delete);
        }
        Files.deleteIfExists(path);
    }

    /// An action on a file.
    interface Visitor {
        void visit(Path entry) throws IOException;
    }

    /// Visits the entries of a directory without holding them in memory; there may be millions.
    static void each(Path directory, Visitor visitor) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                visitor.visit(entry);
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException("could not list " + directory, e);
        }
    }

    /// Returns the subdirectories of a tablespace location that belong to a major version.
    static List<Path> ofVersion(Path location, int version) throws IOException {
        return DataDirectory.entries(location).stream()
                .filter(entry -> entry.getFileName().toString().startsWith("PG_" + version + "_"))
                .toList();
    }
}
