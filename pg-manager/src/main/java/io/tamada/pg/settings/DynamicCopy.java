package io.tamada.pg.settings;

import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.internal.Errors;
import io.tamada.io.file.DurableFiles;
import io.tamada.io.file.InputReader;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Reads and changes the copy of the dynamic configuration in a data directory.
public final class DynamicCopy {

    private static final System.Logger LOG = System.getLogger(DynamicCopy.class.getName());

    private DynamicCopy() {}

    /// Returns the saved configuration; empty if it is missing or invalid.
    public static Optional<ConfigDocument> read(Path dataDirectory) {
        return readFile(SideFile.DYNAMIC_COPY.of(dataDirectory));
    }

    /// Returns the copy that [#setAside] has kept; empty if it is missing or invalid.
    public static Optional<ConfigDocument> readRestored(Path dataDirectory) {
        return readFile(SideFile.RESTORED_DYNAMIC_COPY.of(dataDirectory));
    }

    private static Optional<ConfigDocument> readFile(Path file) {
        try {
            if (!Files.exists(file)) {
                return Optional.empty();
            }
            ConfigDocument kept = ConfigDocument.of(Json.parseObject(InputReader.text(file)));
            return kept.root().isEmpty() ? Optional.empty() : Optional.of(kept);
        } catch (IOException | JsonException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Ignoring {0} because it cannot be read: {1}",
                    file,
                    Errors.text(e));
            return Optional.empty();
        }
    }

    public static void write(Path dataDirectory, String json) throws IOException {
        boolean _ =
                DurableFiles.write(
                        SideFile.DYNAMIC_COPY.of(dataDirectory),
                        json,
                        DurableFiles.permissionsIn(dataDirectory));
    }

    /// Renames the copy in a restored backup, so that it is not applied. The new cluster may be a
    /// test cluster, which must never get the original's `archive_command`. An empty configuration
    /// is left in its place, to show that an agent has managed the data.
    public static void setAside(Path dataDirectory) throws IOException {
        Path copy = SideFile.DYNAMIC_COPY.of(dataDirectory);
        if (Files.exists(copy)) {
            DurableFiles.move(copy, SideFile.RESTORED_DYNAMIC_COPY.of(dataDirectory));
            write(dataDirectory, "{}");
        }
    }

    /// Replaces the copy that [#setAside] has kept.
    public static void writeRestored(Path dataDirectory, String json) throws IOException {
        boolean _ =
                DurableFiles.write(
                        SideFile.RESTORED_DYNAMIC_COPY.of(dataDirectory),
                        json,
                        DurableFiles.permissionsIn(dataDirectory));
    }
}
