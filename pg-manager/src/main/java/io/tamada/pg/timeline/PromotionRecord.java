package io.tamada.pg.timeline;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.pg.format.WalSegment;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// Reads the end-of-recovery record, with which every promotion begins its timeline. Its timestamp
/// tells promotions apart, whoever ordered them, and every server that has the WAL has the record.
///
/// The layout is the same in PostgreSQL 9.6 to 18 (`XLogRecord` and `xl_end_of_recovery`).
final class PromotionRecord {

    private static final int PAGE = 8192;
    private static final int PAGE_HEADER = 24;
    private static final int SEGMENT_HEADER = 40;

    /// Room for the record and for the few small ones that may precede it.
    private static final int SEARCHED_BYTES = 512;

    private static final int HEADER = 24;
    private static final int INFO = 16;
    private static final int RESOURCE_MANAGER = 17;
    private static final int CHECKSUM = 20;
    private static final int TIME = HEADER + 2;
    private static final int TIMELINE = TIME + Long.BYTES;
    private static final int END_OF_RECOVERY = 0x90;

    private PromotionRecord() {}

    /// Returns the time of the promotion; 0 if the record is not in the WAL directory.
    static long time(Path directory, long segmentSize, Timeline timeline, Lsn start) {
        ByteBuffer wal;
        try {
            wal = read(directory, segmentSize, timeline, start);
        } catch (IOException e) {
            return 0;
        }
        int at = 0;
        while (wal.limit() - at >= HEADER) {
            int length = wal.getInt(at);
            if (length < HEADER || length > wal.limit() - at) {
                return 0;
            }
            ByteBuffer entry = wal.slice(at, length).order(ByteOrder.nativeOrder());
            if (isEndOfRecovery(entry, timeline)) {
                return Math.max(0, entry.getLong(TIME));
            }
            at += (length + 7) & -8;
        }
        return 0;
    }

    private static boolean isEndOfRecovery(ByteBuffer entry, Timeline timeline) {
        if (entry.limit() < TIMELINE + Integer.BYTES
                || entry.get(RESOURCE_MANAGER) != 0
                || (entry.get(INFO) & 0xF0) != END_OF_RECOVERY
                || entry.getInt(TIMELINE) != timeline.value()) {
            return false;
        }
        // Verify the checksum, because a standby may have received only a part of the record.
        CRC32C checksum = new CRC32C();
        checksum.update(entry.slice(HEADER, entry.limit() - HEADER));
        checksum.update(entry.slice(0, CHECKSUM));
        return (int) checksum.getValue() == entry.getInt(CHECKSUM);
    }

    /// Returns the WAL from `start` without its page headers, as far as it exists.
    private static ByteBuffer read(Path directory, long size, Timeline timeline, Lsn start)
            throws IOException {
        ByteBuffer wal = ByteBuffer.allocate(SEARCHED_BYTES).order(ByteOrder.nativeOrder());
        long position = start.value();
        while (wal.hasRemaining()) {
            if (position % PAGE == 0) {
                position += position % size == 0 ? SEGMENT_HEADER : PAGE_HEADER;
            }
            Path segment = directory.resolve(WalSegment.name(timeline, Lsn.of(position), size));
            if (!Files.exists(segment)) {
                break;
            }
            byte[] part = new byte[(int) Math.min(wal.remaining(), PAGE - position % PAGE)];
            try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "r")) {
                file.seek(position % size);
                file.readFully(part);
            }
            wal.put(part);
            position += part.length;
        }
        return wal.flip();
    }
}
