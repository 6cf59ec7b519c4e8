package io.tamada.pg.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A private directory that is deleted with its content when it is closed.
public record ScratchDirectory(Path path) implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ScratchDirectory.class.getName());
    private static final long ROOM_BYTES = 1 << 20;

    /// Creates a directory for a few small files. Uses shared memory if the disk of the temporary
    /// directory is full.
    public static ScratchDirectory create(String prefix) throws IOException {
        Path usual = Path.of(System.getProperty("java.io.tmpdir"));
        boolean full =
                usual.toFile().getUsableSpace() < ROOM_BYTES
                        && Files.isWritable(RuntimeFiles.SHARED_MEMORY);
        return in(full ? RuntimeFiles.SHARED_MEMORY : usual, prefix);
    }

    public static ScratchDirectory in(Path parent, String prefix) throws IOException {
        return new ScratchDirectory(Files.createTempDirectory(parent, prefix));
    }

    /// A failure is only logged, because the work in the directory is done.
    @Override
    public void close() {
        try {
            FileTrees.delete(path);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "Could not delete {0}: {1}", path, e.toString());
        }
    }
}
