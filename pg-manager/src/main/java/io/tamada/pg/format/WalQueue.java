package io.tamada.pg.format;

import io.tamada.io.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/// A directory with the layout of `pg_wal`: WAL files, and their status files in `archive_status`.
/// Archivers that work ahead, such as pgBackRest's, read that layout.
public record WalQueue(Path directory) {

    public static final Pattern NAME =
            Pattern.compile(
                    "[0-9A-F]{24}(\\.partial|\\.[0-9A-F]{8}\\.backup)?|[0-9A-F]{8}\\.history");

    private static final String READY = ".ready";

    public Path file(String name) {
        return directory.resolve(name);
    }

    public Path statuses() {
        return directory.resolve("archive_status");
    }

    public Path ready(String name) {
        return statuses().resolve(name + READY);
    }

    /// Returns the files that are waiting to be archived. History files come first, because a
    /// recovery ends on the previous timeline without them.
    public List<String> waiting() throws IOException {
        if (!Files.isDirectory(statuses()) || !Files.isReadable(statuses())) {
            return List.of();
        }
        return DataDirectory.names(statuses(), name -> name.endsWith(READY)).stream()
                .map(name -> name.substring(0, name.length() - READY.length()))
                .filter(NAME.asMatchPredicate())
                .filter(name -> Files.exists(file(name)))
                .sorted(
                        Comparator.comparing((String name) -> !isHistory(name))
                                .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    public void markDone(String name) throws IOException {
        try {
            DurableFiles.move(ready(name), statuses().resolve(name + ".done"));
        } catch (NoSuchFileException e) {
            // The server's archiver has already marked the file.
        }
    }

    public static boolean isHistory(String name) {
        return name.endsWith(".history");
    }

    public static int timeline(String name) {
        return Integer.parseUnsignedInt(name, 0, 8, 16);
    }
}
