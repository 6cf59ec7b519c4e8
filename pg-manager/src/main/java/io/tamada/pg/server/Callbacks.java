package io.tamada.pg.server;

import io.tamada.ha.model.MemberRole;
import io.tamada.pg.config.ServerSettings;
import io.tamada.pg.config.ShellWords;
import io.tamada.pg.process.Command;
import io.tamada.pg.process.CommandRunner;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the user's commands when something happened to the server; nobody waits for them.
///
/// A new one ends the one that runs and takes its place, and of those that wait only the newest is
/// run; `on_reload` has a place of its own and disturbs nobody else.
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
    private final Place ordinary = new Place();
    private final Place reloads = new Place();

    public Callbacks(CommandRunner runner) {
        this.runner = runner;
    }

    /// Whether a script would get the same word for both.
    public static boolean isSameRole(MemberRole one, MemberRole other) {
        return one == other || (one.isPrimary() && other.isPrimary());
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
                    e.getMessage());
            return;
        }
        argv.add(event.text());
        argv.add(role == MemberRole.PROMOTED ? MemberRole.PRIMARY.text() : role.text());
        argv.add(settings.scope);
        (event == Event.ON_RELOAD ? reloads : ordinary)
                .put(new Call(event, Command.of(argv), settings.startTimeout));
    }

    /// What became of the newest commands that could not do their work, each a sentence for
    /// operators. Exit codes don't count, since many scripts take no care of theirs, and neither
    /// does what is no longer configured.
    public List<String> problems(ServerSettings settings) {
        return Stream.of(ordinary, reloads)
                .flatMap(place -> place.problem.stream())
                .filter(problem -> settings.callbacks.get(problem.event().text()) != null)
                .map(Problem::text)
                .toList();
    }

    private record Problem(Event event, String text) {}

    /// @param patience after that people are told that it hasn't ended
    private record Call(Event event, Command command, Duration patience) {
        @Override
        public String toString() {
            return "postgresql.callbacks." + event.text() + ": " + command.program();
        }
    }

    private record Running(Call call, Process process) {}

    /// Room for one running command and one that waits for its end.
    private final class Place {
        private @Nullable Running running;
        private @Nullable Call waiting;
        private boolean busy;
        private volatile Optional<Problem> problem = Optional.empty();

        synchronized void put(Call call) {
            waiting = call;
            killRunning();
            if (!busy) {
                busy = true;
                // Begun when this returns: of its own stop the agent tells just before it ends.
                Running first = next();
                Thread.ofVirtual()
                        .name("callback-" + call.event().text())
                        .start(() -> runFrom(first));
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
                                each.call() + " ended with exit code " + code);
                    }
                } catch (InterruptedException e) {
                    return;
                }
            }
        }

        private int awaitEnd(Running each) throws InterruptedException {
            Duration patience = each.call().patience();
            if (!each.process().waitFor(patience)) {
                tell(each.call(), " has not ended in " + patience.toSeconds() + " seconds");
            }
            int code = each.process().waitFor();
            problem = Optional.empty();
            return code;
        }

        private void tell(Call call, String what) {
            LOG.log(System.Logger.Level.WARNING, call + what);
            problem = Optional.of(new Problem(call.event(), call + what));
        }

        private synchronized @Nullable Running next() {
            running = null;
            while (waiting != null) {
                problem = Optional.empty();
                Call call = waiting;
                waiting = null;
                try {
                    running = new Running(call, runner.startSilently(call.command()));
                    return running;
                } catch (IOException e) {
                    tell(call, " can't be started: " + e.getMessage());
                }
            }
            busy = false;
            return null;
        }
    }
}
