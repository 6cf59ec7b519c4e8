package io.tamada.pg.format;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The header of a small WAL record, read without `pg_waldump`. Its layout has not changed since
/// PostgreSQL 9.5.
record RecordHeader(Lsn previous, boolean isShutdownCheckpoint, boolean isSwitch) {

    static final int PREVIOUS = 8;
    private static final int INFO = 16;
    private static final int MANAGER = 17;
    static final int CHECKSUM = 20;
    static final int BYTES = 24;
    private static final int RECORD_BYTES_MAX = 256;

    private static final int XLOG = 0;
    private static final int CHECKPOINT_SHUTDOWN = 0x00;
    private static final int SWITCH = 0x40;

    /// Returns null unless a record with a valid checksum starts at the position. A record that
    /// continues on the next page also gives null.
    static @Nullable RecordHeader read(Path wal, Timeline timeline, Lsn at, long segmentSize) {
        ByteBuffer bytes = ByteBuffer.allocate(RECORD_BYTES_MAX).order(ByteOrder.nativeOrder());
        try (FileChannel file =
                FileChannel.open(wal.resolve(WalSegment.name(timeline, at, segmentSize)))) {
            int read = file.read(bytes, at.value() % segmentSize);
            int length = bytes.getInt(0);
            if (length < BYTES || length > read) {
                return null;
            }
            CRC32C sum = new CRC32C();
            sum.update(bytes.slice(BYTES, length - BYTES));
            sum.update(bytes.slice(0, CHECKSUM));
            if ((int) sum.getValue() != bytes.getInt(CHECKSUM)) {
                return null;
            }
            return of(bytes);
        } catch (IOException _) {
            return null;
        }
    }

    static RecordHeader of(ByteBuffer bytes) {
        boolean xlog = bytes.get(MANAGER) == XLOG;
        int kind = bytes.get(INFO) & 0xF0;
        return new RecordHeader(
                Lsn.of(bytes.getLong(PREVIOUS)),
                xlog && kind == CHECKPOINT_SHUTDOWN,
                xlog && kind == SWITCH);
    }
}
