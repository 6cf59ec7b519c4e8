package io.tamada.pg.storage;

import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.TimelineHistory;
import io.tamada.pg.config.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What is on disk: PostgreSQL's data directory.
public final class DataDirectory {

    private static final String UNFINISHED = "backup_manifest.tmp";

    /// What PostgreSQL and its tools leave in a data directory. A directory with anything else and
    /// without a cluster is not replaced even on request: `data_dir` is probably wrong.
    private static final Set<String> OWN_NAMES =
            Set.of(
                    "base",
                    "global",
                    "log",
                    "lost+found",
                    "backup_label",
                    "backup_label.old",
                    "backup_manifest",
                    UNFINISHED,
                    "tablespace_map",
                    "tablespace_map.old",
                    "current_logfiles",
                    "standby.signal",
                    "recovery.signal",
                    "recovery.conf",
                    "recovery.done",
                    "postmaster.opts",
                    "postmaster.pid",
                    ServerSettings.DYNAMIC_COPY);

    /// The most that a server puts up with.
    private static final Set<PosixFilePermission> ALLOWED =
            PosixFilePermissions.fromString("rwxr-x---");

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

    /// Missing, or nothing in it.
    public boolean isEmpty() throws IOException {
        return entries(root).isEmpty();
    }

    /// The entries of a directory without `lost+found`; none when it is missing.
    public static List<Path> entries(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> !entry.endsWith("lost+found")).toList();
        }
    }

    /// Why a directory that is not empty holds no cluster that could be started.
    public String incompleteness() {
        String reason;
        if (Files.exists(file("global/pg_control.old"))) {
            reason = "was upgraded with pg_upgrade --link, and shares its files with the new one";
        } else if (isUnfinishedCopy()) {
            reason = "holds a base backup that did not finish";
        } else {
            reason =
                    "is not empty but has no "
                            + (Files.exists(file("PG_VERSION"))
                                    ? "global/pg_control"
                                    : "PG_VERSION");
        }
        return "data directory " + root + " " + reason;
    }

    /// The tablespace locations that an earlier release noted for a base backup that did not
    /// finish.
    public List<Path> legacyTablespaces() throws IOException {
        return Files.exists(legacyNote())
                ? Files.readAllLines(legacyNote()).stream().map(Path::of).toList()
                : List.of();
    }

    public void forgetLegacyTablespaces() throws IOException {
        Files.deleteIfExists(legacyNote());
    }

    private Path legacyNote() {
        return root.resolveSibling(root.getFileName() + ".copying");
    }

    /// A cluster is here, and all of it. What can't be looked at, for want of rights or since the
    /// disk fails, counts as there: a directory without data may be filled anew.
    public boolean hasData() {
        return Files.isDirectory(root)
                && !Files.notExists(file("PG_VERSION"))
                && !Files.notExists(file("global/pg_control"))
                && !isUnfinishedCopy();
    }

    /// `pg_basebackup` gives the manifest its name when everything is safe on the disk: a copy that
    /// broke off before may look complete, and have lost what was written last. Once a server has
    /// started from it, it is a cluster like others.
    private boolean isUnfinishedCopy() {
        return Files.exists(file(UNFINISHED)) && !Files.exists(file("postmaster.opts"));
    }

    /// A user's method says that its copy is complete, whatever it has brought along.
    public void finished() throws IOException {
        Files.deleteIfExists(file(UNFINISHED));
    }

    /// Null when the directory may be filled, else why not.
    public @Nullable String foreignContent() {
        if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            return null;
        }
        if (!Files.isDirectory(root)) {
            return root + " is not a directory: set postgresql.data_dir to another path";
        }
        try (Stream<Path> entries = Files.list(root)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> !isOwn(name))
                    .findFirst()
                    .map(name ->
                            root
                                    + " holds files that are not PostgreSQL's, for instance "
                                    + name
                                    + ": empty it or set postgresql.data_dir to another path")
                    .orElse(null);
        } catch (IOException e) {
            return "data directory "
                    + root
                    + " can't be read ("
                    + e.getMessage()
                    + "): give it to the agent's user";
        }
    }

    private static boolean isOwn(String name) {
        return OWN_NAMES.contains(name)
                || name.startsWith("pg_")
                || name.startsWith("PG_")
                || name.startsWith("postgresql.")
                || name.endsWith(".conf")
                || name.endsWith(".backup")
                || name.endsWith(".log")
                || name.endsWith(".log.1")
                || name.endsWith(".history");
    }

    public PgVersion version() {
        try {
            return PgVersion.parse(Files.readString(file("PG_VERSION")).strip());
        } catch (IOException e) {
            return PgVersion.UNKNOWN;
        }
    }

    public Path walDirectory() {
        Path old = file("pg_xlog");
        return Files.isDirectory(old) ? old : file("pg_wal");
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

    /// The history file of a timeline; empty for the first, null when it isn't there or can't be
    /// understood.
    public @Nullable TimelineHistory history(Timeline timeline) {
        if (timeline.value() == 1) {
            return TimelineHistory.EMPTY;
        }
        try {
            Path file =
                    walDirectory()
                            .resolve(String.format(Locale.ROOT, "%08X.history", timeline.value()));
            return parseHistory(Files.readString(file));
        } catch (IOException | IllegalArgumentException e) {
            return null;
        }
    }

    /// Each line: parent timeline, switch position and reason, with tabs between; `#` begins a
    /// comment.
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

    /// Deletes all replication slots of a server that is down.
    public void dropSlots() throws IOException {
        DataRemoval.deleteContent(file("pg_replslot"));
    }

    /// Takes rights from others that keep the server from starting; a method of the user's may have
    /// made the directory with them. That the group may read is allowed.
    public void closeToOthers() throws IOException {
        Set<PosixFilePermission> now = Files.getPosixFilePermissions(root);
        if (!ALLOWED.containsAll(now)) {
            Set<PosixFilePermission> narrowed = EnumSet.copyOf(now);
            narrowed.retainAll(PosixFilePermissions.fromString("rwx------"));
            Files.setPosixFilePermissions(root, narrowed);
        }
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
}
