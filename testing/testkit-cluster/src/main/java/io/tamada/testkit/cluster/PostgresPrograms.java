package io.tamada.testkit.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Locates the PostgreSQL executables on this host.
final class PostgresPrograms {

    private static final Path DEBIAN = Path.of("/usr/lib/postgresql");

    private PostgresPrograms() {}

    /// Returns the directory that the test has chosen, or else searches for one.
    ///
    /// @throws IllegalStateException if it has no `initdb`
    static Path directory(@Nullable Path chosen) throws IOException {
        if (chosen == null) {
            return found();
        }
        if (!Files.isExecutable(chosen.resolve("initdb"))) {
            throw new IllegalStateException(
                    "there is no initdb in " + chosen + "; name the bin directory of PostgreSQL");
        }
        return chosen.toRealPath();
    }

    /// Returns the directory of `initdb`: the first on the `PATH`, else Debian's newest version.
    ///
    /// @throws IllegalStateException if there is none
    private static Path found() throws IOException {
        List<Path> candidates = new ArrayList<>();
        for (String candidate :
                System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
            candidates.add(Path.of(candidate));
        }
        if (Files.isDirectory(DEBIAN)) {
            try (Stream<Path> versions = Files.list(DEBIAN)) {
                versions.sorted(Comparator.comparingInt(PostgresPrograms::version).reversed())
                        .map(version -> version.resolve("bin"))
                        .forEach(candidates::add);
            }
        }
        for (Path candidate : candidates) {
            Path initdb = candidate.resolve("initdb");
            if (Files.isExecutable(initdb)) {
                // The PATH may contain links to only some of the executables.
                return initdb.toRealPath().resolveSibling("").normalize();
            }
        }
        throw new IllegalStateException(
                "a test cluster needs PostgreSQL: initdb is neither on the PATH nor in "
                        + DEBIAN
                        + "/VERSION/bin");
    }

    private static int version(Path directory) {
        String name = directory.getFileName().toString();
        return name.matches("\\d{1,4}") ? Integer.parseInt(name) : 0;
    }
}
