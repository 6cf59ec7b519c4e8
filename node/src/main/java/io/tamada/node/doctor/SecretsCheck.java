package io.tamada.node.doctor;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.stream.Stream;

/// Checks the permissions of files that contain passwords.
final class SecretsCheck implements Check {

    @Override
    public List<Finding> examine(DiagnosticContext context) {
        return readableFiles(context.local());
    }

    /// Finds world-readable files that contain a password. It also works with an invalid
    /// configuration.
    static List<Finding> readableFiles(LocalConfiguration local) {
        return Stream.of("superuser", "replication", "rewind")
                .map(role -> new String[] {"postgresql", "authentication", role, "password"})
                .filter(setting -> local.document().at(setting) != null)
                .map(setting -> local.locationOf(setting).source())
                .distinct()
                .filter(SecretsCheck::isWorldReadable)
                .map(file ->
                        Topic.SECRETS.warning(
                                file + " contains passwords and is world-readable",
                                "any local user can read the passwords, and the superuser password gives full access to the data",
                                "chmod 0600 " + file))
                .toList();
    }

    private static boolean isWorldReadable(String source) {
        try {
            return Files.getPosixFilePermissions(Path.of(source))
                    .contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | InvalidPathException _) {
            // The source is an environment variable, not a file.
            return false;
        }
    }
}
