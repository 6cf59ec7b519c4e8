package io.tamada.pg.format;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Finds the end of the last complete record in the WAL files, with the checks of PostgreSQL's
/// `xlogreader.c`. The layout has not changed since PostgreSQL 9.5.
public final class WalEnd {
    private static final int PAGE_INFO = 2;
    private static final int PAGE_ADDRESS = 8;
    private static final int PAGE_REMAINING = 16;
    private static final int SHORT_PAGE_HEADER = 24;
    private static final int LONG_PAGE_HEADER = 40;
    private static final int CONTINUES_RECORD = 0x1;
    private static final int ABORTS_RECORD = 0x8;

    private final Path directory;
    private final Timeline timeline;
    private final long segmentSize;
    private final ByteBuffer page;
    private long loaded = -1;

    /// The next byte to read.
    private long at;

    /// @param end the end of the last complete record, with its padding
    /// @param padding where that padding begins; null unless the record is a WAL switch
    private record Scan(Lsn end, @Nullable Lsn padding) {}

    public WalEnd(Path directory, Timeline timeline, long segmentSize, int pageSize) {
        this.directory = directory;
        this.timeline = timeline;
        this.segmentSize = segmentSize;
        page = ByteBuffer.allocate(pageSize).order(ByteOrder.nativeOrder());
    }

    /// Returns the end of the last complete record.
    ///
    /// @param known a position that the WAL is known to reach
    /// @return null if no record is found in the segment of that position, the one before or a
    ///   later one
    public @Nullable Lsn after(Lsn known) throws IOException {
        long first = known.value() / segmentSize;
        long last = first;
        while (load((last + 1) * segmentSize)) {
            last++;
        }
        for (long segment = last; segment >= Math.max(0, first - 1); segment--) {
            Scan scan = scan(segment * segmentSize, Long.MAX_VALUE);
            if (scan != null) {
                return scan.end();
            }
        }
        return null;
    }

    /// Like [#after], but includes the full pages of an incomplete last record. A primary may have
    /// flushed and sent those.
    public @Nullable Lsn writtenAfter(Lsn known) throws IOException {
        Lsn end = after(known);
        return end == null ? null : Lsn.max(end, Lsn.of(at - at % page.capacity()));
    }

    /// Returns where the records of a segment end if a switch pads its rest; otherwise null.
    public @Nullable Lsn paddingOf(Lsn segment) throws IOException {
        Scan scan = scan(segment.value(), segment.value() + segmentSize);
        return scan == null ? null : scan.padding();
    }

    /// Whether the records of a segment go on without a break to its end.
    public boolean isContinuousThrough(Lsn segment) throws IOException {
        long limit = segment.value() + segmentSize;
        Scan scan = scan(segment.value(), limit);
        // The last record may be incomplete, or the only one.
        return scan == null
                ? at >= limit
                : scan.end().value() >= limit || at >= limit + page.capacity();
    }

    /// @param limit no record is read that begins there or later
    private @Nullable Scan scan(long segment, long limit) throws IOException {
        at = segment;
        if (!load(at)
                || (hasFlag(CONTINUES_RECORD)
                        && !read(page.getInt(PAGE_REMAINING), true, _ -> {})
                        && !isAborted(segment))) {
            return null;
        }
        Scan scan = null;
        long previous = -1;
        while (at < limit) {
            at = aligned(at);
            long start = at % page.capacity() == 0 ? at + headerBytes(at) : at;
            ByteBuffer header =
                    ByteBuffer.allocate(RecordHeader.BYTES).order(ByteOrder.nativeOrder());
            CRC32C sum = new CRC32C();
            boolean valid =
                    read(RecordHeader.BYTES, false, header::put)
                            && isPlausibleLink(
                                    header.getLong(RecordHeader.PREVIOUS), previous, start)
                            && header.getInt(0) >= RecordHeader.BYTES
                            && read(header.getInt(0) - RecordHeader.BYTES, true, sum::update);
            if (!valid && isAborted(start)) {
                continue;
            }
            sum.update(header.slice(0, RecordHeader.CHECKSUM));
            if (!valid || (int) sum.getValue() != header.getInt(RecordHeader.CHECKSUM)) {
                return scan;
            }
            previous = start;
            at = aligned(at);
            Lsn padding = null;
            if (RecordHeader.of(header).isSwitch()) {
                padding = Lsn.of(at);
                at = Math.ceilDiv(at, segmentSize) * segmentSize;
            }
            scan = new Scan(Lsn.of(at), padding);
        }
        return scan;
    }

    /// Whether the record at `start` was aborted: a primary crashed in the middle of it, and later
    /// wrote other records in place of its rest.
    private boolean isAborted(long start) throws IOException {
        return at > start && at % page.capacity() == 0 && load(at) && hasFlag(ABORTS_RECORD);
    }

    /// Whether a record's link to its predecessor (`xl_prev`) is plausible.
    ///
    /// The rest of the last page in a recycled file holds valid records from at least one segment
    /// earlier, which must be rejected. A predecessor that is larger than a segment begins that
    /// early too, but it ends here; its start may be on another timeline. The link also skips an
    /// aborted record, of any size. The first record that `initdb` writes has no link.
    private boolean isPlausibleLink(long link, long previous, long start) throws IOException {
        if (link == 0 && start == segmentSize + LONG_PAGE_HEADER) {
            return true;
        }
        if (previous >= 0) {
            return link == previous;
        }
        long earliest = start - segmentSize;
        long nextPage = start - start % page.capacity() + page.capacity();
        return link < start
                && (link > earliest
                        || hasFlag(ABORTS_RECORD)
                        || load(nextPage)
                        || link + lengthAt(link) > earliest);
    }

    /// Returns the length of a record, on the latest timeline that has its page; 0 if none has.
    private long lengthAt(long record) throws IOException {
        int offset = (int) (record % page.capacity());
        if (record <= 0 || record != aligned(record)) {
            return 0;
        }
        for (int number = timeline.value(); number > 0; number--) {
            WalEnd wal = new WalEnd(directory, Timeline.of(number), segmentSize, page.capacity());
            if (wal.load(record - offset)) {
                return wal.page.getInt(offset);
            }
        }
        return 0;
    }

    /// Reads the next bytes of a record, without the page headers.
    ///
    /// @param begun whether earlier bytes of that record exist
    private boolean read(int length, boolean begun, Consumer<ByteBuffer> sink) throws IOException {
        for (int left = length; left > 0; ) {
            int offset = (int) (at % page.capacity());
            if (!load(at - offset)) {
                return false;
            }
            if (offset == 0) {
                if (hasFlag(CONTINUES_RECORD) != (begun || left < length)) {
                    return false;
                }
                offset = headerBytes(at);
                at += offset;
            }
            int part = Math.min(left, page.capacity() - offset);
            sink.accept(page.slice(offset, part));
            at += part;
            left -= part;
        }
        return true;
    }

    private int headerBytes(long address) {
        return address % segmentSize == 0 ? LONG_PAGE_HEADER : SHORT_PAGE_HEADER;
    }

    private boolean hasFlag(int flag) {
        return (page.getShort(PAGE_INFO) & flag) != 0;
    }

    private static long aligned(long position) {
        return Math.ceilDiv(position, Long.BYTES) * Long.BYTES;
    }

    /// @return false if the page is not written yet
    private boolean load(long address) throws IOException {
        if (address != loaded) {
            loaded = -1;
            try (FileChannel file =
                    FileChannel.open(
                            directory.resolve(
                                    WalSegment.name(timeline, Lsn.of(address), segmentSize)))) {
                if (file.read(page.clear(), address % segmentSize) == page.capacity()
                        && page.getLong(PAGE_ADDRESS) == address) {
                    loaded = address;
                }
            } catch (NoSuchFileException _) {
                return false;
            }
        }
        return address == loaded;
    }
}
