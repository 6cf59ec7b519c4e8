package io.tamada.pg.data;

import io.tamada.pg.format.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.stream.Stream;

/// Determines from file modification times how far `pg_rewind` got.
///
/// `pg_rewind` changes nothing until it has read all WAL. It then copies the non-relation files in
/// path order, starting with `base/1` and `global`. Finally it writes `backup_label` and then the
/// control file.
final class RewindTraces {

    private RewindTraces() {}

    /// Whether a run that started at this time has changed the data without finishing.
    static boolean isPartial(DataDirectory data, FileTime started) throws IOException {
        return (hasChanged(data.file("base/1"), started)
                        || hasChanged(data.file("global"), started))
                && !isComplete(data, started);
    }

    private static boolean hasChanged(Path directory, FileTime since) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            // A running rewind may remove the file meanwhile; the time is 0 then.
            return files.anyMatch(file -> file.toFile().lastModified() >= since.toMillis());
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    private static boolean isComplete(DataDirectory data, FileTime started) {
        long label = data.file("backup_label").toFile().lastModified();
        return label >= started.toMillis()
                && data.file("global/pg_control").toFile().lastModified() >= label;
    }
}
