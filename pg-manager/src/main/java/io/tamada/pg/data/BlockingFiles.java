package io.tamada.pg.data;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.FileId;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.ServerIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Moves aside the files that are in the way of a clone. Files that the member's data does not link
/// to may belong to someone else, so they are not deleted.
record BlockingFiles(DataDirectory data, Intent intent) {

    /// @param covered whether a recorded intent covers the content of the data directory
    /// @return the directories to which files were moved
    List<String> moveAside(List<Path> directories, boolean covered) throws IOException {
        List<Path> kept = new ArrayList<>();
        for (Path directory : directories) {
            List<Path> entries = blockingEntries(directory);
            if (!entries.isEmpty()) {
                kept.add(DataRemoval.moveToKeptDirectory(directory, entries, asideName(directory)));
            }
        }
        List<Path> foreign = data.hasData() ? List.of() : data.foreignEntries();
        // Without any trace of PostgreSQL, data_dir is probably wrong.
        if (!foreign.isEmpty() && data.hasClusterFiles() && !covered) {
            kept.add(DataRemoval.moveToKeptDirectory(data.root(), foreign, data.root()));
        }
        return kept.stream().map(Path::toString).toList();
    }

    /// Moves the content of the data directory aside, and what the intent covers outside it.
    ///
    /// @param record the file of the intent
    /// @return the directory that has the data now
    List<String> moveClusterAside(Path record) throws IOException {
        Path real = Mounts.target(data.root());
        // Data is not moved to another volume: it might fill that volume, or be lost with the
        // container.
        if (!hasWritableParent(real) || !Mounts.shareVolume(real, real.resolveSibling("."))) {
            throw new IOException(
                    data.root()
                            + " has a control file after an interrupted clone or bootstrap, and its files cannot be moved aside:"
                            + " run tamadactl reinit to delete them, or delete "
                            + record
                            + " to use them");
        }
        Map<String, Path> links = data.links();
        Map<Path, Path> moved = new HashMap<>();
        for (Path directory : intent.walDirectories()) {
            moved.put(directory, keep(directory, DataDirectory.entries(directory)));
        }
        for (Path location : intent.tablespaces()) {
            moved.put(location, keep(location, DataRemoval.covered(location, intent)));
        }
        // The control file goes last, so that nothing is deleted if this is interrupted.
        List<Path> entries =
                DataDirectory.entries(data.root()).stream()
                        .sorted(Comparator.comparing(entry -> entry.endsWith("global")))
                        .toList();
        Path aside = DataRemoval.moveToKeptDirectory(data.root(), entries, real);
        DataRemoval.relink(aside, links, moved);
        return List.of(aside.toString());
    }

    /// @return where the entries are now
    private Path keep(Path directory, List<Path> entries) throws IOException {
        return entries.isEmpty()
                ? directory
                : DataRemoval.moveToKeptDirectory(directory, entries, asideName(directory));
    }

    /// Returns why a directory cannot be emptied; empty if all can. Changes nothing.
    Optional<Finding> obstacle(List<Path> directories) throws IOException {
        for (Path directory : directories) {
            if (blockingEntries(directory).isEmpty()) {
                continue;
            }
            Path real = directory.toRealPath();
            Path root = data.root();
            if ((Files.exists(root) ? root.toRealPath() : root).startsWith(real)) {
                return Optional.of(
                        AlarmCode.CLONE_FAILED.finding(
                                directory + " contains the data directory, and must be empty",
                                "choose another location"));
            }
            if (!Files.isWritable(directory) || !hasWritableParent(asideName(directory))) {
                return Optional.of(
                        AlarmCode.CLONE_FAILED.finding(
                                directory + " must be empty, and its files cannot be moved aside",
                                "make it and its parent writable, or empty it"));
            }
            OsProcess user = serverUsing(directory);
            if (user != null) {
                return Optional.of(
                        AlarmCode.CLONE_FAILED.finding(
                                directory + " is in use by the server with PID " + user.pid(), ""));
            }
        }
        return Optional.empty();
    }

    /// Returns the path after which the moved files are named. The parent of a mount point is
    /// usually not writable, so the files of such a directory go next to the data directory.
    private Path asideName(Path directory) {
        Path root = data.root();
        return hasWritableParent(directory)
                ? directory
                : root.resolveSibling(root.getFileName() + "." + directory.getFileName());
    }

    private static boolean hasWritableParent(Path path) {
        Path parent = path.getParent();
        return parent != null && Files.isWritable(parent);
    }

    private List<Path> blockingEntries(Path directory) throws IOException {
        return intent.walDirectories().contains(directory)
                ? List.of()
                : DataDirectory.entries(directory).stream()
                        .filter(entry -> !intent.coversInTablespace(entry))
                        .toList();
    }

    /// Finds another server that uses the directory. The source of the copy may run on the same
    /// host, with the same tablespace locations.
    private @Nullable OsProcess serverUsing(Path directory) throws IOException {
        FileId id = FileId.of(directory);
        FileId own = FileId.of(data.root());
        for (OsProcess process : OsProcess.named(ServerIdentity.PROGRAMS)) {
            if (id != null
                    && !ServerIdentity.isChild(process)
                    && !Objects.equals(own, FileId.of(process.directory()))
                    && uses(process, id)) {
                return process;
            }
        }
        return null;
    }

    /// Whether a server uses the directory for its data, WAL or a tablespace. Another user's server
    /// cannot be examined, but its files cannot be moved either.
    private static boolean uses(OsProcess server, FileId directory) throws IOException {
        if (FileId.of(server.directory()) == null) {
            return false;
        }
        DataDirectory theirs = new DataDirectory(server.directory());
        List<Path> places = new ArrayList<>(List.of(theirs.root(), theirs.walDirectory()));
        places.addAll(DataDirectory.entries(theirs.file("pg_tblspc")));
        return places.stream().anyMatch(place -> directory.equals(FileId.of(place)));
    }
}
