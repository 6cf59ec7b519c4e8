package io.tamada.pg.config;

import io.tamada.pg.config.file.ConfigFiles;
import io.tamada.pg.internal.PostgresText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The content of the files that the agent writes in full, as it last wrote them.
record InstalledFiles(Map<Path, PostgresText> contents) {

    static final InstalledFiles NONE = new InstalledFiles(Map.of());

    /// Records files that have just been written. A file without the agent's header belongs to the
    /// user, and is left out.
    static InstalledFiles of(Collection<Path> files) {
        Map<Path, PostgresText> contents = new TreeMap<>();
        files.forEach(file -> contents.put(file, read(file)));
        contents.values().removeIf(text -> text.lines().indexOf(ConfigFiles.HEADER) != 0);
        return new InstalledFiles(contents);
    }

    /// Returns the files that have been changed or removed since.
    List<Path> edited() {
        return contents.keySet().stream()
                .filter(file -> !read(file).equals(contents.get(file)))
                .toList();
    }

    private static PostgresText read(Path file) {
        try {
            return PostgresText.read(file);
        } catch (IOException e) {
            return PostgresText.EMPTY;
        }
    }
}
