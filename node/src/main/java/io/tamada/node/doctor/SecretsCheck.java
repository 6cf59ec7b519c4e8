package io.tamada.node.doctor;

import io.tamada.configuration.LocalConfiguration;
import io.tamada.ha.model.Finding;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.source.LoginRehearsal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.stream.Stream;

/// Checks the passwords, and the files that contain them.
final class SecretsCheck implements HostCheck {

    @Override
    public List<Finding> run(DiagnosticContext context) {
        CheckReport report = readableFiles(context.local());
        ServerSettings settings = context.settings();
        if (settings != null && new LoginRehearsal(settings).lacksPasswordFile()) {
            report.problem(
                    "postgresql.pgpass: " + settings.pgpass + " is not writable by this user",
                    "a standby reads the replication password from this file, and cannot replicate without it",
                    "specify a file in a directory that this user can write to");
        }
        for (String role : List.of("superuser", "replication")) {
            String[] setting = {"postgresql", "authentication", role, "password"};
            if ("".equals(context.text(setting))) {
                report.warning(
                        context.nameAndLocation(setting) + ": is empty",
                        "PostgreSQL never accepts an empty password",
                        "set a password, or remove the setting and use certificates");
            }
        }
        for (String name : TransitionalSettings.of(context.local())) {
            report.warning(
                    context.nameAndLocation(name.split("\\.")) + ": a change is not finished",
                    "this member still accepts a second password, or connections without TLS",
                    "finish the change on all members as docs/security.md describes, which removes this setting");
        }
        return report.findings();
    }

    /// Finds world-readable files that contain a password. It also works with an invalid
    /// configuration.
    static CheckReport readableFiles(LocalConfiguration local) {
        CheckReport report = new CheckReport("secrets");
        Stream.of("superuser", "replication", "rewind")
                .map(role -> new String[] {"postgresql", "authentication", role, "password"})
                .filter(setting -> local.document().at(setting) != null)
                .map(setting -> local.locationOf(setting).source())
                .distinct()
                .filter(SecretsCheck::isWorldReadable)
                .forEach(file ->
                        report.warning(
                                file + " contains passwords and is world-readable",
                                "any local user can read the passwords, and the superuser password gives full access to the data",
                                "chmod 0600 " + file));
        return report;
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
