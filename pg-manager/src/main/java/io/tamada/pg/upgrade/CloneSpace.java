package io.tamada.pg.upgrade;

import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/// Measures the disk space that decides whether the held standby, which is kept on the old version
/// for a rollback, has room for the new version.
final class CloneSpace {
    /// For the WAL of a base backup.
    private static final long MARGIN_BYTES = 32L << 20;

    private CloneSpace() {}

    /// Returns `free_bytes`. It also returns `clone_bytes` if this member has upgraded data, but no
    /// longer has the WAL that a standby needs in order to keep its table files.
    static Map<String, Object> of(Path root) throws IOException {
        Map<String, Object> facts =
                new HashMap<>(Map.of("free_bytes", root.toFile().getUsableSpace()));
        Path catalogs = root.resolve(CatalogBundle.FILE);
        if (Files.exists(catalogs)) {
            // After a failover the segment may have another timeline.
            String number = CatalogBundle.firstSegment(catalogs).substring(8);
            if (DataDirectory.names(root.resolve("pg_wal"), name -> name.endsWith(number))
                    .isEmpty()) {
                facts.put("clone_bytes", size(root.resolve("base")) + MARGIN_BYTES);
            }
        }
        return facts;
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
