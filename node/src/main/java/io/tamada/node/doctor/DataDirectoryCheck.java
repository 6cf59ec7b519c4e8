package io.tamada.node.doctor;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.model.Finding;
import io.tamada.ha.model.Initialization;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.internal.Errors;
import io.tamada.pg.data.DataState;
import io.tamada.pg.data.DataStore;
import io.tamada.pg.format.ControlFile;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.os.OwnUser;
import io.tamada.pg.rewind.Rejoin;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Checks that a server can be started from the data directory or created in it, and that there is
/// a place for the WAL of lost commits.
public final class DataDirectoryCheck implements HostCheck {

    static final String TOPIC = "data directory";

    private static final String NO_START = "PostgreSQL cannot start on this member";

    DataDirectoryCheck() {}

    @Override
    public List<Finding> run(DiagnosticContext context) {
        ServerSettings settings = context.settings();
        // The preflight checks report both of these.
        if (settings == null || accessProblem(context.dataDir()).isPresent()) {
            return List.of();
        }
        CheckReport report = new CheckReport(TOPIC);
        DataStore.obstacle(settings).ifPresent(obstacle -> reportRefusal(obstacle, report));
        try {
            otherOwner(context.dataDir(), OwnUser.id()).ifPresent(report.findings()::add);
            switch (DataState.read(settings)) {
                case DataState.CompleteCluster _ -> checkData(context, report);
                case DataState.Empty _ -> checkSomebodyBootstraps(context, report);
                default -> {}
            }
        } catch (IOException e) {
            report.problem(
                    context.dataDir() + " cannot be read: " + Errors.text(e),
                    NO_START,
                    "make this user the owner of the directory and its files");
        }
        checkCustomConf(context, settings, report);
        Finding noPlace = Rejoin.checkPlaceForWal(settings).orElse(null);
        if (noPlace != null) {
            report.warning(
                    "the WAL of lost commits cannot be saved: " + noPlace.message(),
                    "after a failover that loses commits, this member is neither rewound nor cloned",
                    "set postgresql.keep_diverged_wal to a directory on a disk with free space");
        }
        return report.findings();
    }

    private static void reportRefusal(Finding obstacle, CheckReport report) {
        report.problem(
                obstacle.message(),
                "the agent neither starts nor replaces what is in this directory",
                obstacle.remedy().isEmpty()
                        ? "correct postgresql.data_dir, or move the files away if another member has the data"
                        : obstacle.remedy());
    }

    static Optional<Finding> otherOwner(Path directory, int user) throws IOException {
        CheckReport report = new CheckReport(TOPIC);
        if (Files.exists(directory) && !Files.getAttribute(directory, "unix:uid").equals(user)) {
            report.problem(
                    directory + " is owned by another user, " + Files.getOwner(directory),
                    "PostgreSQL starts only as the owner of the data directory",
                    "run the agent and this command as that user, or change the owner");
        }
        return report.findings().stream().findFirst();
    }

    private static void checkData(DiagnosticContext context, CheckReport report)
            throws IOException {
        DataDirectory data = new DataDirectory(context.dataDir());
        if (!Files.isDirectory(data.walDirectory())) {
            report.problem(
                    data.walDirectory() + " is missing, or is a broken symbolic link",
                    NO_START,
                    "mount the file system that holds the WAL, or restore it; never replace it with an empty directory");
        }
        if (!context.isServerRunning() && ControlFile.isDamaged(data)) {
            report.problem(
                    data.file("global/pg_control") + " is damaged",
                    NO_START,
                    "restore a backup, or if another member leads and has all commits, run tamadactl reinit");
            return;
        }
        ClusterView view = context.view();
        SystemId cluster = view == null ? null : view.systemId();
        SystemId own = data.systemId();
        String scope = context.local().scope();
        if (cluster != null && own != null && !own.equals(cluster)) {
            report.problem(
                    "%s belongs to a different cluster: its system identifier is %s, but cluster %s has %s"
                            .formatted(data.root(), own.value(), scope, cluster.value()),
                    "a member with a different system identifier cannot join",
                    "correct scope or postgresql.data_dir, or move the data away so that the member is cloned");
        }
    }

    private static void checkSomebodyBootstraps(DiagnosticContext context, CheckReport report) {
        ClusterView view = context.view();
        if (view != null
                && view.initialization() instanceof Initialization.Absent
                && view.members().isEmpty()
                && !context.local().mayInitialize()) {
            report.warning(
                    "the cluster %s does not exist, and this member has no bootstrap section"
                            .formatted(context.local().scope()),
                    "this member waits until another member bootstraps the cluster",
                    "add a bootstrap section, or correct scope and namespace");
        }
    }

    private static void checkCustomConf(
            DiagnosticContext context, ServerSettings settings, CheckReport report) {
        if (settings.customConf == null) {
            return;
        }
        Path file = settings.configDir.resolve(settings.customConf);
        boolean comesWithData = !context.hasData() && file.startsWith(settings.dataDir);
        if (!comesWithData && !Files.isReadable(file)) {
            report.problem(
                    "postgresql.custom_conf: '" + file + "' is not readable",
                    "postgresql.conf includes this file, so PostgreSQL does not start without it",
                    "create the file, or remove the setting");
        }
    }

    /// Returns why this user can neither use nor create the directory, with the remedy.
    public static Optional<String> accessProblem(Path directory) {
        String user = "user '" + System.getProperty("user.name", "?") + "'";
        Path nearest = Mounts.nearestExisting(directory);
        if (Files.isDirectory(nearest)
                && Files.isReadable(nearest)
                && Files.isWritable(nearest)
                && Files.isExecutable(nearest)) {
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
}
