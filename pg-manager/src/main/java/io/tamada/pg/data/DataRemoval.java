package io.tamada.pg.data;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.CheckedDirectories;
import io.tamada.pg.os.FileTrees;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/// Deletes or moves a data directory for [DataStore]. Outside the directory it touches only what
/// the [Intent] covers. A symbolic link does not prove ownership, because a copy may link to its
/// source's files.
final class DataRemoval {

    private static final System.Logger LOG = System.getLogger(DataRemoval.class.getName());

    /// No new bootstrap starts once this many failed ones are kept.
    private static final int FAILED_MAX = 5;

    private DataRemoval() {}

    /// Deletes the content. The directories themselves stay, because they may be mount points.
    ///
    /// @return the directories that had content
    static List<String> delete(
            DataDirectory data, Intent intent, CheckedDirectories checked, String why)
            throws IOException {
        checked.verify();
        List<Path> emptied = new ArrayList<>();
        if (!data.isEmpty()) {
            emptied.add(data.root());
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Deleting the content of the data directory {0}: {1}",
                    data.root(),
                    why);
        }
        // Delete the control file first, so that partly deleted data cannot be started.
        if (Files.deleteIfExists(data.file("global/pg_control"))) {
            DurableFiles.sync(data.file("global"));
        }
        for (Path directory : intent.walDirectories()) {
            if (!DataDirectory.isEmpty(directory)) {
                emptied.add(directory);
            }
            deleteEntries(directory, _ -> true, checked);
        }
        for (Path location : intent.tablespaces()) {
            emptied.addAll(covered(location, intent));
            deleteEntries(location, intent::coversInTablespace, checked);
        }
        deleteEntries(data.root(), _ -> true, checked);
        return emptied.stream().map(Path::toString).toList();
    }

    /// @return the paths that existed
    static List<String> deleteAll(List<Path> paths) throws IOException {
        List<String> deleted = new ArrayList<>();
        for (Path path : paths) {
            if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                FileTrees.delete(path);
                deleted.add(path.toString());
            }
        }
        return deleted;
    }

    /// Empties a WAL directory, and deletes the table files that have other hard links.
    ///
    /// @return the directories in which something was deleted
    static List<String> free(Path wal, List<Path> tables) throws IOException {
        Set<Path> changed = new LinkedHashSet<>();
        if (!DataDirectory.isEmpty(wal)) {
            FileTrees.deleteContent(wal);
            changed.add(wal);
        }
        for (Path directory : tables) {
            unlinkShared(directory, () -> changed.add(directory));
        }
        return changed.stream().map(Path::toString).toList();
    }

    private static void unlinkShared(Path path, Runnable deleted) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            FileTrees.forEachEntry(path, entry -> unlinkShared(entry, deleted));
        } else if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                && (Integer) Files.getAttribute(path, "unix:nlink") > 1) {
            Files.delete(path);
            deleted.run();
        }
    }

    /// @return a description of each move; paths that do not exist are skipped
    static List<String> rename(List<Path> paths, UnaryOperator<Path> target) throws IOException {
        List<String> moved = new ArrayList<>();
        for (Path path : paths) {
            if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                DurableFiles.move(path, target.apply(path));
                moved.add(path + " to " + target.apply(path));
            }
        }
        return moved;
    }

    /// Deletes entries relative to the open directory, so that a volume that is mounted on its path
    /// meanwhile is not affected.
    private static void deleteEntries(
            Path directory, DirectoryStream.Filter<Path> covered, CheckedDirectories checked)
            throws IOException {
        if (Files.notExists(directory)) {
            return;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, covered)) {
            checked.verify();
            boolean _ = deleteEntries(entries);
        } catch (DirectoryIteratorException e) {
            throw new IOException("could not list " + directory, e);
        }
    }

    /// @return false if the directory is a mount point with `lost+found`
    private static boolean deleteEntries(DirectoryStream<Path> entries) throws IOException {
        boolean emptied = true;
        for (Path entry : entries) {
            if (entry.endsWith("lost+found")) {
                emptied = false;
            } else if (entries instanceof SecureDirectoryStream<Path> open) {
                deleteEntry(open, entry);
            } else {
                FileTrees.delete(entry);
            }
        }
        return emptied;
    }

    private static void deleteEntry(SecureDirectoryStream<Path> open, Path entry)
            throws IOException {
        Path name = entry.getFileName();
        try {
            if (!open.getFileAttributeView(
                            name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .readAttributes()
                    .isDirectory()) {
                open.deleteFile(name);
                return;
            }
            try (DirectoryStream<Path> below =
                    open.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS)) {
                if (deleteEntries(below)) {
                    open.deleteDirectory(name);
                }
            }
        } catch (NoSuchFileException _) {
            // It is gone already.
        } catch (FileSystemException e) {
            throw new IOException("could not delete " + entry + ": " + e, e);
        }
    }

    static List<Path> covered(Path location, Intent intent) throws IOException {
        return DataDirectory.entries(location).stream().filter(intent::coversInTablespace).toList();
    }

    /// Returns why no further bootstrap may start; empty if the limit has not been reached.
    static Optional<Finding> tooManyFailures(DataDirectory data) {
        Path last = numbered(data.root(), SideFile.FAILED_BOOTSTRAP, FAILED_MAX);
        return Files.exists(last)
                ? Optional.of(
                        AlarmCode.DATA_DIRECTORY_UNUSABLE.finding(
                                "%d failed bootstraps have been kept, up to %s"
                                        .formatted(FAILED_MAX, last),
                                "delete them to allow another attempt"))
                : Optional.empty();
    }

    /// Renames the data directory to `….failed`, `….failed.2` and so on. The WAL and tablespace
    /// files that the intent covers are moved aside in the same way.
    ///
    /// @return the new path; empty if the directory was empty
    static List<String> moveAside(DataDirectory data, Intent intent) throws IOException {
        Map<Path, Path> moved = new HashMap<>();
        Map<String, Path> links = data.links();
        if (data.isEmpty()) {
            return List.of();
        }
        Path aside = Files.move(data.root(), unusedName(data.root(), SideFile.FAILED_BOOTSTRAP));
        LOG.log(
                System.Logger.Level.WARNING,
                "Moved the data of the failed bootstrap to {0}",
                aside);
        for (Path directory : intent.walDirectories()) {
            moved.put(
                    directory,
                    moveEntries(
                            directory,
                            DataDirectory.entries(directory),
                            SideFile.FAILED_BOOTSTRAP));
        }
        for (Path location : intent.tablespaces()) {
            moved.put(
                    location,
                    moveEntries(location, covered(location, intent), SideFile.FAILED_BOOTSTRAP));
        }
        relink(aside, links, moved);
        return List.of(aside.toString());
    }

    /// Points the links of data that was moved aside to where their targets were moved.
    static void relink(Path aside, Map<String, Path> links, Map<Path, Path> moved)
            throws IOException {
        for (Map.Entry<String, Path> link : links.entrySet()) {
            Path target = moved.get(link.getValue());
            if (target == null) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "{0} was not moved because it may belong to another data directory."
                                + " Empty it if the next attempt needs it",
                        link.getValue());
            } else {
                Files.delete(aside.resolve(link.getKey()));
                Files.createSymbolicLink(aside.resolve(link.getKey()), target);
            }
        }
    }

    /// Moves entries of a directory to `NAME.kept`, `NAME.kept.2` and so on, and returns that
    /// directory.
    static Path moveToKeptDirectory(Path directory, List<Path> entries, Path name)
            throws IOException {
        Path aside = moveEntries(name, entries, SideFile.IN_THE_WAY);
        LOG.log(
                System.Logger.Level.WARNING,
                "Moved files of unknown origin from {0} to {1}",
                directory,
                aside);
        return aside;
    }

    /// @return where the entries are now
    private static Path moveEntries(Path directory, List<Path> entries, SideFile kind)
            throws IOException {
        if (entries.isEmpty()) {
            return directory;
        }
        Path aside =
                Files.createDirectory(
                        unusedName(directory, kind),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rwx------")));
        for (Path entry : entries) {
            moveTree(entry, aside.resolve(entry.getFileName()));
        }
        return aside;
    }

    /// Moves a file or directory durably, also to another file system or into an existing
    /// directory.
    static void moveTree(Path from, Path to) throws IOException {
        Path parent = DurableFiles.createDirectories(to.toAbsolutePath().resolveSibling(""));
        boolean directory = Files.isDirectory(from, LinkOption.NOFOLLOW_LINKS);
        boolean copied = (directory && Files.exists(to)) || !tryRename(from, to);
        if (copied && directory) {
            DurableFiles.createDirectories(to, Files.getPosixFilePermissions(from));
            FileTrees.forEachEntry(from, entry -> moveTree(entry, to.resolve(entry.getFileName())));
        } else if (copied) {
            // `Files.move` would delete the original before the copy is on disk.
            Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
        }
        if (directory || Files.isRegularFile(to, LinkOption.NOFOLLOW_LINKS)) {
            DurableFiles.sync(to);
        }
        DurableFiles.sync(parent);
        if (copied) {
            Files.delete(from);
        }
    }

    /// @return false if the target is on another file system
    private static boolean tryRename(Path from, Path to) throws IOException {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (AtomicMoveNotSupportedException _) {
            return false;
        }
    }

    private static Path unusedName(Path directory, SideFile kind) {
        int number = 1;
        while (Files.exists(numbered(directory, kind, number), LinkOption.NOFOLLOW_LINKS)) {
            number++;
        }
        return numbered(directory, kind, number);
    }

    private static Path numbered(Path directory, SideFile kind, int number) {
        Path first = kind.of(directory);
        return number == 1 ? first : first.resolveSibling(first.getFileName() + "." + number);
    }
}
