package io.tamada.pg.config;

import io.tamada.pg.config.file.ConfigFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The content of the files that the agent writes in full, as it last wrote them.
record InstalledFiles(Map<Path, String> contents) {

    static final InstalledFiles NONE = new InstalledFiles(Map.of());

    /// Records files that have just been written. One without the header is the user's.
    static InstalledFiles of(Collection<Path> files) {
        Map<Path, String> contents = new TreeMap<>();
        files.forEach(file -> contents.put(file, read(file)));
        contents.values().removeIf(text -> !text.startsWith(ConfigFiles.HEADER));
        return new InstalledFiles(contents);
    }

    /// Returns the files that have been changed or removed since.
    List<Path> edited() {
        return contents.keySet().stream()
                .filter(file -> !read(file).equals(contents.get(file)))
                .toList();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return "";
        }
    }
}
