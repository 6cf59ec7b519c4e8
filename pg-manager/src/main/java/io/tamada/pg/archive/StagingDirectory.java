package io.tamada.pg.archive;

import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.FileTrees;
import io.tamada.pg.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A temporary directory in which `archive_command` sees one file with its `.ready` status, and no
/// other.
///
/// pgBackRest's `archive-async` and WAL-G archive every ready file beside the one they are given.
/// pgBackRest also requires the status file, and a path inside the data directory.
final class StagingDirectory implements AutoCloseable {

    private final ScratchDirectory scratch;
    private final Path original;

    StagingDirectory(DataDirectory data, Path original) {
        this.original = original;
        scratch = new ScratchDirectory(SideFile.OUTBOX.of(data.walDirectory(), name()));
    }

    /// Removes the directories that a killed agent has left. A hard link in one may refer to a
    /// recycled segment, which `pg_rewind` would overwrite with the source's file of the link's
    /// name.
    static void removeAll(DataDirectory data) throws IOException {
        FileTrees.forEachEntry(
                data.walDirectory(),
                entry -> {
                    if (SideFile.OUTBOX.hasName(String.valueOf(entry.getFileName()))) {
                        FileTrees.delete(entry);
                    }
                });
    }

    private String name() {
        return String.valueOf(original.getFileName());
    }

    /// Puts the file into the directory, and returns the path to pass to the command. A hard link
    /// is used if possible, because unarchived WAL may have filled the disk.
    Path stage() throws IOException {
        WalQueue queue = new WalQueue(scratch.path());
        Path file = queue.file(name());
        // The WAL directory is not created again if somebody has removed the data.
        for (Path directory : List.of(queue.directory(), queue.statuses())) {
            if (!Files.isDirectory(directory)) {
                Files.createDirectory(directory);
            }
        }
        Files.deleteIfExists(file);
        try {
            Files.createLink(file, original);
        } catch (IOException _) {
            Files.copy(original, file);
        }
        Files.write(queue.ready(name()), new byte[0]);
        return file;
    }

    @Override
    public void close() {
        scratch.close();
    }
}
