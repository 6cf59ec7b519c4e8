package io.tamada.pg.hooks;

import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.port.TaskProgress;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandResult;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.ShellWords;
import java.util.Optional;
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
        Optional<Finding> problem = run("before_stop", settings.get().hooks.beforeStop(), () -> {});
        if (problem.isPresent()) {
            LOG.log(System.Logger.Level.WARNING, problem.get().text());
        }
    }

    /// @return nothing if the promotion may go on, otherwise how the script has failed
    public Optional<Finding> prePromote(TaskProgress progress) throws InterruptedException {
        return run(
                "pre_promote",
                settings.get().hooks.prePromote(),
                () -> progress.detail("pre_promote"));
    }

    private Optional<Finding> run(String name, @Nullable String script, Runnable begins)
            throws InterruptedException {
        if (script == null || script.isBlank()) {
            return Optional.empty();
        }
        begins.run();
        CommandResult result =
                runner.run(
                        Command.of(ShellWords.split(script)).ofUser("postgresql." + name),
                        settings.get().startTimeout);
        return result.succeeded()
                ? Optional.empty()
                : Optional.of(AlarmCode.OTHER.finding(result.problem(name), ""));
    }
}
