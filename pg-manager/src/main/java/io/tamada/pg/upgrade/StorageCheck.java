package io.tamada.pg.upgrade;

import io.tamada.ha.model.Finding;
import io.tamada.operations.protocol.MemberCheck;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.internal.SideFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Checks that the old and new directories can be swapped, and that every volume has room for the
/// whole upgrade.
///
/// @param from the major version of the data
/// @param to the new major version
/// @param findings receives the findings
record StorageCheck(DataDirectory cluster, int from, int to, List<Finding> findings) {
    private static final String MANUALLY = "use the manual procedure";
    private static final long MEGABYTE = 1 << 20;
    private static final Pattern OCTAL = Pattern.compile("\\\\([0-7]{3})");

    /// The size of a member's data, and its free disk space.
    ///
    /// @param freeWalBytes what is left on the WAL's volume once the WAL has its full size
    record Space(long dataBytes, long freeBytes, long freeWalBytes) {}

    private void problem(String message, String remedy) {
        findings.add(MemberCheck.BLOCKED.finding(message, remedy));
    }

    private void warning(String message, String remedy) {
        findings.add(MemberCheck.RISK.finding(message, remedy));
    }

    void checkDirectories() throws IOException {
        Volume data = Volume.at(cluster.root());
        requireReplaceable(data);
        for (Map.Entry<String, Path> link : cluster.links().entrySet()) {
            Volume volume = Volume.at(link.getValue());
            if (volume.path().toRealPath().startsWith(data.path().toRealPath())) {
                problem(
                        link.getKey() + " leads into the data directory",
                        "move it elsewhere, or " + MANUALLY);
            } else if (link.getKey().equals("pg_wal")) {
                requireReplaceable(volume);
            } else {
                UpgradeFileOperations.ofVersion(volume.path(), to == from ? 0 : to)
                        .forEach(own -> problem(own + " already exists", "move it elsewhere"));
                requireNoMountBelow(volume.path());
                if (!canMoveOutOf(volume)) {
                    warning(
                            "tablespace "
                                    + volume.path()
                                    + " is a mount point, or its parent is not writable",
                            "you must empty it before this member can be cloned, for example after a rollback");
                }
            }
        }
        for (String name : List.of("base", "global", "pg_xact", "pg_multixact")) {
            if (Files.isSymbolicLink(data.path().resolve(name))) {
                problem(
                        data.path().resolve(name)
                                + " is a symbolic link, which the new version would not have",
                        MANUALLY);
            }
        }
        for (Path entry : DataDirectory.entries(data.path().resolve("pg_tblspc"))) {
            if (UpgradeFileOperations.isDirectory(entry)) {
                problem(entry + " is an in-place tablespace", MANUALLY);
            }
        }
    }

    private void requireReplaceable(Volume volume) throws IOException {
        requireNoMountBelow(volume.path());
        if (UpgradeFileOperations.exists(volume.workDirectory())) {
            problem(
                    volume.workDirectory() + " is left from another upgrade",
                    "finish that upgrade, or move the directory elsewhere");
        } else if (!canMoveOutOf(volume)) {
            problem(
                    volume.path()
                            + " cannot be renamed or hard-linked: it is a mount point, its parent is not writable, or the file system has no hard links",
                    "use a subdirectory of a directory that the agent owns, or " + MANUALLY);
        }
    }

    /// Whether files can be moved from the directory to its parent. It is tested with a hard link,
    /// which fails where a rename would, even across two mounts of one file system.
    private static boolean canMoveOutOf(Volume volume) throws IOException {
        Path inside = SideFile.UPGRADE_PROBE_INSIDE.of(volume.path());
        Path beside = SideFile.UPGRADE_PROBE.of(volume.path());
        try {
            Files.deleteIfExists(beside);
            Files.createLink(beside, Files.writeString(inside, ""));
            Files.delete(beside);
            return true;
        } catch (FileSystemException e) {
            return false;
        } finally {
            Files.deleteIfExists(inside);
        }
    }

    /// Refuses mount points below the directory. A mount would move with the old data, and cover
    /// the new data after a reboot.
    private void requireNoMountBelow(Path directory) throws IOException {
        Path real = directory.toRealPath();
        Path mounts = Path.of("/proc/self/mountinfo");
        String text =
                Files.exists(mounts)
                        ? new String(Files.readAllBytes(mounts), StandardCharsets.UTF_8)
                        : "";
        text.lines()
                .map(line ->
                        OCTAL.matcher(line.split(" ", -1)[4])
                                .replaceAll(code ->
                                        Matcher.quoteReplacement(
                                                Character.toString(
                                                        Integer.parseInt(code.group(1), 8)))))
                .filter(point -> point.startsWith(real + "/"))
                .distinct()
                .forEach(point ->
                        problem(
                                point
                                        + " is a mount point inside a directory that the upgrade replaces",
                                "mount it elsewhere and link to a subdirectory of it, or "
                                        + MANUALLY));
    }

    /// The new catalogs exist three times: as a dump, as files, and packed for the standbys. A
    /// clone and a rollback need a second copy of everything.
    ///
    /// @param catalogs the size of the system catalogs, in bytes
    /// @param cloned whether this member is certain to be cloned
    Space checkSpace(Connection server, long catalogs, boolean cloned)
            throws IOException, SQLException {
        FileStore data = Files.getFileStore(cluster.root());
        FileStore wal = Files.getFileStore(cluster.walDirectory());
        long needed = 3 * catalogs + 100 * MEGABYTE;
        long free = Math.min(data.getUsableSpace(), wal.getUsableSpace());
        if (free < needed) {
            problem(
                    "the upgrade needs %d MB, but only %d MB are free"
                            .formatted(needed / MEGABYTE, free / MEGABYTE),
                    "free some space");
        }
        long walUsed = number(server, "SELECT sum(size) FROM pg_ls_waldir()");
        long walFull =
                Math.max(
                        walUsed,
                        number(server, "SELECT pg_size_bytes(current_setting('max_wal_size'))"));
        Map<FileStore, Long> copy = new LinkedHashMap<>();
        long dataBytes = 0;
        for (String oid : Queries.column(server, "SELECT oid FROM pg_tablespace")) {
            Path link = cluster.file("pg_tblspc/" + oid);
            long bytes = number(server, "SELECT pg_tablespace_size(" + oid + "::oid)");
            copy.merge(Files.exists(link) ? Files.getFileStore(link) : data, bytes, Long::sum);
            dataBytes += bytes;
        }
        copy.merge(wal, walFull, Long::sum);
        for (Map.Entry<FileStore, Long> volume : copy.entrySet()) {
            long usable = volume.getKey().getUsableSpace();
            if (usable < volume.getValue()) {
                findings.add(
                        (cloned ? MemberCheck.BLOCKED : MemberCheck.RISK)
                                .finding(
                                        "a clone of this member, for example after a rollback, needs %d MB on %s beside the kept data%s, but only %d MB are free"
                                                .formatted(
                                                        volume.getValue() / MEGABYTE,
                                                        volume.getKey(),
                                                        volume.getKey().equals(wal)
                                                                ? ", including max_wal_size"
                                                                : "",
                                                        usable / MEGABYTE),
                                        "free some space"));
            }
        }
        return new Space(
                dataBytes,
                data.getUsableSpace(),
                Math.max(0, wal.getUsableSpace() - (walFull - walUsed)));
    }

    private static long number(Connection server, String sql) throws SQLException {
        return Long.parseLong(Queries.text(server, sql));
    }
}
