package io.tamada.pg.os;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.atomic.AtomicLong;

/// Walks and deletes directories of any size. The `lost+found` of a mount point is left alone.
public final class FileTrees {

    /// An action on a file.
    public interface Visitor {
        void visit(Path entry) throws IOException;
    }

    private FileTrees() {}

    /// Visits the entries of a directory, if it exists, without holding them in memory.
    public static void forEachEntry(Path directory, Visitor visitor) throws IOException {
        if (Files.notExists(directory)) {
            return;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                if (!entry.endsWith("lost+found")) {
                    visitor.visit(entry);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException("could not list " + directory, e);
        }
    }

    /// Returns the size of the files in a directory and below it, without following symbolic links
    /// there.
    public static long size(Path directory) throws IOException {
        AtomicLong sum = new AtomicLong();
        forEachEntry(directory, entry -> sum.addAndGet(sizeOfEntry(entry)));
        return sum.get();
    }

    private static long sizeOfEntry(Path entry) throws IOException {
        try {
            BasicFileAttributes file =
                    Files.readAttributes(
                            entry, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return file.isDirectory() ? size(entry) : file.size();
        } catch (NoSuchFileException _) {
            // A running server has removed it.
            return 0;
        }
    }

    public static void deleteContent(Path directory) throws IOException {
        forEachEntry(directory, FileTrees::delete);
    }

    /// Does not follow symbolic links.
    public static void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            deleteContent(path);
            Path found = path.resolve("lost+found");
            if (Files.exists(found, LinkOption.NOFOLLOW_LINKS)) {
                if (Path.of(Mounts.of(path).point()).equals(path.toRealPath())) {
                    return;
                }
                // This lost+found is only a copy of one from a mount point.
                delete(found);
            }
        }
        Files.deleteIfExists(path);
    }
}
