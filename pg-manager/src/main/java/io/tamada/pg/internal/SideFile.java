package io.tamada.pg.internal;

import static io.tamada.pg.internal.SideFile.Fate.COPIED;
import static io.tamada.pg.internal.SideFile.Fate.KEPT;
import static io.tamada.pg.internal.SideFile.Fate.REMOVED;
import static io.tamada.pg.internal.SideFile.Fate.WRITTEN;
import static io.tamada.pg.internal.SideFile.Place.BESIDE;
import static io.tamada.pg.internal.SideFile.Place.INSIDE;
import static io.tamada.pg.internal.SideFile.Place.SET_ASIDE;
import static io.tamada.pg.internal.SideFile.Place.TEMPORARY;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Every file that the agent keeps in or beside a data directory. These names appear in no other
/// class, and the manual's table is generated from this list. Users have these files on their
/// disks, so a name never changes.
public enum SideFile {
    // In the data directory.
    CONFIGURATION_COPY(
            INSIDE,
            "*.backup",
            "ConfigFileWriter",
            new Fates(COPIED, COPIED, COPIED, KEPT),
            "Copies of the configuration files, which replace those that a backup lacks, as with a separate `config_dir`. Whoever can read the data can read them."),
    CONFIGURATION_MODES(
            INSIDE,
            "tamada.config.files",
            "ConfigFileWriter",
            new Fates(COPIED, COPIED, COPIED, KEPT),
            "The modes of the configuration files."),
    START_RECORD(
            INSIDE,
            "postgresql.started.json",
            "StartRecord",
            new Fates(COPIED, COPIED, COPIED, REMOVED),
            "The configuration of this member's last start. Other members ignore it."),
    DYNAMIC_COPY(
            INSIDE,
            "patroni.dynamic.json",
            "DynamicCopy",
            new Fates(COPIED, COPIED, COPIED, KEPT),
            "The dynamic configuration. It applies until the DCS responds, refills a DCS without a configuration, and can hold secrets."),
    RESTORED_DYNAMIC_COPY(
            INSIDE,
            "patroni.dynamic.json.restored",
            "DynamicCopy",
            new Fates(COPIED, COPIED, COPIED, KEPT),
            "The dynamic configuration of the backup from which the cluster was last [restored](../recovery.md#restore-the-whole-cluster). It is never applied. It can hold secrets; one that is later changed or removed is masked in it."),
    CONFIGURATION_HISTORY(
            INSIDE,
            "tamada.config.history",
            "ConfigHistoryFile",
            new Fates(COPIED, COPIED, COPIED, KEPT),
            "The latest changes of the dynamic configuration, with their secrets masked."),
    LINEAGE(
            INSIDE,
            "tamada.history",
            "LocalLineage",
            new Fates(COPIED, COPIED, COPIED, REMOVED),
            "The promotions that have led to the data's [timeline](../troubleshooting.md#unexpected-timelines)."),
    ORIGIN(
            INSIDE,
            "tamada.origin",
            "OriginFile",
            new Fates(COPIED, COPIED, COPIED, REMOVED),
            "How the data's timeline began."),
    COPY_MARK(
            INSIDE,
            "tamada.copied",
            "CopyMark",
            new Fates(WRITTEN, COPIED, COPIED, KEPT),
            "Marks a clone or a restored backup, until the member [has caught up](../failover.md#failover-candidates) or is not synchronous."),
    SLOT_RECORD(
            INSIDE,
            "tamada.slots",
            "SlotRecordFile",
            new Fates(COPIED, COPIED, COPIED, KEPT),
            "The [replication slots](../replication.md#replication-slots) that the agent may drop, and the logical ones that have existed. After a restore, a permanent logical slot that it lists is [lost](../replication.md#lost-logical-slots), because a backup has no slots."),
    CLUSTER_RECORD(
            INSIDE,
            "tamada.cluster",
            "ClusterRecordFile",
            new Fates(COPIED, COPIED, COPIED, REMOVED),
            "What the member [knows of the cluster](../internals/election.md#a-dcs-or-a-disk-that-went-back-in-time). It is ignored under another scope or name, and in a backup that you have restored."),
    LAST_UPSTREAM(
            INSIDE,
            "tamada.upstream",
            "LastUpstream",
            new Fates(COPIED, COPIED, COPIED, KEPT),
            "A standby's upstream at the last start of its agent. It is ignored under another scope or name, and in a backup that you have restored."),
    RESTORE_SCRIPT(
            INSIDE,
            "tamada.restore",
            "RestoreGate",
            new Fates(COPIED, COPIED, COPIED, KEPT),
            "Runs a standby's [`restore_command`](archive.md#how-a-standby-uses-the-archive), in any directory. Without it, the setting runs your command directly."),
    RESTORE_STATE(
            INSIDE,
            "pg_snapshots/tamada.*",
            "RestoreScript",
            new Fates(REMOVED, REMOVED, REMOVED, REMOVED),
            "The state of that script, until the next start of the server."),
    UPGRADE_CATALOGS(
            INSIDE,
            "tamada.upgrade",
            "CatalogBundle",
            new Fates(COPIED, COPIED, COPIED, WRITTEN),
            "What the standbys need from one upgrade, until `--finish`. Other upgrades ignore it."),
    BACKLOG(
            INSIDE,
            "pg_wal/tamada.unarchived",
            "Backlog",
            new Fates(REMOVED, COPIED, COPIED, REMOVED),
            "The WAL that this member has yet to archive as a former primary. Other members ignore it."),
    SERVER_OUTPUT_INSIDE(
            INSIDE,
            "postmaster.log",
            "ServerLog",
            new Fates(COPIED, COPIED, COPIED, KEPT),
            "The server's output, if `DATA_DIR.log` cannot be written."),

    // Left in the data directory only by a killed agent.
    STORAGE_PROBE(TEMPORARY, "pgsql_tmp.tamada", "StorageProbe", "A test of the disk."),
    UPGRADE_PROBE_INSIDE(
            TEMPORARY,
            "pgsql_tmp.tamada-upgrade",
            "StorageCheck",
            "A test whether an upgrade can move files."),
    STAGED_SEGMENT(
            TEMPORARY,
            "pg_wal/tamada.download",
            "StagedSegment",
            "A WAL segment that is being written."),
    SLOT_WAL(TEMPORARY, "pg_wal/*.slot-copy", "SlotWal", "WAL for the copy of a logical slot."),
    FETCHED_SEGMENT(
            TEMPORARY,
            "pg_wal/*.fetching",
            "LeaderHistory",
            "The start of a timeline, from the leader."),
    RESTORED_HISTORY(
            TEMPORARY, "pg_wal/*.restoring", "ArchivedHistory", "A history file from the archive."),
    OUTBOX(
            TEMPORARY,
            "pg_wal/tamada.outgoing-*",
            "StagingDirectory",
            "A file that the agent is archiving."),

    // Beside a directory.
    INTENT(
            BESIDE,
            ".intent",
            "IntentFile",
            new Fates(WRITTEN, WRITTEN, KEPT, REMOVED),
            "A [clone, bootstrap or rewind](#the-intent-record) that has not succeeded yet. It does not apply to another directory."),
    METHOD_NOTE(
            BESIDE,
            ".intent.method",
            "IntentFile",
            new Fates(WRITTEN, KEPT, KEPT, REMOVED),
            "A replica or bootstrap method that has not finished."),
    HOST_FILES(
            BESIDE,
            ".host-files",
            "HostFiles",
            new Fates(WRITTEN, WRITTEN, KEPT, WRITTEN),
            "The member's [certificates and keys](#certificates-in-the-data-directory), until they are back in the data directory."),
    OLD_INTENT(
            BESIDE,
            ".copying",
            "IntentFile",
            new Fates(REMOVED, KEPT, KEPT, KEPT),
            "The tablespaces of a clone that an early release did not finish."),
    DIVERGED_WAL(
            BESIDE,
            ".diverged",
            "SavedWal",
            new Fates(WRITTEN, WRITTEN, KEPT, KEPT),
            "The WAL of [lost transactions](../replication.md#lost-transactions), which may be their only copy. Newer `.unconfirmed` subdirectories replace older ones."),
    SPOOL(
            BESIDE,
            ".unarchived",
            "Spool",
            new Fates(WRITTEN, WRITTEN, KEPT, KEPT),
            "WAL that waits for the archive, by system identifier. It may be the only copy."),
    JOURNAL(
            BESIDE,
            ".journal",
            "JournalSettings",
            new Fates(KEPT, KEPT, KEPT, KEPT),
            "The member's decisions, unless `journal.dir` or `log.dir` is set. It is rotated at 2 MB, into `.1` to `.4`."),
    SERVER_OUTPUT(
            BESIDE,
            ".log",
            "ServerLog",
            new Fates(KEPT, KEPT, KEPT, KEPT),
            "The server's output until its logging collector starts. It is rotated."),
    PROGRAMS(
            BESIDE,
            ".programs",
            "BinDirOverride",
            new Fates(KEPT, KEPT, KEPT, WRITTEN),
            "The binaries that one cluster needs after an upgrade. It does not apply to data of another version, and is removed when the directory is empty and the DCS has another cluster or none."),
    UPGRADE_WORK(
            BESIDE,
            ".upgrade",
            "WorkFile",
            new Fates(KEPT, KEPT, KEPT, WRITTEN),
            "The record of an upgrade and the data of the other version, until `--finish` or the rollback. A stopped member waits unless the DCS has the same upgrade."),
    UPGRADE_CHECK(
            BESIDE,
            ".upgrade-check",
            "UpgradeCheck",
            new Fates(KEPT, KEPT, KEPT, WRITTEN),
            "The temporary cluster of an upgrade's check."),
    UPGRADE_PROBE(
            BESIDE,
            ".upgrade-probe",
            "StorageCheck",
            new Fates(KEPT, KEPT, KEPT, WRITTEN),
            "A test whether an upgrade can move files."),

    // Beside a directory, until an operator deletes them.
    IN_THE_WAY(SET_ASIDE, ".kept", "DataStore", "Files that were in the way of a clone."),
    FAILED_BOOTSTRAP(SET_ASIDE, ".failed", "DataStore", "The data of a failed bootstrap."),
    ROLLED_BACK(SET_ASIDE, ".upgraded-*", "DataStore", "The upgraded data, after a rollback."),
    RETIRED(SET_ASIDE, ".retired-*", "DataStore", "Data that a major upgrade has set aside."),
    OLD_VERSIONS_WAL(
            SET_ASIDE,
            ".unarchived-*",
            "DataStore",
            "WAL of the old version that was not archived.");

    /// Where a file is.
    public enum Place {
        /// In the data directory, where backups include it.
        INSIDE,
        /// In the data directory during one operation. A copy in a clone or a backup is ignored.
        TEMPORARY,
        /// Next to the data, WAL or tablespace directory. Its name is the directory's name with a
        /// suffix.
        BESIDE,
        /// Like [#BESIDE], for data that the agent has moved aside and never deletes.
        SET_ASIDE
    }

    /// What an operation does to a file.
    public enum Fate {
        KEPT,
        /// The file is replaced by that of the source or the backup, or removed if they have none.
        COPIED,
        WRITTEN,
        REMOVED
    }

    /// What each operation does to a file.
    ///
    /// @param restore the restore of a backup, with any tool
    /// @param upgrade a major upgrade that keeps the member's table files
    public record Fates(Fate cloning, Fate rewind, Fate restore, Fate upgrade) {}

    private final Place place;
    private final String pattern;
    private final String owner;

    @SuppressWarnings("ImmutableEnumChecker") // A record of constants.
    private final @Nullable Fates fates;

    private final String content;

    SideFile(Place place, String pattern, String owner, String content) {
        this(place, pattern, owner, null, content);
    }

    SideFile(Place place, String pattern, String owner, @Nullable Fates fates, String content) {
        this.place = place;
        this.pattern = pattern;
        this.owner = owner;
        this.fates = fates;
        this.content = content;
    }

    /// Returns the side file with this name in the data directory; null if there is none.
    public static @Nullable SideFile ofEntry(String name) {
        return Stream.of(values())
                .filter(file -> file.place == INSIDE || file.place == TEMPORARY)
                .filter(file -> !file.pattern.contains("/") && file.hasName(name))
                .findFirst()
                .orElse(null);
    }

    public Place place() {
        return place;
    }

    /// Returns the path in the data directory, or the suffix beside it. A `*` stands for a part
    /// that varies.
    public String pattern() {
        return pattern;
    }

    /// Returns the simple name of the only class that changes the file.
    public String owner() {
        return owner;
    }

    /// Returns what each operation does to the file; null for a temporary or set-aside file, which
    /// no later operation affects.
    public @Nullable Fates fates() {
        return fates;
    }

    /// Returns the description for the manual.
    public String content() {
        return content;
    }

    /// Returns the name without a directory, or the suffix.
    public String fileName() {
        return pattern.substring(pattern.indexOf('/') + 1);
    }

    /// Returns the file name, with `part` in place of the `*`.
    public String fileName(String part) {
        return fileName().replace("*", part);
    }

    /// Whether a file name, without a directory, matches this file's pattern.
    public boolean hasName(String name) {
        String[] ends = fileName().split("\\*", -1);
        return ends.length == 1
                ? name.equals(ends[0])
                : name.startsWith(ends[0]) && name.endsWith(ends[1]);
    }

    /// Returns the path of a file in or beside a directory. For one in `pg_wal`, which has another
    /// name before PostgreSQL 10, pass the WAL directory.
    public Path of(Path directory) {
        return of(directory, "");
    }

    /// Like [#of(Path)], with `part` in place of the `*`.
    public Path of(Path directory, String part) {
        return switch (place) {
            case INSIDE, TEMPORARY ->
                    directory.resolve(pattern.replace("pg_wal/", "").replace("*", part));
            case BESIDE, SET_ASIDE ->
                    directory.resolveSibling(directory.getFileName() + fileName(part));
        };
    }

    /// Returns a name that is unique to the data directory, for a directory that several members
    /// may share. It is used when the file cannot be written beside the data directory.
    public String nameElsewhere(Path dataDirectory) {
        byte[] path = dataDirectory.toString().getBytes(StandardCharsets.UTF_8);
        return "tamada-" + UUID.nameUUIDFromBytes(path) + pattern;
    }
}
