package io.tamada.pg.data;

import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;

/// Determines from file modification times how far `pg_rewind` got.
///
/// `pg_rewind` changes nothing until it has read all WAL. It then copies the non-relation files in
/// path order: those of each database that the source has, and then `global`. Finally it writes
/// `backup_label` and then the control file.
final class RewindTraces {

    private static final String ALWAYS_COPIED = "pg_filenode.map";

    private RewindTraces() {}

    /// Whether a run that started at this time has changed the data without finishing.
    static boolean isPartial(DataDirectory data, FileTime started) throws IOException {
        return hasBegun(data, started) && !isComplete(data, started);
    }

    /// Whether `pg_rewind` has changed any file. Only the first database is listed in full, which
    /// is usually the small `template1`. The source may have dropped it, so one file of each
    /// database is examined too.
    private static boolean hasBegun(DataDirectory data, FileTime started) throws IOException {
        Path base = data.file("base");
        List<Path> databases =
                DataDirectory.names(base, name -> name.matches("\\d+")).stream()
                        .sorted()
                        .map(base::resolve)
                        .toList();
        return (!databases.isEmpty() && hasChangedFile(databases.getFirst(), started))
                || databases.stream()
                        .anyMatch(database -> isChanged(database.resolve(ALWAYS_COPIED), started))
                || hasChangedFile(data.file("global"), started);
    }

    private static boolean hasChangedFile(Path directory, FileTime since) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.anyMatch(file -> isChanged(file, since));
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /// Whether a file was modified since the given time. If a running rewind has just removed it,
    /// its time is 0.
    private static boolean isChanged(Path file, FileTime since) {
        return file.toFile().lastModified() >= since.toMillis();
    }

    private static boolean isComplete(DataDirectory data, FileTime started) {
        long label = data.file("backup_label").toFile().lastModified();
        return label >= started.toMillis()
                && data.file("global/pg_control").toFile().lastModified() >= label;
    }
}
