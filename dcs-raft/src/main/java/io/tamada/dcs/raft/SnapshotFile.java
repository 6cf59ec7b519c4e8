package io.tamada.dcs.raft;

import io.tamada.dcs.raft.machine.CommandCodec;
import io.tamada.dcs.raft.machine.KvMachine;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A snapshot file: a checksum followed by the state of the state machine.
final class SnapshotFile {

    static final String NAME = "state";

    private SnapshotFile() {}

    /// Writes and syncs the file.
    static void write(Path directory, byte[] state) throws IOException {
        try (FileOutputStream out = new FileOutputStream(directory.resolve(NAME).toFile())) {
            out.write(ByteBuffer.allocate(Long.BYTES).putLong(crc(state)).array());
            out.write(state);
            out.getFD().sync();
        }
    }

    static KvMachine read(Path directory) throws IOException {
        return CommandCodec.read("the snapshot", state(directory), KvMachine::load);
    }

    /// Returns the newest complete snapshot in the library's snapshot directory; null for none.
    static @Nullable Path newest(Path snapshots) throws IOException {
        if (Files.notExists(snapshots)) {
            return null;
        }
        try (Stream<Path> found = Files.list(snapshots)) {
            return found.filter(path -> index(path) >= 0)
                    .max(Comparator.comparingLong(SnapshotFile::index))
                    .orElse(null);
        }
    }

    /// Returns the last index included in a snapshot directory, or -1 for an incomplete snapshot.
    static long index(Path directory) {
        String name = String.valueOf(directory.getFileName());
        return name.matches("snapshot_[0-9]{1,18}")
                ? Long.parseLong(name.substring("snapshot_".length()))
                : -1;
    }

    private static byte[] state(Path directory) throws IOException {
        byte[] file = Files.readAllBytes(directory.resolve(NAME));
        if (file.length < Long.BYTES) {
            throw new IOException("the snapshot file is truncated");
        }
        byte[] state = Arrays.copyOfRange(file, Long.BYTES, file.length);
        if (ByteBuffer.wrap(file).getLong() != crc(state)) {
            throw new IOException("the snapshot file is damaged (checksum mismatch)");
        }
        return state;
    }

    private static long crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }
}
