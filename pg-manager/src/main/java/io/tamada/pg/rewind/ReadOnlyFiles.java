package io.tamada.pg.rewind;

import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.DataWriters;
import io.tamada.pg.os.FileTrees;
import io.tamada.pg.source.SourceDataDirectory;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Makes read-only files in the data directory, such as a TLS key, writable until it is closed.
/// `pg_rewind` overwrites every file that the source also has, and leaves the data inconsistent if
/// it cannot.
final class ReadOnlyFiles implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(ReadOnlyFiles.class.getName());

    private final Map<Path, Set<PosixFilePermission>> original = new HashMap<>();

    private final DataDirectory data;
    private final RewindSource source;
    private final ServerAddress address;
    private final DataWriters writers;

    ReadOnlyFiles(
            DataDirectory data, RewindSource source, ServerAddress address, DataWriters writers) {
        this.data = data;
        this.source = source;
        this.address = address;
        this.writers = writers;
    }

    /// @throws IOException if a file that `pg_rewind` would overwrite stays read-only
    void makeWritable() throws IOException {
        for (Path entry : DataDirectory.entries(data.root())) {
            if (!DataDirectory.isFilledByServer(entry.getFileName().toString())) {
                makeWritable(entry);
            }
        }
    }

    private void makeWritable(Path path) throws IOException {
        if (Files.isSymbolicLink(path)) {
            return;
        }
        if (!Files.isWritable(path)
                && !allowWriting(path)
                && Files.isRegularFile(path)
                && sourceHas(path)) {
            throw new IOException(
                    path
                            + " is not writable, and pg_rewind would overwrite it: move it out of"
                            + " the data directory, or make the agent's user its owner");
        }
        if (Files.isDirectory(path)) {
            FileTrees.forEachEntry(path, this::makeWritable);
        }
    }

    private boolean allowWriting(Path path) {
        try {
            Set<PosixFilePermission> before = Files.getPosixFilePermissions(path);
            Set<PosixFilePermission> wider = new HashSet<>(before);
            wider.add(PosixFilePermission.OWNER_WRITE);
            Files.setPosixFilePermissions(path, wider);
            original.put(path, before);
            return Files.isWritable(path);
        } catch (IOException e) {
            return false;
        }
    }

    private boolean sourceHas(Path file) throws IOException {
        String name = data.root().relativize(file).toString();
        try (RemoteSession connection = source.asRewind(address)) {
            return new SourceDataDirectory(connection).has(name);
        } catch (SQLException e) {
            throw new IOException(
                    "could not check whether the source has " + name + ": " + Sql.problem(e), e);
        }
    }

    @Override
    public void close() {
        if (!writers.alive().isEmpty()) {
            // pg_rewind outlives a cancelled task, and may still need to write these files.
            return;
        }
        original.forEach((path, permissions) -> {
            try {
                Files.setPosixFilePermissions(path, permissions);
            } catch (NoSuchFileException _) {
                // pg_rewind has removed the file, because the source does not have it.
            } catch (IOException e) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Could not make {0} read-only again: {1}",
                        path,
                        e.toString());
            }
        });
    }
}
