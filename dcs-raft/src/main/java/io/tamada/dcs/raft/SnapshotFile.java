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

/// The machine's state in a file: a checksum and the state.
final class SnapshotFile {

    static final String NAME = "state";

    private SnapshotFile() {}

    /// Writes and syncs it.
    static void write(Path folder, byte[] state) throws IOException {
        try (FileOutputStream out = new FileOutputStream(folder.resolve(NAME).toFile())) {
            out.write(ByteBuffer.allocate(Long.BYTES).putLong(crc(state)).array());
            out.write(state);
            out.getFD().sync();
        }
    }

    static KvMachine read(Path folder) throws IOException {
        return CommandCodec.read("the snapshot", state(folder), KvMachine::load);
    }

    /// Reads the newest of the snapshots that the library keeps in a folder.
    ///
    /// @throws IOException when it is damaged
    static void check(Path snapshots) throws IOException {
        if (Files.exists(snapshots)) {
            try (Stream<Path> found = Files.list(snapshots)) {
                Path newest = found.max(Comparator.comparingLong(SnapshotFile::index)).orElse(null);
                if (newest != null && index(newest) >= 0) {
                    state(newest);
                }
            }
        }
    }

    /// The last entry that a snapshot's folder includes; -1 for one that isn't finished.
    private static long index(Path folder) {
        String name = String.valueOf(folder.getFileName());
        return name.matches("snapshot_[0-9]{1,18}")
                ? Long.parseLong(name.substring("snapshot_".length()))
                : -1;
    }

    private static byte[] state(Path folder) throws IOException {
        byte[] file = Files.readAllBytes(folder.resolve(NAME));
        if (file.length < Long.BYTES) {
            throw new IOException("the file is cut short");
        }
        byte[] state = Arrays.copyOfRange(file, Long.BYTES, file.length);
        if (ByteBuffer.wrap(file).getLong() != crc(state)) {
            throw new IOException("the file is damaged");
        }
        return state;
    }

    private static long crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }
}
