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

/// Shows `archive_command` one file, with its `.ready` status and without any other.
///
/// pgBackRest's `archive-async` and WAL-G archive every file that is ready beside the one they are
/// given. pgBackRest then also requires that status, and a place inside the data directory.
final class Outbox implements AutoCloseable {

    private final ScratchDirectory scratch;
    private final Path original;

    Outbox(DataDirectory data, Path original) {
        this.original = original;
        scratch = new ScratchDirectory(SideFile.OUTBOX.of(data.walDirectory(), name()));
    }

    /// Removes those that a killed agent has left. Such a link may lead to a recycled segment,
    /// which `pg_rewind` would overwrite with the source's file of the link's name.
    static void removeAll(DataDirectory data) throws IOException {
        FileTrees.each(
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

    /// Returns the path for the command. A link needs no room on a disk that unarchived WAL fills.
    Path fill() throws IOException {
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
