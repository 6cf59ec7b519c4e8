package io.tamada.pg.login;

import io.tamada.pg.internal.Credentials;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.server.PgInstance;
import io.tamada.pg.sql.PgVersion;
import io.tamada.pg.sql.SessionOptions;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Locates and runs PostgreSQL's client programs, and supplies the settings that their logins need.
final class ClientPrograms {

    private final PgInstance instance;
    private final CommandRunner runner;

    ClientPrograms(PgInstance instance, CommandRunner runner) {
        this.instance = instance;
        this.runner = runner;
    }

    boolean hasPsql() {
        return instance.binaries().missing("psql").isEmpty();
    }

    String path(String program) {
        return instance.binaries().path(program);
    }

    CommandResult run(Command command, Duration timeout) throws InterruptedException {
        return runner.runInSession(command, timeout);
    }

    PgVersion version() throws InterruptedException {
        return instance.programs().version();
    }

    @Nullable String krbsrvname() {
        return instance.settings().krbsrvname;
    }

    /// Returns `PGOPTIONS` for a program that logs in with this role.
    String options(Credentials role) {
        return SessionOptions.ofTool(instance.data().version().number(), isSuperuser(role));
    }

    boolean isSuperuser(Credentials role) {
        return Objects.equals(role.username(), instance.settings().superuser.username());
    }
}
