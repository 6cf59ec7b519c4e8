package io.tamada.pg.settings;

import io.tamada.pg.internal.PostgresText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the binaries where the packages of Debian, Red Hat, SUSE and Alpine install them, which is
/// not on the PATH.
///
/// @param root the root of the file system
public record PackagedBinaries(Path root) {
    public static final PackagedBinaries OF_HOST = new PackagedBinaries(Path.of("/"));

    private static final List<String> LAYOUTS =
            List.of(
                    "usr/lib/postgresql/%/bin",
                    "usr/pgsql-%/bin", "usr/lib/postgresql%/bin", "usr/libexec/postgresql%");

    /// Returns the directory to use if `bin_dir` is not set: the one for the data's version or, if
    /// there is no data, the only one installed. Returns null if the server is on the PATH, or if
    /// the choice is ambiguous.
    ///
    /// @param server the name of the server's executable
    public @Nullable Path choose(String server, String searchPath, Path dataDirectory) {
        if (Stream.of(searchPath.split(":", -1))
                .anyMatch(each -> !each.isBlank() && Files.isExecutable(Path.of(each, server)))) {
            return null;
        }
        String version;
        try {
            version =
                    Pattern.quote(
                            PostgresText.read(dataDirectory.resolve("PG_VERSION")).text().strip());
        } catch (IOException _) {
            version = "[0-9.]+";
        }
        List<Path> found = new ArrayList<>();
        for (String layout : LAYOUTS) {
            found.addAll(directories(layout, version));
        }
        found.removeIf(directory -> !Files.isExecutable(directory.resolve(server)));
        return found.size() == 1 ? found.getFirst() : null;
    }

    /// @param version a regular expression
    private List<Path> directories(String layout, String version) {
        int mark = layout.indexOf('%');
        int slash = layout.lastIndexOf('/', mark);
        try (Stream<Path> entries = Files.list(root.resolve(layout.substring(0, slash)))) {
            return entries.filter(entry ->
                            String.valueOf(entry.getFileName())
                                    .matches(layout.substring(slash + 1, mark) + version))
                    .map(entry -> Path.of(entry + layout.substring(mark + 1)))
                    .toList();
        } catch (IOException _) {
            return List.of();
        }
    }
}
