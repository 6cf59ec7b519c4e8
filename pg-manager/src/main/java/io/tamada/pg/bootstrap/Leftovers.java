package io.tamada.pg.bootstrap;

import io.tamada.pg.process.FileId;
import io.tamada.pg.process.OsProcess;
import io.tamada.pg.process.ServerIdentity;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.storage.DataDirectory;
import io.tamada.pg.storage.DataRemoval;
import io.tamada.pg.storage.Intent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Makes room for a requested copy on a member that has lost its data. Without that data nothing
/// shows whose the remaining files are, so they are moved aside and not deleted.
final class Leftovers {

    private Leftovers() {}

    /// @param directories the WAL and tablespace directories that must be empty
    /// @return the directories to which files were moved
    static List<Path> moveAside(PostgresInstance instance, List<Path> directories, Intent intent)
            throws IOException {
        List<Path> kept = new ArrayList<>();
        for (Path directory : directories) {
            List<Path> entries =
                    DataDirectory.entries(directory).stream()
                            .filter(entry -> !intent.coversInTablespace(entry))
                            .toList();
            if (!entries.isEmpty() && !intent.walDirectories().contains(directory)) {
                requireUnused(directory);
                kept.add(DataRemoval.keep(directory, entries));
            }
        }
        List<Path> foreign = instance.data.foreignEntries();
        // Without any trace of PostgreSQL, data_dir is probably wrong.
        if (!foreign.isEmpty() && instance.data.hasRemains() && !instance.intents.kind().fills()) {
            kept.add(DataRemoval.keep(instance.data.root(), foreign));
        }
        return kept;
    }

    /// The source of the copy may run on the same host, with the same tablespace locations.
    private static void requireUnused(Path directory) throws IOException {
        FileId id = FileId.of(directory);
        for (OsProcess process : OsProcess.named(ServerIdentity.PROGRAMS)) {
            if (id != null && !ServerIdentity.isChild(process) && uses(process, id)) {
                throw new IOException(
                        directory + " is in use by the server with PID " + process.pid());
            }
        }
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
