package io.tamada.pg.format;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.internal.SideFile;
import io.tamada.pg.os.FileTrees;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.sql.PgVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads a PostgreSQL data directory, and changes nothing in it.
public final class DataDirectory {

    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");

    /// The manifest of a base backup, until `pg_basebackup` has finished.
    public static final String UNFINISHED_MANIFEST = "backup_manifest.tmp";

    /// The files that PostgreSQL and its tools write for a single run of a server, a single backup
    /// or a single recovery.
    private static final Set<String> TRANSIENT_FILES =
            Set.of(
                    "backup_label",
                    "backup_label.old",
                    "backup_manifest",
                    UNFINISHED_MANIFEST,
                    "tablespace_map",
                    "tablespace_map.old",
                    "current_logfiles",
                    "standby.signal",
                    "recovery.signal",
                    "recovery.conf",
                    "recovery.done",
                    "postmaster.opts",
                    "postmaster.pid",
                    "pg_upgrade_output.d");

    private static final Set<String> DIRECTORIES = Set.of("base", "global", "log");

    private static final Set<String> FILLED_BY_SERVER =
            Set.of(
                    "base",
                    "global",
                    "pg_clog",
                    "pg_commit_ts",
                    "pg_dynshmem",
                    "pg_logical",
                    "pg_multixact",
                    "pg_notify",
                    "pg_replslot",
                    "pg_serial",
                    "pg_snapshots",
                    "pg_stat",
                    "pg_stat_tmp",
                    "pg_subtrans",
                    "pg_tblspc",
                    "pg_twophase",
                    "pg_wal",
                    "pg_xact",
                    "pg_xlog");

    /// Matches the names that `pg_rewind` and a base backup skip in any directory, in Java and in
    /// SQL.
    public static final String NEVER_COPIED =
            "pgsql_tmp.*|pg_internal[.]init.*|postmaster[.](pid|opts)|backup_label|backup_manifest|tablespace_map";

    /// Matches the name of a tablespace's subdirectory for one version, in Java and in SQL.
    public static final String VERSION_DIRECTORY = "PG_[0-9.]+_[0-9]+";

    private final Path root;

    public DataDirectory(Path root) {
        this.root = root;
    }

    public Path root() {
        return root;
    }

    public Path file(String name) {
        return root.resolve(name);
    }

    /// Returns the path within the data directory to which a path leads; null if it leads
    /// elsewhere.
    public @Nullable String nameOf(Path path) {
        Path real = Mounts.target(root);
        Path target = Mounts.target(path);
        return target.startsWith(real) ? real.relativize(target).toString() : null;
    }

    /// Whether only the server creates files in this entry of a data directory. There may be
    /// millions.
    public static boolean isFilledByServer(String name) {
        return FILLED_BY_SERVER.contains(name);
    }

    /// Whether the directory is missing or empty.
    public boolean isEmpty() throws IOException {
        return isEmpty(root);
    }

    /// Whether the given directory is missing, or has no entry but `lost+found`.
    public static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.allMatch(entry -> entry.endsWith("lost+found"));
        } catch (NoSuchFileException _) {
            return true;
        }
    }

    /// Returns the matching names of the [#entries], which take much less memory than their paths.
    public static List<String> names(Path directory, Predicate<String> wanted) throws IOException {
        List<String> names = new ArrayList<>();
        FileTrees.forEachEntry(
                directory,
                entry -> {
                    String name = String.valueOf(entry.getFileName());
                    if (wanted.test(name)) {
                        names.add(name);
                    }
                });
        return names;
    }

    /// Returns the entries of a directory without `lost+found`; none if it is missing. Do not use
    /// it for a directory that grows with the data.
    public static List<Path> entries(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> !entry.endsWith("lost+found")).toList();
        }
    }

    /// Returns the finding for a `data_dir` that is a file or a dangling link.
    public Finding notADirectory() {
        return AlarmCode.DATA_DIRECTORY_UNUSABLE.finding(
                root + " is not a directory", "set postgresql.data_dir to another path");
    }

    /// Returns why a non-empty directory contains no cluster that could be started.
    public String whyIncomplete() {
        String reason;
        if (Files.exists(file("global/pg_control.old"))) {
            reason =
                    "was upgraded with pg_upgrade --link and shares its files with the "
                            + "new cluster";
        } else if (isUnfinishedCopy()) {
            reason = "contains an incomplete base backup";
        } else {
            reason =
                    "is not empty but has no "
                            + (Files.exists(file("PG_VERSION"))
                                    ? "global/pg_control"
                                    : "PG_VERSION");
        }
        return "data directory " + root + " " + reason;
    }

    /// Whether the directory contains a complete cluster. Files that cannot be checked, because of
    /// permissions or disk errors, are assumed to exist: a directory without data may be
    /// overwritten.
    public boolean hasData() {
        return Files.isDirectory(root)
                && !Files.notExists(file("PG_VERSION"))
                && !Files.notExists(file("global/pg_control"))
                && !isUnfinishedCopy();
    }

    /// `pg_basebackup` renames the manifest once everything is durable. A copy that was aborted
    /// earlier may look complete but lack its last writes. Once a server has started from it, it is
    /// treated as a normal cluster.
    private boolean isUnfinishedCopy() {
        return Files.exists(file(UNFINISHED_MANIFEST)) && !Files.exists(file("postmaster.opts"));
    }

    /// Returns the entries that neither PostgreSQL nor the agent creates. A directory with such
    /// files and no cluster is not replaced, because `data_dir` may be wrong.
    public List<Path> foreignEntries() throws IOException {
        return names(root, name -> !belongsToPostgres(name) && SideFile.ofEntry(name) == null)
                .stream()
                .map(this::file)
                .toList();
    }

    /// Whether an entry of a data directory is valid only for a single run of a server, or for a
    /// single backup or recovery.
    public static boolean isTransient(String name) {
        return TRANSIENT_FILES.contains(name)
                || Stream.of("backup_label", "backup_manifest", "tablespace_map", ".s.PGSQL")
                        .anyMatch(name::startsWith);
    }

    /// Whether at least a part of a cluster is there.
    public boolean hasClusterFiles() {
        return Files.exists(file("PG_VERSION"))
                || (Files.exists(file("base")) && Files.exists(file("global")));
    }

    private static boolean belongsToPostgres(String name) {
        return TRANSIENT_FILES.contains(name)
                || DIRECTORIES.contains(name)
                || Stream.of("pg_", "PG_", "postgresql.").anyMatch(name::startsWith)
                || Stream.of(".conf", ".log", ".log.1", ".history").anyMatch(name::endsWith);
    }

    public PgVersion version() {
        try {
            return PgVersion.parse(PostgresText.read(file("PG_VERSION")).text().strip());
        } catch (IOException e) {
            return PgVersion.UNKNOWN;
        }
    }

    /// Returns `pg_wal`, or `pg_xlog` before PostgreSQL 10. Do not keep a result from before the
    /// data exists.
    public Path walDirectory() {
        Path old = file("pg_xlog");
        return Files.isDirectory(old) ? old : file("pg_wal");
    }

    /// Returns the size of a WAL segment; 0 if none can be found.
    public long segmentSize() {
        try {
            // A segment that is being restored or has just been removed is shorter.
            return segments().limit(4).mapToLong(file -> file.toFile().length()).max().orElse(0);
        } catch (IOException e) {
            return 0;
        }
    }

    public Stream<Path> segments() throws IOException {
        return names(walDirectory(), SEGMENT.asMatchPredicate()).stream()
                .map(walDirectory()::resolve);
    }

    /// Returns the segments that have a file, in the order of their names. This includes
    /// preallocated and recycled files; see [WalSegment#hasWalIn].
    public List<WalSegment> segments(long size) throws IOException {
        return Files.isDirectory(walDirectory())
                ? names(walDirectory(), _ -> true).stream()
                        .sorted()
                        .map(name -> WalSegment.parse(name, size))
                        .filter(Objects::nonNull)
                        .toList()
                : List.of();
    }

    public boolean hasStandbySignal() {
        return Files.exists(file("standby.signal")) || Files.exists(file("recovery.conf"));
    }

    public boolean hasRecoverySignal() {
        return hasStandbySignal() || Files.exists(file("recovery.signal"));
    }

    public boolean hasBackupLabel() {
        return Files.exists(file("backup_label"));
    }

    /// Returns the history of a timeline; empty for timeline 1, null if the file is missing or
    /// invalid.
    public @Nullable TimelineHistory history(Timeline timeline) {
        if (timeline.value() == 1) {
            return TimelineHistory.EMPTY;
        }
        try {
            Path file =
                    walDirectory()
                            .resolve(String.format(Locale.ROOT, "%08X.history", timeline.value()));
            // A reason can hold the name of a restore point, in the encoding of any database.
            return parseHistory(PostgresText.read(file).text());
        } catch (IOException | IllegalArgumentException e) {
            return null;
        }
    }

    /// Returns the [effective][TimelineHistory#effective] history; null as for [#history].
    public @Nullable TimelineHistory effectiveHistory(Timeline timeline) {
        TimelineHistory written = history(timeline);
        return written == null ? null : written.effective();
    }

    /// Parses a timeline history file. Each line has the parent timeline, the switch position and a
    /// reason, separated by tabs; `#` begins a comment.
    public static TimelineHistory parseHistory(String text) {
        List<TimelineHistory.Switch> switches = new ArrayList<>();
        for (String line : text.lines().toList()) {
            String[] parts = line.strip().split("\\s+", 3);
            if (parts.length >= 2 && !parts[0].startsWith("#")) {
                String reason = parts.length == 3 ? parts[2] : "";
                switches.add(
                        new TimelineHistory.Switch(
                                Timeline.of(Integer.parseInt(parts[0])),
                                Lsn.parse(parts[1]),
                                reason,
                                null,
                                null));
            }
        }
        return new TimelineHistory(switches);
    }

    /// Where `pg_wal` and the links in `pg_tblspc` point, by their paths in the data directory.
    public Map<String, Path> links() throws IOException {
        List<Path> candidates = new ArrayList<>(List.of(file("pg_wal"), file("pg_xlog")));
        candidates.addAll(entries(file("pg_tblspc")));
        Map<String, Path> links = new TreeMap<>();
        for (Path link : candidates) {
            if (Files.isSymbolicLink(link)) {
                links.put(
                        root.relativize(link).toString(),
                        link.resolveSibling(Files.readSymbolicLink(link)).normalize());
            }
        }
        return links;
    }

    /// Returns this directory, and those with its WAL and tablespaces.
    public List<Path> trees() throws IOException {
        // The file system follows the links: the root may itself be one, and they may be relative.
        return Stream.concat(
                        Stream.of(root),
                        links().keySet().stream().map(root::resolve).filter(Files::isDirectory))
                .toList();
    }

    /// Reads the system identifier, the first field of the control file in every version. Returns
    /// null if that file is missing.
    public @Nullable SystemId systemId() throws IOException {
        try (InputStream in = Files.newInputStream(file("global/pg_control"))) {
            byte[] bytes = in.readNBytes(Long.BYTES);
            String id =
                    bytes.length < Long.BYTES
                            ? ""
                            : Long.toUnsignedString(
                                    ByteBuffer.wrap(bytes)
                                            .order(ByteOrder.nativeOrder())
                                            .getLong());
            return SystemId.isValid(id) ? new SystemId(id) : null;
        } catch (NoSuchFileException e) {
            return null;
        }
    }
}
