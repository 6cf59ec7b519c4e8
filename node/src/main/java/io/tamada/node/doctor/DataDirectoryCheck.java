package io.tamada.node.doctor;

import io.tamada.configuration.keys.PostgresKeys;
import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.internal.Errors;
import io.tamada.pg.PostgresManager;
import io.tamada.pg.PostgresSettings;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.OwnUser;
import io.tamada.pg.rewind.Rejoin;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks that a server can be started from the data directory, or initialized in it.
final class DataDirectoryCheck implements Check {

    @Override
    public List<Finding> examine(DiagnosticContext context) throws InterruptedException {
        List<Finding> found = new ArrayList<>();
        Path data = context.dataDir();
        if (accessProblem(data).isPresent()) {
            // The preflight checks have reported this, and all other checks would fail for the same
            // reason.
            return found;
        }
        if (context.hasData()) {
            checkPermissions(context, data, found);
            checkStructure(context, data, found);
            checkControlFile(context, data, found);
        } else if (Files.isDirectory(data)) {
            checkUnrelatedFiles(context, found);
        }
        checkBootstrap(context, found);
        checkCustomConf(context, found);
        checkDivergedWalDirectory(context, found);
        return found;
    }

    /// Returns why this user can neither use nor create the directory, with the remedy.
    static Optional<String> accessProblem(Path directory) {
        String user = "user '" + System.getProperty("user.name", "?") + "'";
        Path nearest = directory;
        while (nearest != null && !Files.exists(nearest)) {
            nearest = nearest.getParent();
        }
        if (nearest == null
                || (Files.isDirectory(nearest)
                        && Files.isReadable(nearest)
                        && Files.isWritable(nearest)
                        && Files.isExecutable(nearest))) {
            return Optional.empty();
        }
        if (!nearest.equals(directory)) {
            return Optional.of(
                    "'%s' cannot be created by %s in '%s'; create it with that user as its owner, or choose another path"
                            .formatted(directory, user, nearest));
        }
        return Optional.of(
                Files.isDirectory(directory)
                        ? "'%s' is not readable and writable by %s; change its owner, or start the agent as its owner"
                                .formatted(directory, user)
                        : "'%s' is a file; specify a directory".formatted(directory));
    }

    private static void checkDivergedWalDirectory(DiagnosticContext context, List<Finding> found) {
        ServerSettings settings = context.settings();
        Finding obstacle = settings == null ? null : Rejoin.checkPlaceForWal(settings).orElse(null);
        if (obstacle != null) {
            found.add(
                    Topic.DATA_DIRECTORY.warning(
                            "the WAL of lost commits cannot be saved: " + obstacle.message(),
                            "after a failover that loses commits, this member is neither rewound nor cloned",
                            "set postgresql.keep_diverged_wal to a directory on a disk with free space"));
        }
    }

    private static void checkPermissions(
            DiagnosticContext context, Path data, List<Finding> found) {
        try {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(data);
            if (permissions.contains(PosixFilePermission.GROUP_WRITE)
                    || permissions.contains(PosixFilePermission.OTHERS_READ)
                    || permissions.contains(PosixFilePermission.OTHERS_WRITE)
                    || permissions.contains(PosixFilePermission.OTHERS_EXECUTE)) {
                found.add(
                        Topic.DATA_DIRECTORY.problem(
                                context.nameAndLocation("postgresql", "data_dir")
                                        + ": other users have access to "
                                        + data,
                                "PostgreSQL does not start if other users have access to the data directory",
                                "chmod 0700 " + data + " (or 0750)"));
            }
            Object owner = Files.getAttribute(data, "unix:uid");
            Object self = OwnUser.id();
            if (!owner.equals(self)) {
                found.add(
                        Topic.DATA_DIRECTORY.problem(
                                data + " is owned by another user, UID " + owner,
                                "PostgreSQL starts only as the owner of the data directory",
                                "start the agent as that user, or change the owner"));
            }
        } catch (IOException | UnsupportedOperationException e) {
            found.add(
                    Topic.DATA_DIRECTORY.problem(
                            data + " is not accessible: " + Errors.text(e),
                            "PostgreSQL cannot start from it",
                            "make this user its owner"));
        }
    }

    private static void checkStructure(DiagnosticContext context, Path data, List<Finding> found)
            throws InterruptedException {
        if (!Files.isRegularFile(data.resolve("global/pg_control"))) {
            found.add(
                    Topic.DATA_DIRECTORY.problem(
                            data + " has PG_VERSION but no global/pg_control",
                            "the data directory is incomplete, so PostgreSQL cannot start from it",
                            "after pg_upgrade, set data_dir to the new directory; otherwise restore the file, or if another member leads and has all commits, run tamadactl reinit"));
        }
        DataDirectory directory = new DataDirectory(data);
        Path wal = directory.walDirectory();
        if (!Files.isDirectory(wal)) {
            boolean dangling = Files.exists(wal, LinkOption.NOFOLLOW_LINKS);
            found.add(
                    Topic.DATA_DIRECTORY.problem(
                            wal + (dangling ? " is a broken symbolic link" : " does not exist"),
                            "PostgreSQL cannot start without its WAL",
                            "mount the file system that holds the WAL, or restore it; never replace it with an empty directory"));
        }
        Programs programs = new Programs(context);
        Path server = programs.find("postgres");
        PgVersion version = server == null ? PgVersion.UNKNOWN : programs.version(server);
        String own = directory.version().majorText();
        if (version.isKnown() && !own.equals(version.majorText())) {
            found.add(
                    Topic.DATA_DIRECTORY.problem(
                            data
                                    + " was initialized by PostgreSQL "
                                    + own
                                    + ", but the executables are version "
                                    + version.majorText(),
                            "PostgreSQL starts only from a data directory of the same major version",
                            "set postgresql.bin_dir to the executables of version "
                                    + own
                                    + ", or upgrade the data with pg_upgrade"));
        }
    }

    private static void checkControlFile(DiagnosticContext context, Path data, List<Finding> found)
            throws InterruptedException {
        Path program = new Programs(context).find("pg_controldata");
        if (program == null || !Files.isRegularFile(data.resolve("global/pg_control"))) {
            return;
        }
        CommandResult result = ControlFile.describe(new CommandRunner(), program.toString(), data);
        if (!result.succeeded()) {
            found.add(
                    Topic.DATA_DIRECTORY.problem(
                            result.problem("pg_controldata " + data),
                            "the state of the data directory is unknown, so PostgreSQL cannot be started from it",
                            "check the output of pg_controldata; restore from a backup, or empty the directory"));
            return;
        }
        if (result.out().contains("WARNING: Calculated CRC checksum does not match")) {
            found.add(
                    Topic.DATA_DIRECTORY.problem(
                            data + ": the checksum of global/pg_control does not match",
                            "the file is corrupt or from another version, so PostgreSQL does not start",
                            "restore from a backup, or empty the directory so that it is cloned again"));
        }
        Map<String, String> values = ControlFile.parse(result.out());
        checkSystemIdentifier(context, values.get("Database system identifier"), found);
        boolean hints = "on".equals(values.get("wal_log_hints setting"));
        boolean checksums = !"0".equals(values.getOrDefault("Data page checksum version", "0"));
        if (context.isOn(PostgresKeys.USE_PG_REWIND) && !hints && !checksums) {
            found.add(
                    Topic.REWIND.warning(
                            data + " has neither data checksums nor wal_log_hints",
                            "pg_rewind requires one of them, so a former primary must be reinitialized",
                            "set wal_log_hints to on in the dynamic configuration and restart PostgreSQL, or run pg_checksums --enable while it is stopped"));
        }
    }

    private static void checkSystemIdentifier(
            DiagnosticContext context, @Nullable String own, List<Finding> found) {
        ClusterView view = context.view();
        SystemId cluster = view == null ? null : view.systemId();
        if (cluster != null && own != null && !own.equals(cluster.value())) {
            found.add(
                    Topic.DATA_DIRECTORY.problem(
                            context.dataDir()
                                    + " belongs to a different cluster: its system identifier is "
                                    + own
                                    + ", but cluster "
                                    + context.local().scope()
                                    + " has "
                                    + cluster.value(),
                            "a member with a different system identifier cannot join, so the agent does not start",
                            "correct scope or data_dir; to discard the data, empty the directory"));
        }
    }

    /// Checks a directory without data for unrelated files. The manager knows which files belong to
    /// PostgreSQL.
    private static void checkUnrelatedFiles(DiagnosticContext context, List<Finding> found)
            throws InterruptedException {
        try {
            PostgresSettings settings =
                    PostgresSettings.of(
                            context.local().scope(),
                            context.local().name(),
                            context.postgresql(),
                            context.local().document().section("bootstrap"));
            try (PostgresManager manager = new PostgresManager(settings, context.time())) {
                String problem = manager.problem();
                if (problem != null) {
                    int cut = problem.indexOf(": ");
                    found.add(
                            Topic.DATA_DIRECTORY.problem(
                                    cut < 0 ? problem : problem.substring(0, cut),
                                    "the agent does not start, because it never deletes files that do not belong to PostgreSQL",
                                    cut < 0
                                            ? "empty the directory, or choose another"
                                            : problem.substring(cut + 2)));
                }
            }
        } catch (IllegalArgumentException e) {
            found.add(
                    Topic.CONFIGURATION.problem(
                            Errors.text(e),
                            "the agent does not start with this configuration",
                            "correct the setting"));
        }
    }

    /// Warns if the cluster does not exist and this member cannot bootstrap it.
    private static void checkBootstrap(DiagnosticContext context, List<Finding> found) {
        ClusterView view = context.view();
        boolean noCluster =
                view != null
                        && view.initialization() instanceof Initialization.Absent
                        && view.members().isEmpty();
        if (noCluster && !context.hasData() && !context.local().mayInitialize()) {
            found.add(
                    Topic.DATA_DIRECTORY.warning(
                            "the cluster "
                                    + context.local().scope()
                                    + " does not exist, and this member has no bootstrap section",
                            "this member waits indefinitely for another member to bootstrap the cluster",
                            "add a bootstrap section, or correct scope and namespace"));
        }
    }

    private static void checkCustomConf(DiagnosticContext context, List<Finding> found) {
        String file = DiagnosticContext.text(context.postgresql(), "custom_conf");
        if (file != null && !file.isBlank() && !Files.isReadable(Path.of(file))) {
            found.add(
                    Topic.DATA_DIRECTORY.problem(
                            "postgresql.custom_conf: '" + file + "' is not readable",
                            "postgresql.conf includes this file, so PostgreSQL does not start without it",
                            "create the file, or remove the setting"));
        }
    }
}
