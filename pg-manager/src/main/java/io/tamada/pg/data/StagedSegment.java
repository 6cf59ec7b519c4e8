package io.tamada.pg.data;

import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.format.WalQueue;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Puts a segment into the WAL directory of a stopped server, completely or not at all.
public final class StagedSegment {

    /// Writes the segment to a file, and flushes it.
    public interface Content<E extends Exception> {
        void write(Path file) throws IOException, E;
    }

    private StagedSegment() {}

    /// The segment counts as archived, because the archive must get the leader's own file or none.
    public static <E extends Exception> void install(Path wal, String name, Content<E> content)
            throws IOException, E {
        Path staged = SideFile.STAGED_SEGMENT.of(wal);
        content.write(staged);
        WalQueue queue = new WalQueue(wal);
        Files.write(queue.statuses().resolve(name + ".done"), new byte[0]);
        Files.deleteIfExists(queue.ready(name));
        DurableFiles.sync(queue.statuses());
        DurableFiles.move(staged, wal.resolve(name));
    }
}
