package io.tamada.pg.hooks;

import io.tamada.ha.port.TaskProgress;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.ShellWords;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the user's scripts for which a task waits. A hung one must not block a switchover
/// indefinitely, so each has a timeout.
public final class TaskScripts {

    private static final System.Logger LOG = System.getLogger(TaskScripts.class.getName());

    private final Supplier<ServerSettings> settings;
    private final CommandRunner runner;

    public TaskScripts(Supplier<ServerSettings> settings, CommandRunner runner) {
        this.settings = settings;
        this.runner = runner;
    }

    /// A failure is only logged.
    public void beforeStop() throws InterruptedException {
        String problem = run("before_stop", settings.get().hooks.beforeStop(), () -> {});
        if (problem != null) {
            LOG.log(System.Logger.Level.WARNING, problem);
        }
    }

    /// @return null if the promotion may go on, otherwise how the script has failed
    public @Nullable String prePromote(TaskProgress progress) throws InterruptedException {
        return run(
                "pre_promote",
                settings.get().hooks.prePromote(),
                () -> progress.detail("pre_promote"));
    }

    private @Nullable String run(String name, @Nullable String script, Runnable begins)
            throws InterruptedException {
        if (script == null || script.isBlank()) {
            return null;
        }
        begins.run();
        CommandResult result =
                runner.run(
                        Command.of(ShellWords.split(script)).ofUser("postgresql." + name),
                        settings.get().startTimeout);
        return result.succeeded() ? null : result.problem(name);
    }
}
