package io.tamada.pg.bootstrap;

import io.tamada.ha.storage.DurableFiles;
import io.tamada.pg.Credentials;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandResult;
import io.tamada.pg.server.PostgresInstance;
import io.tamada.pg.settings.ProgramOptions;
import io.tamada.pg.sql.PgVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs `initdb`.
final class Initdb {

    private static final Set<String> FORBIDDEN =
            Set.of("pgdata", "nosync", "no-sync", "pwfile", "sync-only", "version");

    private Initdb() {}

    /// Returns null on success, otherwise the reason.
    static @Nullable String run(PostgresInstance instance, DataReplacement replacement)
            throws IOException, InterruptedException {
        List<String> forbidden = instance.settings.bootstrap.initdb().forbidden(FORBIDDEN);
        if (!forbidden.isEmpty()) {
            return "bootstrap.initdb: options reserved for the agent are not allowed: "
                    + String.join(", ", forbidden);
        }
        String missing = instance.binaries.missing("initdb");
        if (missing != null) {
            return missing;
        }
        Credentials superuser = instance.settings.superuser;
        // The caller syncs the whole tree. Only the short option is the same in all versions.
        List<String> argv =
                new ArrayList<>(List.of(instance.binaries.path("initdb"), "-D", ".", "-N"));
        if (superuser.username() != null) {
            argv.add("--username=" + superuser.username());
        }
        argv.addAll(instance.settings.bootstrap.initdb().arguments(Set.of()));
        Path password = passwordFile(superuser);
        try {
            if (password != null) {
                argv.addAll(authentication(instance));
                argv.add("--pwfile=" + password);
            }
            CommandResult result = replacement.runInside(Command.of(argv));
            if (!result.succeeded()) {
                replacement.abandon("initdb has failed");
            }
            return result.succeeded() ? null : result.problem("initdb");
        } finally {
            if (password != null) {
                Files.deleteIfExists(password);
            }
        }
    }

    /// Before PostgreSQL 14 the superuser's password would be stored as MD5, and a `pg_hba` that
    /// requires SCRAM would reject it.
    private static List<String> authentication(PostgresInstance instance)
            throws InterruptedException {
        PgVersion version = instance.binaries.version(instance.runner);
        boolean given =
                instance.settings.bootstrap.initdb().all().stream()
                        .map(ProgramOptions.Option::name)
                        .anyMatch(name -> name.startsWith("auth") || name.equals("A"));
        boolean storesMd5 = version.atLeast(100_000) && !version.atLeast(140_000);
        return storesMd5
                        && !given
                        && instance.settings.hba.base() != null
                        && instance.settings.requiresScram()
                ? List.of("--auth=scram-sha-256")
                : List.of();
    }

    private static @Nullable Path passwordFile(Credentials superuser) throws IOException {
        if (superuser.password() == null) {
            return null;
        }
        Path file =
                Files.createTempFile(
                        "tamada-",
                        ".pw",
                        PosixFilePermissions.asFileAttribute(DurableFiles.OWNER_ONLY));
        Files.writeString(file, superuser.password().reveal() + "\n");
        return file;
    }
}
