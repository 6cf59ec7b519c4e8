package io.tamada.node.doctor;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.Finding;
import io.tamada.pg.sql.Pgpass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;

/// Checks the permissions of files that contain passwords, and that the agent can write the
/// password file.
final class SecretsCheck implements Check {

    @Override
    public List<Finding> examine(DiagnosticContext context) {
        List<Finding> found = new ArrayList<>(readableFiles(context.local()));
        checkPasswordFile(context, found);
        return found;
    }

    /// Finds world-readable files that contain a password. It also works with an invalid
    /// configuration.
    static List<Finding> readableFiles(LocalConfiguration local) {
        List<Finding> found = new ArrayList<>();
        for (String role : List.of("superuser", "replication", "rewind")) {
            checkPermissions(local, role, found);
        }
        return found.stream().distinct().toList();
    }

    private static void checkPermissions(
            LocalConfiguration local, String role, List<Finding> found) {
        String[] path = {"postgresql", "authentication", role, "password"};
        if (local.document().at(path) == null) {
            return;
        }
        String source = local.locationOf(path).source();
        try {
            boolean open =
                    Files.exists(Path.of(source))
                            && Files.getPosixFilePermissions(Path.of(source))
                                    .contains(PosixFilePermission.OTHERS_READ);
            if (open) {
                found.add(
                        Topic.SECRETS.warning(
                                source + " contains passwords and is world-readable",
                                "any local user can read the passwords, and the superuser password gives full access to the data",
                                "chmod 0600 " + source));
            }
        } catch (IOException | InvalidPathException e) {
            // The source is an environment variable, not a file.
            return;
        }
    }

    private static void checkPasswordFile(DiagnosticContext context, List<Finding> found) {
        String given = context.text("postgresql", "pgpass");
        if (given == null || given.isBlank()) {
            return;
        }
        Path file = Path.of(given).toAbsolutePath();
        if (!Pgpass.isWritable(file)) {
            found.add(
                    Topic.SECRETS.problem(
                            context.nameAndLocation("postgresql", "pgpass")
                                    + ": "
                                    + file
                                    + " is not writable by this user",
                            "a standby reads the replication password from this file, and cannot replicate without it",
                            "specify a file in a directory that this user can write to"));
        }
    }
}
