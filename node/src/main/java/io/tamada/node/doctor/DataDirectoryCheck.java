package io.tamada.node.doctor;

import io.tamada.ha.model.Finding;
import io.tamada.pg.os.Mounts;
import io.tamada.pg.rewind.Rejoin;
import io.tamada.pg.settings.ServerSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Checks that the agent can use the data directory, and has a place for the WAL of lost commits.
public final class DataDirectoryCheck implements Check {

    DataDirectoryCheck() {}

    @Override
    public List<Finding> examine(DiagnosticContext context) {
        ServerSettings settings = context.settings();
        // The preflight checks report both of these.
        if (settings == null || accessProblem(context.dataDir()).isPresent()) {
            return List.of();
        }
        return Rejoin.checkPlaceForWal(settings).stream()
                .map(obstacle ->
                        Topic.DATA_DIRECTORY.warning(
                                "the WAL of lost commits cannot be saved: " + obstacle.message(),
                                "after a failover that loses commits, this member is neither rewound nor cloned",
                                "set postgresql.keep_diverged_wal to a directory on a disk with free space"))
                .toList();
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
