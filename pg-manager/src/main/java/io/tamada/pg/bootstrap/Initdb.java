package io.tamada.pg.bootstrap;

import static io.tamada.pg.settings.BootstrapSettings.CHECKSUMS;
import static io.tamada.pg.settings.BootstrapSettings.NO_CHECKSUMS;

import io.tamada.ha.model.Finding;
import io.tamada.pg.config.file.ConfigFileWriter;
import io.tamada.pg.data.DataReplacement;
import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.hba.InitialRules;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.internal.PostgresText;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.os.ScratchDirectory;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.BootstrapSettings;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.LocalAddress;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.Pgpass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Runs `initdb`, without its unsafe defaults: `trust` rules, and no data checksums before
/// PostgreSQL 18.
final class Initdb {

    private static final Set<String> FORBIDDEN =
            Set.of("pgdata", "nosync", "no-sync", "pwfile", "sync-only", "version");

    private static final String MD5 = "md5";

    private final CommandRunner runner;
    private final DataDirectory data;
    private final Binaries binaries;
    private final ConfigFileWriter fileWriter;

    Initdb(PgInstance instance, CommandRunner runner) {
        this.runner = runner;
        data = instance.data();
        binaries = instance.binaries();
        fileWriter = new ConfigFileWriter(instance.files());
    }

    /// Returns why it has failed; empty on success.
    Optional<Finding> run(ServerSettings settings, DataReplacement replacement)
            throws IOException, InterruptedException {
        List<String> forbidden = settings.bootstrap.initdb().forbidden(FORBIDDEN);
        if (!forbidden.isEmpty()) {
            return NewCluster.failure(
                    "bootstrap.initdb: options reserved for the agent are not allowed: "
                            + String.join(", ", forbidden));
        }
        if (!Stream.of(settings.superuser, settings.replication, settings.rewind)
                .allMatch(Pgpass::canHold)) {
            return NewCluster.failure(
                    "postgresql.authentication: a user name or password contains a line break or a null character, which libpq's password file cannot hold; remove it");
        }
        Optional<Finding> missing = binaries.missing("initdb");
        if (missing.isPresent()) {
            return missing;
        }
        Credentials superuser = settings.superuser;
        // The caller syncs the whole tree. Only the short option is the same in all versions.
        List<String> argv = new ArrayList<>(List.of(binaries.path("initdb"), "-D", ".", "-N"));
        if (superuser.username() != null) {
            argv.add("--username=" + superuser.username());
        }
        PgVersion version = binaries.version(runner);
        String method = passwordMethod(settings, version);
        // The user's options follow, and so take precedence.
        argv.addAll(List.of("--auth-local=peer", "--auth-host=" + method));
        BootstrapSettings bootstrap = settings.bootstrap;
        if (bootstrap.checksums()) {
            argv.add("--" + CHECKSUMS);
        } else if (version.atLeast(180_000)) {
            argv.add("--" + NO_CHECKSUMS);
        }
        argv.addAll(bootstrap.initdb().arguments(Set.of(CHECKSUMS, NO_CHECKSUMS)));
        CommandResult result;
        try (ScratchDirectory scratch = ScratchDirectory.create("tamada-")) {
            if (superuser.password() != null) {
                Path file = scratch.path().resolve("password");
                argv.add(
                        "--pwfile="
                                + Files.writeString(file, superuser.password().reveal() + "\n"));
            }
            result = replacement.runInside(Command.of(argv));
        }
        if (!result.succeeded()) {
            replacement.abandon("initdb has failed");
            return NewCluster.failure(result.problem("initdb"));
        }
        writeRules(settings, method);
        return Optional.empty();
    }

    /// Returns the authentication method for passwords. `initdb` also derives `password_encryption`
    /// from it. Before PostgreSQL 14, passwords would otherwise be stored as MD5, which a `pg_hba`
    /// that requires SCRAM would reject.
    private static String passwordMethod(ServerSettings settings, PgVersion version) {
        Map<String, String> parameters = settings.parameters.base();
        boolean byDefault =
                version.atLeast(140_000)
                        && (parameters == null || !parameters.containsKey("password_encryption"));
        return byDefault || (version.atLeast(100_000) && settings.requiresScram())
                ? "scram-sha-256"
                : MD5;
    }

    private void writeRules(ServerSettings settings, String method) throws IOException {
        if (NewCluster.hasOtherRules(settings)) {
            return;
        }
        boolean storesMd5 =
                Stream.of("local", "host")
                        .anyMatch(type -> MD5.equals(settings.bootstrap.authentication(type)));
        InitialRules rules =
                InitialRules.of(
                        new InitialRules.Agent(
                                settings.superuser,
                                settings.database,
                                settings.useUnixSocket,
                                LocalAddress.reachable(settings.listen.host()),
                                storesMd5 ? MD5 : method),
                        settings.bootstrap.hba(),
                        PostgresText.read(data.file("pg_hba.conf")).lines());
        fileWriter.writeInitialRules(rules.hba(), rules.ident());
    }
}
