package io.tamada.pg.settings;

import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Changes the copy of the dynamic configuration in a data directory.
public final class DynamicCopy {

    private DynamicCopy() {}

    public static void write(Path dataDirectory, String json) throws IOException {
        boolean _ =
                DurableFiles.write(
                        SideFile.DYNAMIC_COPY.of(dataDirectory),
                        json,
                        DurableFiles.permissionsIn(dataDirectory));
    }

    /// Keeps the copy in a restored backup from being applied. The new cluster may be one for
    /// testing, which must never get the original's `archive_command`. An empty file remains,
    /// because it shows that the data was managed.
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
