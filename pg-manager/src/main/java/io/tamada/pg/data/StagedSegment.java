package io.tamada.pg.data;

import io.tamada.ha.model.Lsn;
import io.tamada.io.file.DurableFiles;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.format.WalSegment;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// Puts a segment into the WAL directory of a stopped server, completely or not at all.
public final class StagedSegment {
    private static final int BUFFER_BYTES = 1 << 16;

    /// The header is always kept, because `pg_waldump` may read the header of any segment in the
    /// directory.
    private static final int HEADER_BYTES = 40;

    /// Writes the segment to a file, and flushes it.
    public interface SegmentWriter<E extends Exception> {
        void write(Path file) throws IOException, E;
    }

    private StagedSegment() {}

    /// Installs a segment and marks it as archived, because the archive must get the leader's own
    /// file or none.
    public static <E extends Exception> void install(
            Path wal, String name, SegmentWriter<E> content) throws IOException, E {
        Path staged = SideFile.STAGED_SEGMENT.of(wal);
        content.write(staged);
        WalQueue queue = new WalQueue(wal);
        Files.write(queue.statuses().resolve(name + ".done"), new byte[0]);
        Files.deleteIfExists(queue.ready(name));
        DurableFiles.sync(queue.statuses());
        DurableFiles.move(staged, wal.resolve(name));
    }

    /// Installs a copy of a segment in which everything from `end` onwards is zeroed. The name may
    /// be that of the source segment. A new file is always written, because `restore_command` may
    /// have made the old one a link into the archive.
    public static void installTruncated(Path wal, WalSegment source, Lsn end, String name)
            throws IOException {
        long valid = Math.max(end.minus(source.start()), HEADER_BYTES);
        install(
                wal,
                name,
                staged -> {
                    Files.copy(
                            wal.resolve(source.name()),
                            staged,
                            StandardCopyOption.REPLACE_EXISTING);
                    Files.setPosixFilePermissions(staged, DurableFiles.permissionsIn(wal));
                    erase(staged, valid, source.size());
                });
    }

    private static void erase(Path segment, long from, long size) throws IOException {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            // Write zeros instead of leaving a hole. A WAL receiver may continue this file, and
            // must not run out of disk space in it.
            ByteBuffer zeros = ByteBuffer.allocate(BUFFER_BYTES);
            for (long at = from; at < size; ) {
                at += file.write(zeros.clear().limit((int) Math.min(BUFFER_BYTES, size - at)), at);
            }
            file.force(true);
        }
    }
}
