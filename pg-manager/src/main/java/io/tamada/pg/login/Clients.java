package io.tamada.pg.login;

import io.tamada.pg.format.DataDirectory;
import io.tamada.pg.format.Programs;
import io.tamada.pg.internal.Credentials;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.Binaries;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.SessionOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's client programs on this host, and what they must be told to log in.
final class Clients {

    private final Supplier<ServerSettings> settings;
    private final DataDirectory data;
    private final Binaries binaries;
    private final CommandRunner runner;

    Clients(
            Supplier<ServerSettings> settings,
            DataDirectory data,
            Binaries binaries,
            CommandRunner runner) {
        this.settings = settings;
        this.data = data;
        this.binaries = binaries;
        this.runner = runner;
    }

    boolean hasPsql() {
        return binaries.missing("psql") == null;
    }

    String path(String program) {
        return binaries.path(program);
    }

    CommandResult run(Command command, Duration timeout) throws InterruptedException {
        return runner.runInSession(command, timeout);
    }

    PgVersion version() throws InterruptedException {
        return new Programs(data, binaries, runner).version();
    }

    @Nullable String krbsrvname() {
        return settings.get().krbsrvname;
    }

    /// Returns `PGOPTIONS` for a program that logs in with this role.
    String options(Credentials role) {
        return SessionOptions.ofTool(data.version().number(), isSuperuser(role));
    }

    boolean isSuperuser(Credentials role) {
        return Objects.equals(role.username(), settings.get().superuser.username());
    }
}
