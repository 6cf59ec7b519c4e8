package io.tamada.pg.rewind;

import io.tamada.ha.model.Finding;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.UnusualFile;
import io.tamada.pg.os.FileTrees;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.server.ServerAlarms;
import io.tamada.pg.source.RemoteWal;
import io.tamada.pg.source.RepairCheck;
import io.tamada.pg.source.SourceDataDirectory;
import io.tamada.pg.sql.RemoteSession;
import io.tamada.pg.sql.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Finds problems that would make `pg_rewind` fail after it has begun to change the data. Its own
/// `--dry-run` skips every write, and so does not find problems of the target directory.
record RewindObstacles(DataDirectory data, SourceDataDirectory source) {

    private static final String REPAIR = "rewind";
    private static final int NAMES_PER_QUERY = 200;

    /// Returns the first obstacle, and changes nothing. A check that cannot be carried out is
    /// skipped.
    static Optional<Finding> find(DataDirectory data, RewindSource source, ServerAddress address) {
        return withSession(data, source, address, RewindObstacles::checkAll);
    }

    /// Checks only the free space, which shrinks when WAL is saved.
    static Optional<Finding> findLackOfSpace(
            DataDirectory data, RewindSource source, ServerAddress address) {
        return withSession(data, source, address, RewindObstacles::checkFreeSpace);
    }

    private interface Checks {
        Optional<Finding> run(RewindObstacles obstacles) throws IOException, SQLException;
    }

    private static Optional<Finding> withSession(
            DataDirectory data, RewindSource source, ServerAddress address, Checks checks) {
        RepairCheck inSession =
                () -> {
                    try (RemoteSession session =
                            source.asRewind(address, SourceDataDirectory.TIMEOUT)) {
                        return checks.run(
                                new RewindObstacles(data, new SourceDataDirectory(session)));
                    }
                };
        return RepairCheck.first(REPAIR, inSession);
    }

    private Optional<Finding> checkAll() {
        return RepairCheck.first(
                REPAIR,
                this::checkLinksIntoDataDirectory,
                this::checkNewTablespaces,
                this::checkTargetFiles,
                this::checkSourceFiles,
                this::checkFreeSpace);
    }

    private static Optional<Finding> obstacle(String message, String remedy) {
        return Optional.of(ServerAlarms.REWIND_FAILED.finding(message, remedy));
    }

    /// Finds a WAL directory or tablespace whose link points into the data directory. `pg_rewind`
    /// sees such a directory under two names, and fails when it creates or removes an entry for the
    /// second time. If the source keeps that directory elsewhere, `pg_rewind` deletes the tables
    /// and reports success.
    private Optional<Finding> checkLinksIntoDataDirectory() throws IOException, SQLException {
        for (Path target : data.links().values()) {
            String name = data.nameOf(target);
            if (name != null && !hasSameEntries(name)) {
                return obstacle(
                        "pg_rewind would damage %s, because it is inside the data directory"
                                .formatted(target),
                        "move it elsewhere, and change its link");
            }
        }
        return Optional.empty();
    }

    /// Whether the source has the same entries in this directory. A plain file that only the source
    /// has does no harm.
    private boolean hasSameEntries(String directory) throws IOException, SQLException {
        String neverCopied = ".*/(" + DataDirectory.NEVER_COPIED + ")";
        try (Stream<Path> tree = Files.walk(data.file(directory))) {
            Iterator<List<String>> batches =
                    tree.map(path -> data.root().relativize(path).toString())
                            .gather(Gatherers.windowFixed(NAMES_PER_QUERY))
                            .iterator();
            while (batches.hasNext()) {
                List<String> names = batches.next();
                if (source.firstMissing(names) != null
                        || names.stream().anyMatch(name -> name.matches(neverCopied))) {
                    return false;
                }
            }
        }
        for (String version : source.entries(directory)) {
            String databases = directory + "/" + version;
            if (version.matches(DataDirectory.VERSION_DIRECTORY)
                    && !source.entries(databases).stream()
                            .filter(name -> !name.matches(DataDirectory.NEVER_COPIED))
                            .allMatch(name -> Files.exists(data.file(databases).resolve(name)))) {
                return false;
            }
        }
        return true;
    }

    /// Checks the locations of tablespaces that only the source has. `pg_rewind` links to the
    /// source's location, and creates only what is below it.
    private Optional<Finding> checkNewTablespaces() throws IOException, SQLException {
        String version = "PG_" + data.version().majorText() + "_";
        for (Map.Entry<String, String> tablespace : source.tablespaces().entrySet()) {
            Path location = Path.of(tablespace.getValue());
            Path link = data.file("pg_tblspc").resolve(tablespace.getKey());
            if (Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
                continue;
            }
            String problem = "the source has a new tablespace in " + location;
            if (data.nameOf(location) != null) {
                return obstacle(
                        problem + ", and pg_rewind cannot create one inside the data directory",
                        "");
            }
            if (!Files.isDirectory(location)
                    || !Files.isWritable(location)
                    || !DataDirectory.names(location, name -> name.startsWith(version)).isEmpty()) {
                return obstacle(problem, "provide an empty, writable directory there on this host");
            }
        }
        return Optional.empty();
    }

    /// Finds local files and mount points that `pg_rewind` cannot handle. Read-only files are left
    /// to [ReadOnlyFiles].
    private Optional<Finding> checkTargetFiles() throws IOException, SQLException {
        for (UnusualFile file : UnusualFile.in(data)) {
            String directory = file.name().replaceFirst("/[^/]*$", "");
            String problem =
                    switch (file.trait()) {
                        case LINK ->
                                source.has(file.name())
                                        ? "is a symbolic link, and the source has a file or directory of that name"
                                        : null;
                        case FOREIGN ->
                                Files.isDirectory(file.path()) && !hasSameNames(file)
                                        ? "is not writable, and differs from the source's"
                                        : null;
                        case SPECIAL ->
                                file.name().contains("/") && !source.has(directory)
                                        ? "is a special file in a directory that the source lacks"
                                        : null;
                        case UNREADABLE, LOCKED -> null;
                    };
            if (problem != null) {
                return obstacle(
                        "pg_rewind would fail, because %s %s".formatted(file.path(), problem),
                        "move it out of the data directory");
            }
        }
        for (Path point : Mounts.below(data.root())) {
            if (!source.has(data.root().relativize(point).toString())) {
                return obstacle(
                        "pg_rewind cannot remove the mount point %s, which the source lacks"
                                .formatted(point),
                        "unmount it");
            }
        }
        return Optional.empty();
    }

    private boolean hasSameNames(UnusualFile directory) throws IOException, SQLException {
        return Set.copyOf(DataDirectory.names(directory.path(), _ -> true))
                .equals(Set.copyOf(source.entries(directory.name())));
    }

    private Optional<Finding> checkSourceFiles() throws SQLException {
        // Before PostgreSQL 15, pg_rewind does not open an empty file, so a socket does no harm.
        if (source.session().major() >= 15
                && source.entries(".").stream()
                        .anyMatch(name -> name.matches("\\.s\\.PGSQL\\.\\d+"))) {
            return obstacle(
                    "pg_rewind cannot copy the socket in the source's data directory",
                    "change its unix_socket_directories");
        }
        return source.unreadable();
    }

    /// Checks the free space. The estimate is optimistic: it includes only what is certain to be
    /// needed, and all that the rewind may free.
    private Optional<Finding> checkFreeSpace() throws IOException, SQLException {
        Path wal = data.walDirectory();
        long newWal = RepairSpace.newWal(data, Set.copyOf(RemoteWal.names(source.session())));
        if (Mounts.missingBytes(wal, newWal) == 0) {
            // In most cases the WAL fits, and the table files need not be measured.
            return Optional.empty();
        }
        long needed = RepairSpace.on(wal, data, source).leastForRewind(otherFiles());
        long lacking = Mounts.missingBytes(wal, needed);
        if (lacking <= 0) {
            return Optional.empty();
        }
        return obstacle(
                "the source's WAL does not fit into " + wal,
                "free at least %s MB".formatted(Math.ceilDiv(lacking, 1 << 20)));
    }

    /// Returns the size of all that is on the WAL's volume, except the WAL and the default
    /// tablespace.
    private long otherFiles() throws IOException {
        List<Path> entries = new ArrayList<>(DataDirectory.entries(data.root()));
        entries.addAll(DataDirectory.entries(data.file("pg_tblspc")));
        entries.removeAll(List.of(data.walDirectory(), data.file("base")));
        long bytes = 0;
        for (Path entry : entries) {
            if (Mounts.shareVolume(entry, data.walDirectory())) {
                bytes += Files.isDirectory(entry) ? FileTrees.size(entry) : entry.toFile().length();
            }
        }
        return bytes;
    }
}
