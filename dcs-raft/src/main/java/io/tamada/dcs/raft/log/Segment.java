package io.tamada.dcs.raft.log;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/// One file of the log: a header, followed by records with consecutive indexes.
///
/// Header: magic, format, whether it continues the previous segment or restarts the log, first
/// index, CRC. Record: length, CRC, index, flag, body. The flag marks the first record of a batch
/// that was written and synced together. A damaged record followed by a later batch therefore
/// cannot be a torn write.
///
/// Uses [RandomAccessFile], because an interrupt would close a channel for all threads.
final class Segment implements Closeable {

    private static final int MAGIC = 0x54524c31;
    private static final byte FORMAT = 1;
    static final int HEADER = 4 + 1 + 1 + 8 + 4;
    static final int RECORD_HEAD = 4 + 4 + 8 + 1;
    private static final int BODY_MAX = 64 << 20;

    private final Path path;
    private final RandomAccessFile file;
    private final long firstIndex;
    private final boolean continues;
    private int[] offsets = new int[64];
    private int count;
    private int end = HEADER;
    private int synced = HEADER;

    private Segment(Path path, RandomAccessFile file, long firstIndex, boolean continues) {
        this.path = path;
        this.file = file;
        this.firstIndex = firstIndex;
        this.continues = continues;
    }

    /// Creates an empty segment and syncs its header.
    static Segment create(Path path, long firstIndex, boolean continues) throws IOException {
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
        ByteBuffer header =
                ByteBuffer.allocate(HEADER)
                        .putInt(MAGIC)
                        .put(FORMAT)
                        .put((byte) (continues ? 1 : 0))
                        .putLong(firstIndex);
        header.putInt(crc(header.array(), 0, HEADER - 4));
        file.setLength(0);
        file.write(header.array());
        file.getFD().sync();
        return new Segment(path, file, firstIndex, continues);
    }

    /// Opens a segment. If it is the last one, truncates a torn write at its end.
    ///
    /// @throws CorruptLogException if records are damaged that were synced before later ones
    static Segment open(Path path, boolean last) throws IOException {
        byte[] bytes = Files.readAllBytes(path);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER
                || in.getInt() != MAGIC
                || in.get() != FORMAT
                || crc(bytes, 0, HEADER - 4) != in.getInt(HEADER - 4)) {
            throw new CorruptLogException(path + " is not a log segment, or its header is damaged");
        }
        boolean continues = in.get() == 1;
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
        Segment segment = new Segment(path, file, in.getLong(), continues);
        try {
            segment.scan(bytes, last);
            segment.synced = segment.end;
        } catch (IOException e) {
            file.close();
            throw e;
        }
        return segment;
    }

    /// True when the header never reached the disk, so nothing in it was ever acknowledged.
    static boolean wasNeverWritten(Path path) throws IOException {
        return Files.size(path) < HEADER;
    }

    private void scan(byte[] bytes, boolean last) throws IOException {
        int length = recordAt(bytes, end, firstIndex + count);
        while (length > 0) {
            remember(end);
            end += length;
            length = recordAt(bytes, end, firstIndex + count);
        }
        if (end == bytes.length) {
            return;
        }
        if (!last || laterBatchFollows(bytes)) {
            throw new CorruptLogException(
                    "the log is damaged at byte "
                            + end
                            + " of "
                            + path
                            + ", within entries that were already synced to disk");
        }
        file.setLength(end);
        file.getFD().sync();
    }

    /// Returns the length of the valid record at an offset, or 0 if there is none.
    private static int recordAt(byte[] bytes, int offset, long index) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (in.limit() - offset < RECORD_HEAD) {
            return 0;
        }
        int body = in.getInt(offset);
        if (body < 0
                || body > BODY_MAX
                || body > in.limit() - offset - RECORD_HEAD
                || in.getLong(offset + 8) != index) {
            return 0;
        }
        int crc = crc(bytes, offset + 8, RECORD_HEAD - 8 + body);
        return crc == in.getInt(offset + 4) ? RECORD_HEAD + body : 0;
    }

    private boolean laterBatchFollows(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        long index = firstIndex + count;
        for (int offset = end + 1; offset <= in.limit() - RECORD_HEAD; offset++) {
            long found = in.getLong(offset + 8);
            if (found > index
                    && found - index < in.limit()
                    && in.get(offset + RECORD_HEAD - 1) == 1
                    && recordAt(bytes, offset, found) > 0) {
                return true;
            }
        }
        return false;
    }

    private static int crc(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    private void remember(int offset) {
        if (count == offsets.length) {
            offsets = Arrays.copyOf(offsets, count * 2);
        }
        offsets[count++] = offset;
    }

    /// Appends a batch; it is on disk after [#sync].
    void append(List<byte[]> bodies) throws IOException {
        int size = bodies.stream().mapToInt(body -> RECORD_HEAD + body.length).sum();
        ByteBuffer out = ByteBuffer.allocate(size);
        int at = end;
        int before = count;
        byte flag = 1;
        for (byte[] body : bodies) {
            int start = out.position();
            out.putInt(body.length).putInt(0).putLong(firstIndex + count).put(flag).put(body);
            out.putInt(start + 4, crc(out.array(), start + 8, RECORD_HEAD - 8 + body.length));
            remember(at + start);
            flag = 0;
        }
        try {
            file.seek(end);
            file.write(out.array());
            end += size;
        } catch (IOException e) {
            count = before;
            throw e;
        }
    }

    /// Syncs the file. On failure, truncates the unsynced data, because the page cache could still
    /// return it after the file is reopened.
    void sync() throws IOException {
        try {
            file.getFD().sync();
            synced = end;
        } catch (IOException e) {
            try {
                file.setLength(synced);
            } catch (IOException again) {
                e.addSuppressed(again);
            }
            throw e;
        }
    }

    /// Returns the body of an entry in this segment.
    byte[] read(long index) throws IOException {
        // The length in the file may have been damaged since it was scanned.
        int position = (int) (index - firstIndex);
        int next = position + 1 < count ? offsets[position + 1] : end;
        byte[] record = new byte[next - offsets[position]];
        file.seek(offsets[position]);
        try {
            file.readFully(record);
        } catch (EOFException _) {
            throw new CorruptLogException("entry " + index + " in " + path + " is truncated");
        }
        if (recordAt(record, 0, index) != record.length) {
            throw new CorruptLogException("entry " + index + " in " + path + " is damaged");
        }
        return Arrays.copyOfRange(record, RECORD_HEAD, record.length);
    }

    /// Durably removes the entries after `lastKept`.
    void truncateAfter(long lastKept) throws IOException {
        int keep = (int) Math.max(0, lastKept - firstIndex + 1);
        if (keep < count) {
            end = offsets[keep];
            synced = end;
            count = keep;
            file.setLength(end);
            file.getFD().sync();
        }
    }

    Path path() {
        return path;
    }

    long firstIndex() {
        return firstIndex;
    }

    /// Returns the last index; for an empty segment, the index before its first.
    long lastIndex() {
        return firstIndex + count - 1;
    }

    boolean continues() {
        return continues;
    }

    int size() {
        return end;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
