package io.tamada.pg.upgrade;

import io.tamada.pg.login.Logins;
import io.tamada.pg.login.ToolLogin;
import io.tamada.pg.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Loads the running server's schema into a temporary server of the new version. `pg_upgrade
/// --check` does not, and so misses a view on a removed catalog column or an aggregate on a changed
/// function.
///
/// An error here does not prove that the upgrade would fail: `pg_upgrade` keeps the installed
/// versions of extensions, and this trial does not.
final class SchemaTrial {

    private static final Pattern ERROR = Pattern.compile("ERROR: +(\\w{5}): (.*)");

    /// The new cluster already has the bootstrap superuser.
    private static final String DUPLICATE_OBJECT = "42710";

    private static final int ERRORS_MAX = 5;

    private SchemaTrial() {}

    /// @param dump a file that only this user can reach
    /// @param sockets where the temporary server listens, and trusts `user`
    /// @return the first distinct errors
    static List<String> errors(
            ServerSettings settings,
            Logins logins,
            Installation programs,
            Path dump,
            Path sockets,
            String user,
            Consumer<String> progress)
            throws IOException, InterruptedException {
        progress.accept("reading the schema");
        try (ToolLogin login =
                logins.forTool(
                        logins.localAddress(logins.usesSocket()),
                        settings.superuser,
                        settings.database)) {
            Installation.run(
                    programs.command(
                                    "pg_dumpall",
                                    "--dbname=" + login.conninfo(),
                                    "--no-password",
                                    "--schema-only",
                                    "--no-tablespaces",
                                    "--no-subscriptions",
                                    "--no-role-passwords",
                                    "--no-sync",
                                    "--lock-wait-timeout=30s",
                                    "--file=" + dump)
                            .with(login.environment())
                            .in(dump.resolveSibling(".")));
        }
        progress.accept("loading the schema into the new version");
        AtomicInteger databases = new AtomicInteger();
        String output =
                Installation.attempt(
                                programs.command(
                                                "psql",
                                                "--no-psqlrc",
                                                "--no-password",
                                                "--set=VERBOSITY=verbose",
                                                "--host=" + sockets,
                                                "--port=5432",
                                                "--username=" + user,
                                                "--dbname=postgres",
                                                "--output=/dev/null",
                                                "--file=" + dump)
                                        .in(dump.resolveSibling("."))
                                        .onOutputLine(line -> {
                                            if (line.startsWith("You are now connected")) {
                                                progress.accept(
                                                        "loading the schema into the new version, step "
                                                                + databases.incrementAndGet());
                                            }
                                        }))
                        .err();
        return ERROR.matcher(output)
                .results()
                .filter(error -> !error.group(1).equals(DUPLICATE_OBJECT))
                .map(error -> error.group(2))
                .distinct()
                .limit(ERRORS_MAX)
                .toList();
    }
}
