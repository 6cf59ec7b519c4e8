package io.tamada.pg.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Creates private directories for a few small files, also when the disk of the temporary directory
/// is full.
public final class ScratchDirectory {
    private static final long ROOM_BYTES = 1 << 20;

    private ScratchDirectory() {}

    public static Path create(String prefix) throws IOException {
        Path usual = Path.of(System.getProperty("java.io.tmpdir"));
        boolean full =
                usual.toFile().getUsableSpace() < ROOM_BYTES
                        && Files.isWritable(RuntimeFiles.SHARED_MEMORY);
        return Files.createTempDirectory(full ? RuntimeFiles.SHARED_MEMORY : usual, prefix);
    }
}
