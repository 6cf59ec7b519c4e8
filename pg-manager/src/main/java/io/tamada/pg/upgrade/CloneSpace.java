package io.tamada.pg.upgrade;

import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The disk space that decides whether the held standby, which is kept on the old version for a
/// rollback, has room for the new version.
///
/// @param freeBytes null if it is unknown
/// @param cloneBytes the size of a clone; null unless this member has upgraded data, but no longer
///   has the WAL that a standby needs in order to keep its table files
public record CloneSpace(@Nullable Long freeBytes, @Nullable Long cloneBytes) {

    static final CloneSpace UNKNOWN = new CloneSpace(null, null);

    /// For the WAL of a base backup.
    private static final long MARGIN_BYTES = 32L << 20;

    static CloneSpace of(Path root) throws IOException {
        Long cloneBytes = null;
        Path catalogs = root.resolve(CatalogBundle.FILE);
        if (Files.exists(catalogs)) {
            // After a failover the segment may have another timeline.
            String number = CatalogBundle.firstSegment(catalogs).substring(8);
            if (DataDirectory.names(root.resolve("pg_wal"), name -> name.endsWith(number))
                    .isEmpty()) {
                cloneBytes = size(root.resolve("base")) + MARGIN_BYTES;
            }
        }
        return new CloneSpace(root.toFile().getUsableSpace(), cloneBytes);
    }

    private static long size(Path databases) throws IOException {
        AtomicLong bytes = new AtomicLong();
        FileTrees.forEachEntry(
                databases,
                database ->
                        FileTrees.forEachEntry(
                                database, file -> bytes.addAndGet(file.toFile().length())));
        return bytes.get();
    }
}
