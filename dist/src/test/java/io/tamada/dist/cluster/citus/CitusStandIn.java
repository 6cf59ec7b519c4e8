package io.tamada.dist.cluster.citus;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tamada.dist.Programs;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// A PostgreSQL installation with a fake `citus` extension, which has Citus's table of nodes and
/// the functions that change it. Debian has no package of the real extension.
final class CitusStandIn {

    private static final Path EXTENSION = Path.of("src/test/resources/citus").toAbsolutePath();

    /// Any library that the server can load does nothing unless it is asked to.
    private static final String HARMLESS = "auto_explain.so";

    private CitusStandIn() {}

    /// The machine's own server once more, in a folder where more can be put beside its files:
    /// PostgreSQL finds them from where its programs are.
    ///
    /// @return the folder of its programs
    static Path install(Path folder) throws IOException {
        Path programs = Programs.postgres();
        Path version = programs.resolveSibling("").normalize();
        Path shared = version.resolveSibling(Path.of("../../share/postgresql")).normalize();
        Path files = shared.resolve(version.getFileName());
        assumeTrue(
                Files.isDirectory(files.resolve("extension")),
                "this PostgreSQL isn't laid out as Debian's");
        Path copy = folder.resolve("lib/postgresql").resolve(version.getFileName());
        Path bin = copy(programs, copy.resolve("bin"));
        Path libraries = copy(version.resolve("lib"), copy.resolve("lib"));
        Files.copy(libraries.resolve(HARMLESS), libraries.resolve("citus.so"));
        Path share = copy(files, folder.resolve("share/postgresql").resolve(version.getFileName()));
        copy(EXTENSION, share.resolve("extension"));
        return bin;
    }

    /// Copies all that lies below a folder, but for what only the just-in-time compiler needs.
    private static Path copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (DirectoryStream<Path> all = Files.newDirectoryStream(from)) {
            for (Path one : all) {
                Path there = to.resolve(one.getFileName());
                if (!Files.isDirectory(one)) {
                    Files.copy(one, there);
                } else if (!one.endsWith("bitcode")) {
                    copy(one, there);
                }
            }
        }
        return to;
    }
}
