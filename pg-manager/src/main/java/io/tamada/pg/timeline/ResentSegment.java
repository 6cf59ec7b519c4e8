package io.tamada.pg.timeline;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.ha.model.internal.Errors;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.WalSegment;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Completes the first segment of a timeline from that of its parent.
///
/// After a promotion, a standby receives the current segment again from its start, under the name
/// of the new timeline. Recovery prefers that file as soon as it exists. If the stream ends early,
/// a promotion panics, and a start either never ends or silently ends before acknowledged commits.
///
/// Both files are the same up to the fork point. Only pages that PostgreSQL would reject are
/// written, and only up to that point, so this is safe beside a running WAL receiver and can be
/// interrupted.
public final class ResentSegment {
    private static final System.Logger LOG = System.getLogger(ResentSegment.class.getName());

    /// The offsets of `xlp_pageaddr` in every page, and of `xlp_xlog_blcksz` in the first.
    private static final int PAGE_ADDRESS = 8;

    private static final int PAGE_SIZE = 36;

    private ResentSegment() {}

    /// Checks every page. After a power failure any page may be missing, because the WAL receiver
    /// has flushed none of them.
    public static void completeBeforeStart(DataDirectory data) {
        complete(data, true);
    }

    /// A running server has written the pages in order, so the last one shows whether any is
    /// missing.
    public static void complete(DataDirectory data) {
        complete(data, false);
    }

    /// A failure is only logged: the file is nearly always complete, and a stream repairs it too.
    private static void complete(DataDirectory data, boolean everyPage) {
        HistoryFiles files = new HistoryFiles(data);
        try {
            int newest = files.newestWithWal();
            TimelineHistory history =
                    files.isReal(newest) ? data.effectiveHistory(Timeline.of(newest)) : null;
            long size = history == null || history.isEmpty() ? 0 : data.segmentSize();
            if (history == null || Long.bitCount(size) != 1) {
                return;
            }
            long start = history.last().at().value() & -size;
            Path resent =
                    data.walDirectory()
                            .resolve(WalSegment.name(Timeline.of(newest), Lsn.of(start), size));
            for (TimelineHistory.Switch fork : history.switches().reversed()) {
                Path parent =
                        resent.resolveSibling(WalSegment.name(fork.parent(), Lsn.of(start), size));
                long length = fork.at().value() - start;
                if (length > 0
                        && Files.exists(resent)
                        && Files.exists(parent)
                        && copyMissingPages(parent, resent, start, length, everyPage)) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "WAL segment {0} was received only in part: completed it up to {1} from {2}",
                            resent.getFileName(),
                            fork.at(),
                            parent.getFileName());
                }
            }
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not check the first WAL segment of the newest timeline: {0}",
                    Errors.text(e));
        }
    }

    private static boolean copyMissingPages(
            Path parent, Path resent, long start, long length, boolean everyPage)
            throws IOException {
        try (FileChannel from = FileChannel.open(parent);
                FileChannel to =
                        FileChannel.open(
                                resent, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            int page = read(from, PAGE_SIZE, Integer.BYTES).getInt();
            if (!hasPage(from, start, 0)
                    || page <= 0
                    || (!everyPage && hasPage(to, start, (length - 1) / page * page))) {
                return false;
            }
            boolean copied = false;
            for (long offset = 0; offset < length; offset += page) {
                if (!hasPage(to, start, offset) && hasPage(from, start, offset)) {
                    ByteBuffer bytes = read(from, offset, (int) Math.min(page, length - offset));
                    while (bytes.hasRemaining()) {
                        to.write(bytes, offset + bytes.position());
                    }
                    copied = true;
                }
            }
            if (copied) {
                to.force(false);
            }
            return copied;
        }
    }

    /// A page that has not been written has zeros, or the address from before the file was
    /// recycled.
    private static boolean hasPage(FileChannel file, long start, long offset) throws IOException {
        return read(file, offset + PAGE_ADDRESS, Long.BYTES).getLong() == start + offset;
    }

    private static ByteBuffer read(FileChannel file, long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
        while (bytes.hasRemaining()) {
            if (file.read(bytes, offset + bytes.position()) < 0) {
                throw new EOFException("a WAL segment ends at byte " + file.size());
            }
        }
        return bytes.flip();
    }
}
