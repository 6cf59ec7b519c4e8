package io.tamada.pg.archive;

import io.tamada.ha.model.ControlData;
import io.tamada.ha.model.SystemId;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.settings.Binaries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/// Holds copies of files that are not archived yet. The spool is beside the data directory, so it
/// survives a rewind or a new clone. It has one subdirectory per system identifier, so that files
/// never reach the archive of another cluster.
final class Spool {

    private final Path root;
    final WalQueue queue;

    Spool(DataDirectory data, SystemId systemId) {
        root = root(data);
        queue = new WalQueue(root.resolve(systemId.value()));
    }

    /// Returns the spool for the system identifier of the current data.
    static Spool of(DataDirectory data, ControlFile controlFile)
            throws IOException, InterruptedException {
        ControlData control = controlFile.read(Binaries.SHORT_TIMEOUT);
        if (control == null) {
            throw new IOException("could not read the control file");
        }
        return new Spool(data, control.systemId());
    }

    /// Returns the number of files in the spool.
    int size() throws IOException {
        return queue.waiting().size();
    }

    static Path root(DataDirectory data) {
        return SideFile.SPOOL.of(data.root());
    }

    /// Copies files into the spool and flushes them. Fails if they would use more than half of the
    /// free space.
    void add(List<Path> files) throws IOException {
        DurableFiles.createDirectories(queue.statuses());
        if (files.stream().mapToLong(file -> file.toFile().length()).sum()
                > root.toFile().getUsableSpace() / 2) {
            throw new IOException("not enough free space in " + root);
        }

        for (Path file : files) {
            String name = String.valueOf(file.getFileName());
            Path copy =
                    Files.copy(file, queue.file("incomplete"), StandardCopyOption.REPLACE_EXISTING);
            DurableFiles.sync(copy);
            DurableFiles.move(copy, queue.file(name));
            DurableFiles.write(queue.ready(name), "", DurableFiles.OWNER_ONLY);
        }
    }

    void remove(String name) throws IOException {
        Files.deleteIfExists(queue.file(name));
        Files.deleteIfExists(queue.ready(name));
        DurableFiles.sync(queue.directory());
    }
}
