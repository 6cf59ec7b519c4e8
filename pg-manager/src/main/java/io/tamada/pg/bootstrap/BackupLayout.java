package io.tamada.pg.bootstrap;

import io.tamada.ha.model.Finding;
import io.tamada.pg.data.Intent;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.login.Logins;
import io.tamada.pg.os.FileId;
import io.tamada.pg.settings.ProgramOptions;
import io.tamada.pg.source.SourceDataDirectory;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The WAL and tablespace locations of a base backup. They come from the options, otherwise from
/// the replaced data directory, otherwise from the source server.
///
/// @param wal the WAL directory; null if it is inside the data directory
/// @param arguments the `pg_basebackup` arguments needed in addition to the user's options
record BackupLayout(@Nullable Path wal, List<Path> tablespaces, List<String> arguments) {

    private static final System.Logger LOG = System.getLogger(BackupLayout.class.getName());

    static BackupLayout of(
            Logins logins,
            PgVersion version,
            ServerAddress source,
            ProgramOptions options,
            Intent intent) {
        List<String> arguments = new ArrayList<>();
        Path wal = options.walDirectory();
        if (wal == null && intent.walLink() != null) {
            wal = intent.walLink();
            arguments.add((version.atLeast(100_000) ? "--waldir=" : "--xlogdir=") + wal);
        }
        List<Path> tablespaces = new ArrayList<>();
        locations(logins, source)
                .forEach((oid, location) -> {
                    Path mapped = mapped(options, location);
                    Path before = intent.links().get("pg_tblspc/" + oid);
                    if (mapped == null && before != null && !before.equals(Path.of(location))) {
                        mapped = before;
                        arguments.add(
                                "--tablespace-mapping="
                                        + escaped(location)
                                        + "="
                                        + escaped(before.toString()));
                    }
                    tablespaces.add(asLinked(mapped == null ? Path.of(location) : mapped, before));
                });
        return new BackupLayout(
                wal == null ? null : asLinked(wal, intent.walLink()), tablespaces, arguments);
    }

    /// Returns the path by which the replaced data links to the directory, if it does.
    private static Path asLinked(Path directory, @Nullable Path link) {
        FileId id = FileId.of(directory);
        return link != null && id != null && id.equals(FileId.of(link)) ? link : directory;
    }

    private static @Nullable Path mapped(ProgramOptions options, String location) {
        String start = escaped(location) + "=";
        return options.values("tablespace-mapping").stream()
                .filter(mapping -> mapping.startsWith(start))
                .map(mapping ->
                        Path.of(mapping.substring(start.length()).replace("\\=", "=")).normalize())
                .findFirst()
                .orElse(null);
    }

    private static String escaped(String path) {
        return path.replace("=", "\\=");
    }

    /// Returns the source's tablespace locations by OID; empty if the query fails.
    private static Map<String, String> locations(Logins logins, ServerAddress source) {
        try (RemoteSession connection = logins.openForRepair(logins.asRewind(source))) {
            return new SourceDataDirectory(connection).tablespaces();
        } catch (SQLException e) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "Could not read the tablespaces of the source server: {0}",
                    Sql.problem(e));
            return Map.of();
        }
    }

    List<Path> walDirectories() {
        return wal == null ? List.of() : List.of(wal);
    }

    /// Returns the directories outside the data directory.
    List<Path> externalDirectories() {
        return Stream.concat(walDirectories().stream(), tablespaces.stream()).toList();
    }

    /// Finds why `pg_basebackup` would reject a directory even after the data is deleted.
    Optional<Finding> obstacle(Path root, Intent intent) throws IOException {
        Optional<Finding> mounted = mountPoint(root);
        if (mounted.isPresent()) {
            return mounted;
        }
        List<Path> outside = new ArrayList<>(externalDirectories());
        outside.removeAll(intent.walDirectories());
        for (Path directory : outside) {
            for (Path entry : DataDirectory.entries(directory)) {
                if (!intent.coversInTablespace(entry)) {
                    return CloneObstacles.obstacle(
                            entry
                                    + " does not belong to this data directory, and pg_basebackup requires "
                                    + directory
                                    + " to be empty",
                            "move it elsewhere");
                }
            }
        }
        return Optional.empty();
    }

    /// Finds a directory that can never be empty.
    Optional<Finding> mountPoint(Path root) {
        return Stream.concat(Stream.of(root), externalDirectories().stream())
                .filter(directory -> Files.exists(directory.resolve("lost+found")))
                .findFirst()
                .flatMap(directory ->
                        CloneObstacles.obstacle(
                                directory
                                        + " is a mount point that contains lost+found, and pg_basebackup requires an empty directory",
                                "use a subdirectory"));
    }
}
