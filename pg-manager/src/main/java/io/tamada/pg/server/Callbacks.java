package io.tamada.pg.server;

import io.tamada.ha.model.Errors;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.Problem;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandRunner;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.ShellWords;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the user's callback commands asynchronously.
///
/// A new callback kills the running one, and only the newest waiting callback runs. `on_reload` has
/// its own queue and does not affect the other callbacks.
public final class Callbacks {

    private static final System.Logger LOG = System.getLogger(Callbacks.class.getName());

    public enum Event {
        ON_START,
        ON_STOP,
        ON_RESTART,
        ON_RELOAD,
        ON_ROLE_CHANGE;

        String text() {
            return name().toLowerCase(java.util.Locale.ROOT);
        }
    }

    private final CommandRunner runner;
    private final Lane ordinary = new Lane();
    private final Lane reloads = new Lane();

    public Callbacks(CommandRunner runner) {
        this.runner = runner;
    }

    public void call(ServerSettings settings, Event event, MemberRole role) {
        String configured = settings.callbacks.get(event.text());
        if (configured == null || configured.isBlank()) {
            return;
        }
        List<String> argv;
        try {
            argv = new ArrayList<>(ShellWords.split(configured));
        } catch (IllegalArgumentException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "postgresql.callbacks.{0}: {1}",
                    event.text(),
                    Errors.text(e));
            return;
        }
        argv.add(event.text());
        argv.add(role == MemberRole.PROMOTED ? MemberRole.PRIMARY.text() : role.text());
        argv.add(settings.scope);
        (event == Event.ON_RELOAD ? reloads : ordinary)
                .put(
                        new Call(
                                event,
                                Command.of(argv).ofUser("postgresql.callbacks." + event.text()),
                                settings.startTimeout));
    }

    /// Returns the problems of the most recent callbacks, for operators. Exit codes are ignored,
    /// because many scripts do not set them reliably. So are callbacks that are no longer
    /// configured.
    public List<Problem> problems(ServerSettings settings) {
        return Stream.of(ordinary, reloads)
                .flatMap(lane -> lane.problem.stream())
                .filter(problem -> settings.callbacks.get(problem.event().text()) != null)
                .map(failure ->
                        ServerAlarms.CALLBACK_FAILED.problem(
                                failure.text(), "check the script, and that its work was done"))
                .toList();
    }

    private record Failure(Event event, String text) {}

    /// @param timeout the run time after which the callback is reported as a problem
    private record Call(Event event, Command command, Duration timeout) {
        @Override
        public String toString() {
            return "postgresql.callbacks." + event.text() + ": " + command.program();
        }
    }

    private record Running(Call call, Process process) {}

    /// Holds one running callback and at most one waiting callback.
    private final class Lane {
        private @Nullable Running running;
        private @Nullable Call waiting;
        private boolean busy;
        private volatile Optional<Failure> problem = Optional.empty();

        synchronized void put(Call call) {
            waiting = call;
            killRunning();
            if (!busy) {
                busy = true;
                // Start it before returning: the agent calls on_stop just before it exits.
                Running first = next();
                try {
                    PlatformThreads.start("callback-" + call.event().text(), () -> runFrom(first));
                } catch (OutOfMemoryError _) {
                    // The operating system refuses another thread, so the callback runs unobserved.
                    busy = false;
                }
            }
        }

        private void killRunning() {
            if (running != null) {
                CommandRunner.killTree(running.process().toHandle());
            }
        }

        private void runFrom(@Nullable Running first) {
            for (Running each = first; each != null; each = next()) {
                try {
                    int code = awaitEnd(each);
                    if (code != 0) {
                        LOG.log(
                                System.Logger.Level.WARNING,
                                each.call() + " exited with code " + code);
                    }
                } catch (InterruptedException e) {
                    return;
                }
            }
        }

        private int awaitEnd(Running each) throws InterruptedException {
            Duration timeout = each.call().timeout();
            if (!each.process().waitFor(timeout)) {
                report(each.call(), " is still running after " + timeout.toSeconds() + " seconds");
            }
            int code = each.process().waitFor();
            problem = Optional.empty();
            return code;
        }

        private void report(Call call, String what) {
            LOG.log(System.Logger.Level.WARNING, call + what);
            problem = Optional.of(new Failure(call.event(), call + what));
        }

        private synchronized @Nullable Running next() {
            running = null;
            while (waiting != null) {
                problem = Optional.empty();
                Call call = waiting;
                waiting = null;
                try {
                    running = new Running(call, runner.start(call.command()));
                    return running;
                } catch (IOException e) {
                    report(call, " could not be started: " + Errors.text(e));
                }
            }
            busy = false;
            return null;
        }
    }
}
