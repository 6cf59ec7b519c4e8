package io.tamada.pg.bootstrap;

import io.tamada.ha.port.TaskProgress;
import io.tamada.pg.format.Programs;
import io.tamada.pg.login.Logins;
import io.tamada.pg.login.ToolLogin;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.ShellWords;
import io.tamada.pg.sql.ServerAddress;
import io.tamada.pg.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates the roles of a new cluster, and runs `post_bootstrap`.
public final class PostBootstrap {

    private final Logins logins;
    private final Programs programs;
    private final CommandRunner runner;

    public PostBootstrap(Logins logins, Programs programs, CommandRunner runner) {
        this.logins = logins;
        this.programs = programs;
        this.runner = runner;
    }

    /// @return null on success, otherwise the reason
    @Nullable String run(ServerSettings settings, TaskProgress progress)
            throws InterruptedException {
        String script = settings.bootstrap.postCommand();
        try (Connection connection = firstLogin(settings, progress)) {
            Roles.superuser(connection, settings);
            if (script != null && !script.isBlank()) {
                progress.detail("post_bootstrap");
                CommandResult result = postCommand(settings, script);
                if (!result.succeeded()) {
                    return result.problem("post_bootstrap");
                }
            }
            Roles.others(connection, settings, programs.version());
            return null;
        } catch (SQLException e) {
            return "could not create roles in the new cluster: " + Sql.problem(e);
        } catch (IOException e) {
            return "could not run post_bootstrap: " + e;
        }
    }

    /// A failure discards the new data, so a slow server gets as long as for its start.
    private Connection firstLogin(ServerSettings settings, TaskProgress progress)
            throws SQLException, InterruptedException {
        Duration timeout = settings.startTimeout;
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return logins.openRestored(logins.local().withTimeout(timeout));
            } catch (SQLException e) {
                if (!Sql.isTimeout(e) || System.nanoTime() - end >= 0) {
                    throw e;
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                progress.detail("the login timed out; trying again");
            }
        }
    }

    private CommandResult postCommand(ServerSettings settings, String script)
            throws IOException, InterruptedException {
        ServerAddress address = logins.localAddress(logins.usesSocket());
        try (ToolLogin login = logins.forScript(address, settings.superuser, settings.database)) {
            List<String> argv = new ArrayList<>(ShellWords.split(script));
            argv.add(login.conninfo());
            return runner.run(
                    Command.of(argv)
                            .ofUser("bootstrap.post_bootstrap")
                            .with(login.environment())
                            .with(
                                    "PGOPTIONS",
                                    "-c synchronous_commit=local -c statement_timeout=0"),
                    CommandRunner.UNLIMITED);
        }
    }
}
