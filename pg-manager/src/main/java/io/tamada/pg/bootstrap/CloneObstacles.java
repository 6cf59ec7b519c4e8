package io.tamada.pg.bootstrap;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.UnusualFile;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.os.FileTrees;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.settings.ProgramOptions;
import io.tamada.pg.settings.ReplicaMethod;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.RepairCheck;
import io.tamada.pg.source.SourceDataDirectory;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Finds problems that would make a replica method fail after the data has been deleted. It changes
/// nothing, and skips a check that cannot be carried out.
record CloneObstacles(ServerSettings settings, DataDirectory data) {

    static Optional<Finding> obstacle(String message, String remedy) {
        return Optional.of(AlarmCode.CLONE_FAILED.finding(message, remedy));
    }

    /// Returns a problem that has no remedy as a finding; empty if it is null.
    static Optional<Finding> of(@Nullable String problem) {
        return Optional.ofNullable(problem).flatMap(text -> obstacle(text, ""));
    }

    /// Adds to the message that the existing data is unchanged.
    static Finding dataUnchanged(Finding finding) {
        return AlarmCode.CLONE_FAILED.finding(
                finding.text() + "; the existing data is unchanged", "");
    }

    /// Checks that the data directory can be emptied, unless the method keeps the data.
    Optional<Finding> checkDeletable(ReplicaMethod method, List<UnusualFile> unusual) {
        if (method instanceof ReplicaMethod.CustomMethod custom && custom.keepData()) {
            return Optional.empty();
        }
        for (UnusualFile file : unusual) {
            if (file.trait() == UnusualFile.Trait.LOCKED
                    || (file.trait() == UnusualFile.Trait.UNREADABLE
                            && Files.isDirectory(file.path()))) {
                return obstacle(
                        file.path() + " cannot be emptied",
                        "move it out of the data directory, or give the agent's user full access");
            }
        }
        boolean baseBackup = method instanceof ReplicaMethod.BaseBackupMethod;
        for (Path point : Mounts.below(data.root())) {
            // The deletion spares a directory with lost+found.
            if (baseBackup || !Files.exists(point.resolve("lost+found"))) {
                return obstacle(
                        "the data directory cannot be emptied, because %s is a mount point"
                                .formatted(point),
                        "mount it elsewhere");
            }
        }
        return Optional.empty();
    }

    /// Checks whether `pg_basebackup` needs a TLS file that would be deleted with the data. If the
    /// client certificate is missing, libpq logs in without one.
    ///
    /// @param needsCertificate whether the source refuses such a login
    Optional<Finding> checkTlsFiles(BooleanSupplier needsCertificate) {
        Credentials role = settings.replication;
        Map<String, Path> lost = new HashMap<>(role.files());
        lost.values().removeIf(file -> data.nameOf(file) == null || !Files.exists(file));
        String mode = role.tls().getOrDefault("sslmode", "");
        String key = null;
        if (mode.startsWith("verify") && lost.containsKey("sslrootcert")) {
            key = "sslrootcert";
        } else if (lost.containsKey("sslcert")) {
            key = needsCertificate.getAsBoolean() ? "sslcert" : null;
        } else if (lost.containsKey("sslkey")) {
            // A certificate without its key fails the handshake. Other modes go on without TLS.
            boolean onlyTls = mode.equals("require") || mode.startsWith("verify");
            boolean fails = onlyTls && role.files().containsKey("sslcert");
            key = fails || needsCertificate.getAsBoolean() ? "sslkey" : null;
        }
        return key != null
                ? obstacle(
                        "pg_basebackup needs %s to log in, which would be deleted with the data"
                                .formatted(lost.get(key)),
                        "move it, and change postgresql.authentication.replication." + key)
                : Optional.empty();
    }

    Optional<Finding> checkBaseBackup(
            BackupLayout layout, ProgramOptions options, SourceDataDirectory source) {
        return RepairCheck.first(
                "base backup",
                () -> checkLayout(layout, source),
                () -> checkTargetsWritable(layout),
                () -> checkSourceServer(source, options),
                () -> checkFreeSpace(source));
    }

    /// `pg_basebackup` first creates the WAL and tablespace directories. It then fails on one that
    /// is no longer empty, or that the source sends as a part of its data directory.
    private Optional<Finding> checkLayout(BackupLayout layout, SourceDataDirectory source) {
        String remedy =
                "choose another location with tablespace-mapping or waldir in postgresql.basebackup";
        for (Path directory : layout.externalDirectories()) {
            String name = data.nameOf(directory);
            if (name != null && isSent(name, source)) {
                return obstacle(
                        "pg_basebackup cannot create %s, because it is inside the data directory"
                                .formatted(directory),
                        remedy);
            }
        }
        for (Path location : layout.tablespaces()) {
            List<Path> others = new ArrayList<>(layout.externalDirectories());
            others.remove(location);
            for (Path other : others) {
                if (Mounts.target(other).startsWith(Mounts.target(location))) {
                    return obstacle(
                            "pg_basebackup needs the tablespace %s empty, but %s is in it"
                                    .formatted(location, other),
                            remedy);
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isSent(String name, SourceDataDirectory source) {
        try {
            return source.has(Path.of(name).getName(0).toString());
        } catch (SQLException _) {
            // The rewind role may lack the privilege to examine files.
            return false;
        }
    }

    private static Optional<Finding> checkTargetsWritable(BackupLayout layout) {
        for (Path directory : layout.externalDirectories()) {
            Path existing = Mounts.nearestExisting(directory);
            boolean dangling = Files.isSymbolicLink(directory) && !Files.exists(directory);
            if (dangling || !Files.isDirectory(existing) || !Files.isWritable(existing)) {
                return obstacle(
                        "pg_basebackup cannot write to " + directory,
                        "create that directory for the agent's user");
            }
        }
        return Optional.empty();
    }

    private static Optional<Finding> checkSourceServer(
            SourceDataDirectory source, ProgramOptions options) throws SQLException {
        for (String location : source.tablespaces().values()) {
            if (UnusualFile.isTooLong(location)) {
                return obstacle(
                        "the source's tablespace %s has too long a path for a base backup"
                                .formatted(location),
                        "move it");
            }
        }
        for (String slot : options.values("slot")) {
            String query =
                    "SELECT 1 FROM pg_replication_slots WHERE slot_name = " + Sql.literal(slot);
            boolean exists = source.session().one(query) != null;
            if (exists == options.has("create-slot")) {
                return obstacle(
                        "the source %s slot %s"
                                .formatted(exists ? "already has the" : "has no", slot),
                        "correct slot or create-slot in postgresql.basebackup");
            }
        }
        String query =
                "SELECT pg_is_in_recovery() AND NOT full_page_writes FROM pg_control_checkpoint()";
        return "t".equals(source.session().one(query))
                ? obstacle("the source is a standby, and full_page_writes is off", "turn it on")
                : Optional.empty();
    }

    /// Checks the free space. The estimate is optimistic: it includes only what is certain to be
    /// needed, and all that the deletion may free.
    private Optional<Finding> checkFreeSpace(SourceDataDirectory source)
            throws IOException, SQLException {
        long lacking = Mounts.missingBytes(data.root(), source.tableBytes());
        if (lacking == 0) {
            return Optional.empty();
        }
        lacking -= FileTrees.size(data.root());
        for (Path target : data.links().values()) {
            lacking -= FileTrees.size(target);
        }
        return lacking > 0
                ? obstacle(
                        "the source's tables do not fit into " + data.root(),
                        "free at least %s MB".formatted(Math.ceilDiv(lacking, 1 << 20)))
                : Optional.empty();
    }
}
