package io.tamada.pg.format;

import io.tamada.ha.model.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/// The content of a slot's `state` file, which PostgreSQL's source calls `ReplicationSlotOnDisk`.
public final class SlotState {

    private static final int CHECKSUM = 4;
    private static final int CHECKSUMMED = 8;
    private static final int DATABASE = 80;
    private static final int RESTART_LSN = 96;
    private static final int NAME_BYTES = 64;

    private final byte[] bytes;

    public SlotState(byte[] bytes) {
        this.bytes = bytes.clone();
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    /// Only a logical slot has a database.
    public boolean isLogical() {
        return ByteBuffer.wrap(bytes).getInt(DATABASE) != 0;
    }

    /// Returns `restart_lsn`. It can be older than the value in `pg_replication_slots`.
    public Lsn restartLsn() {
        return Lsn.of(ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getLong(RESTART_LSN));
    }

    /// Returns the state with the flag `synced` cleared. A slot keeps that flag through a
    /// promotion, and a standby refuses to advance or drop such a slot.
    public SlotState notSynced(String plugin) throws IOException {
        // The flag follows the plugin's name, whose offset depends on the platform.
        int name = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf(plugin + "\0");
        int flag = name + NAME_BYTES;
        if (name <= RESTART_LSN || flag >= bytes.length || bytes[flag] != 1) {
            throw new IOException("the state file of a synchronized slot has an unknown layout");
        }
        byte[] changed = bytes();
        changed[flag] = 0;
        CRC32C checksum = new CRC32C();
        checksum.update(changed, CHECKSUMMED, changed.length - CHECKSUMMED);
        ByteBuffer.wrap(changed)
                .order(ByteOrder.nativeOrder())
                .putInt(CHECKSUM, (int) checksum.getValue());
        return new SlotState(changed);
    }
}
