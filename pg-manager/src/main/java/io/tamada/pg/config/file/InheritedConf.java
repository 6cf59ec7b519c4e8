package io.tamada.pg.config.file;

import io.tamada.pg.internal.PostgresText;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/// Adapts another member's `postgresql.base.conf` to this host. No setting is dropped: if a path
/// does not exist on this host, the start fails and PostgreSQL's error names the path.
record InheritedConf(Path configDirectory, Path dataDirectory, SourceFiles source) {
    private static final System.Logger LOG = System.getLogger(InheritedConf.class.getName());

    /// Returns the values of `include_dir` in this file that are known to add no file.
    static List<String> emptyDirectories(Path file) throws IOException {
        return PostgresText.read(file).lines().stream()
                .map(ConfLine::of)
                .filter(setting -> setting != null && setting.is("include_dir"))
                .map(ConfLine::value)
                .filter(directory -> includesNothing(file, directory))
                .toList();
    }

    private static boolean includesNothing(Path file, String directory) {
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(file.resolveSibling(directory), "[!.]*.conf")) {
            return !files.iterator().hasNext();
        } catch (IOException | InvalidPathException _) {
            return false;
        }
    }

    /// Returns a line adapted to this host. Also creates an `include_dir` that was empty on the
    /// source.
    String adapt(String line) {
        ConfLine setting = ConfLine.of(line);
        if (setting == null) {
            return line;
        }
        // Debian's tools create an empty conf.d, and find the data through data_directory.
        if (setting.is("include_dir") && source.isEmpty(setting.value())) {
            create(configDirectory.resolve(setting.value()));
        } else if (setting.is("data_directory")) {
            return configDirectory.equals(dataDirectory)
                    ? "# " + line
                    : "data_directory = " + ConfigFiles.quoted(dataDirectory.toString());
        }
        return line;
    }

    private static void create(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Could not create {0}, which the configuration of the source names: {1}",
                    directory,
                    e.toString());
        }
    }
}
