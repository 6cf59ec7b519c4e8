package io.tamada.pg.data;

import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.instance.PostgresInstance;
import io.tamada.pg.os.FileId;
import io.tamada.pg.os.OsProcess;
import io.tamada.pg.os.ServerIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Makes room for a requested copy. Files that the member's data does not link to may be anyone's,
/// so they are moved aside and not deleted.
public final class Leftovers {

    private Leftovers() {}

    /// @param directories the WAL and tablespace directories that must be empty
    /// @return the directories to which files were moved
    public static List<Path> moveAside(
            PostgresInstance instance, List<Path> directories, Intent intent) throws IOException {
        String obstacle = obstacle(instance, directories, intent);
        if (obstacle != null) {
            throw new IOException(obstacle);
        }
        List<Path> kept = new ArrayList<>();
        for (Path directory : directories) {
            List<Path> entries = inTheWay(directory, intent);
            if (!entries.isEmpty()) {
                kept.add(DataRemoval.keep(directory, entries, asideName(instance, directory)));
            }
        }
        List<Path> foreign = instance.data.hasData() ? List.of() : instance.data.foreignEntries();
        // Without any trace of PostgreSQL, data_dir is probably wrong.
        if (!foreign.isEmpty() && instance.data.hasRemains() && !instance.intents.kind().fills()) {
            kept.add(DataRemoval.keep(instance.data.root(), foreign, instance.data.root()));
        }
        return kept;
    }

    /// Returns why a directory cannot be emptied; null if all can. Changes nothing.
    public static @Nullable String obstacle(
            PostgresInstance instance, List<Path> directories, Intent intent) throws IOException {
        for (Path directory : directories) {
            if (inTheWay(directory, intent).isEmpty()) {
                continue;
            }
            Path real = directory.toRealPath();
            Path root = instance.data.root();
            if ((Files.exists(root) ? root.toRealPath() : root).startsWith(real)) {
                return directory
                        + " contains the data directory, and must be empty: choose another location";
            }
            if (!Files.isWritable(directory)
                    || !hasWritableParent(asideName(instance, directory))) {
                return directory
                        + " must be empty, and its files cannot be moved aside: make it and its parent writable, or empty it";
            }
            OsProcess user = user(instance, directory);
            if (user != null) {
                return directory + " is in use by the server with PID " + user.pid();
            }
        }
        return null;
    }

    /// The parent of a volume's mount point is usually not writable. Its files then go next to the
    /// data directory.
    private static Path asideName(PostgresInstance instance, Path directory) {
        Path root = instance.data.root();
        return hasWritableParent(directory)
                ? directory
                : root.resolveSibling(root.getFileName() + "." + directory.getFileName());
    }

    private static boolean hasWritableParent(Path path) {
        Path parent = path.getParent();
        return parent != null && Files.isWritable(parent);
    }

    private static List<Path> inTheWay(Path directory, Intent intent) throws IOException {
        return intent.walDirectories().contains(directory)
                ? List.of()
                : DataDirectory.entries(directory).stream()
                        .filter(entry -> !intent.coversInTablespace(entry))
                        .toList();
    }

    /// Finds another server that uses the directory. The source of the copy may run on the same
    /// host, with the same tablespace locations.
    private static @Nullable OsProcess user(PostgresInstance instance, Path directory)
            throws IOException {
        FileId id = FileId.of(directory);
        FileId own = FileId.of(instance.data.root());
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

    /// Another user's server cannot be examined, but its files cannot be moved either.
    private static boolean uses(OsProcess server, FileId directory) throws IOException {
        if (FileId.of(server.directory()) == null) {
            return false;
        }
        DataDirectory data = new DataDirectory(server.directory());
        List<Path> places = new ArrayList<>(List.of(data.root(), data.walDirectory()));
        places.addAll(DataDirectory.entries(data.file("pg_tblspc")));
        return places.stream().anyMatch(place -> directory.equals(FileId.of(place)));
    }
}
