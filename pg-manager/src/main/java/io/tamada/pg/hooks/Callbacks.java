package io.tamada.pg.hooks;

import io.tamada.ha.model.Finding;
import io.tamada.ha.model.MemberRole;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.model.internal.Values;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.pg.hooks.CallbackFailures.CallbackArguments;
import io.tamada.pg.os.Command;
import io.tamada.pg.os.CommandRunner;
import io.tamada.pg.settings.ServerSettings;
import io.tamada.pg.settings.ShellWords;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the user's callback commands asynchronously.
///
/// A new callback kills the running one, and only the newest waiting callback runs. `on_reload` has
/// its own queue and does not affect the other callbacks.
public final class Callbacks {

    private static final System.Logger LOG = System.getLogger(Callbacks.class.getName());
    private static final String NOT_STARTED = "could not be started";

    public enum Event {
        ON_START,
        ON_STOP,
        ON_RESTART,
        ON_RELOAD,
        ON_ROLE_CHANGE;

        String text() {
            return name().toLowerCase(java.util.Locale.ROOT);
        }

        String setting() {
            return "postgresql.callbacks." + text();
        }
    }

    private final CommandRunner runner;
    private final CallbackQueue ordinary = new CallbackQueue();
    private final CallbackQueue reloads = new CallbackQueue();
    private final CallbackFailures failures = new CallbackFailures();

    public Callbacks(CommandRunner runner) {
        this.runner = runner;
    }

    public synchronized void call(ServerSettings settings, Event event, MemberRole role) {
        CallbackArguments notice =
                new CallbackArguments(
                        event, role == MemberRole.PROMOTED ? MemberRole.PRIMARY : role);
        failures.recordEvent(notice);
        run(settings, notice);
    }

    /// Retries a failed callback, with its current command. A running callback is left alone,
    /// unless it has timed out. The lock keeps the retry from running after a newer event.
    public synchronized void repeatFailed(ServerSettings settings) {
        CallbackArguments failed = failures.toRepeat(event -> isSet(settings, event));
        if (failed != null && ordinary.isIdleOrOverdue()) {
            run(settings, failed);
        }
    }

    /// Returns the failures that no later callback has cleared, except those of callbacks that are
    /// no longer configured.
    public List<Finding> problems(ServerSettings settings) {
        return failures.problems(
                event -> isSet(settings, event),
                "tamadactl reload CLUSTER " + Values.shellWord(settings.name.value()));
    }

    private static boolean isSet(ServerSettings settings, Event event) {
        return !configured(settings, event).isBlank();
    }

    private static String configured(ServerSettings settings, Event event) {
        return settings.hooks.callbacks().getOrDefault(event.text(), "");
    }

    private void run(ServerSettings settings, CallbackArguments notice) {
        Event event = notice.event();
        if (!isSet(settings, event)) {
            return;
        }
        List<String> argv;
        try {
            argv = new ArrayList<>(ShellWords.split(configured(settings, event)));
        } catch (IllegalArgumentException e) {
            LOG.log(System.Logger.Level.ERROR, "{0}: {1}", event.setting(), Errors.text(e));
            failures.failed(notice, NOT_STARTED);
            return;
        }
        argv.add(event.text());
        argv.add(notice.role().text());
        argv.add(settings.scope);
        (event == Event.ON_RELOAD ? reloads : ordinary)
                .put(
                        new Call(
                                notice,
                                Command.of(argv).ofUser(event.setting()),
                                settings.startTimeout));
    }

    /// @param timeout the run time after which the callback is reported as a problem
    private record Call(CallbackArguments notice, Command command, Duration timeout) {

        /// Patroni's callback for Barman, and therefore ours, exits with 1 for a role that it
        /// skips.
        boolean isSuccess(int code) {
            return code == 0
                    || (code == 1
                            && command.argv().getFirst().matches("(.*/)?(patroni_|tamada-)barman")
                            && command.argv().contains("config-switch"));
        }

        @Override
        public String toString() {
            return notice.event().setting() + ": " + command.program();
        }
    }

    private record Running(Call call, Process process) {}

    /// Holds one running callback and at most one waiting callback.
    private final class CallbackQueue {
        private @Nullable Running running;
        private @Nullable Call waiting;
        private boolean busy;

        /// Whether the running callback was killed to make way for another.
        private boolean superseded;

        /// Whether the running callback has timed out.
        private boolean overdue;

        synchronized boolean isIdleOrOverdue() {
            return !busy || (overdue && waiting == null);
        }

        synchronized void put(Call call) {
            waiting = call;
            killRunning();
            if (!busy) {
                busy = true;
                // Start it before returning: the agent calls on_stop just before it exits.
                Running first = next();
                if (first == null) {
                    return;
                }
                try {
                    PlatformThreads.start(
                            "callback-" + call.notice().event().text(), () -> runFrom(first));
                } catch (OutOfMemoryError _) {
                    // The operating system refuses another thread, so the callback runs unobserved.
                    busy = false;
                }
            }
        }

        private void killRunning() {
            if (running != null) {
                superseded |= running.process().isAlive();
                CommandRunner.killOwn(running.process());
            }
        }

        private void runFrom(Running first) {
            try {
                Running each = first;
                while (each != null) {
                    if (!each.process().waitFor(each.call().timeout())) {
                        timedOut(each.call());
                    }
                    each = ended(each.call(), each.process().waitFor());
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }

        private synchronized void timedOut(Call call) {
            overdue = true;
            report(call, "is still running after " + call.timeout().toSeconds() + " seconds", "");
        }

        /// Records the result of a callback. One that the next callback killed before its timeout
        /// has neither failed nor succeeded.
        ///
        /// @return the next callback, which has been started
        private synchronized @Nullable Running ended(Call call, int code) {
            if (call.isSuccess(code)) {
                failures.succeeded(call.notice());
            } else if (!superseded) {
                report(call, "exited with code " + code, "");
            } else if (overdue) {
                report(call, "timed out and was killed", "");
            } else {
                LOG.log(System.Logger.Level.INFO, call + " was killed by the next callback");
            }
            return next();
        }

        /// @param detail goes only to the log, because it may quote the command
        private void report(Call call, String what, String detail) {
            LOG.log(System.Logger.Level.WARNING, call + " " + what + detail);
            failures.failed(call.notice(), what);
        }

        private synchronized @Nullable Running next() {
            running = null;
            superseded = false;
            overdue = false;
            Call call = waiting;
            waiting = null;
            if (call != null) {
                try {
                    running = new Running(call, runner.start(call.command()));
                    return running;
                } catch (IOException e) {
                    report(call, NOT_STARTED, ": " + Errors.text(e));
                }
            }
            busy = false;
            return null;
        }
    }
}
