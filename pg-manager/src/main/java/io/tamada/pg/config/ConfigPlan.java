package io.tamada.pg.config;

import io.tamada.ha.model.PendingRestart;
import io.tamada.ha.port.TaskResult;
import io.tamada.pg.server.StartErrors;
import io.tamada.pg.server.StartRecord;
import io.tamada.pg.server.StartRecord.Fallback;
import io.tamada.pg.settings.RecoverySettings;
import io.tamada.pg.settings.ServerConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Decides which settings the server's files get, when they get them, and what follows a failed
/// start. Pure: the simulator runs it too.
///
/// A change passes two gates. The trial keeps out what PostgreSQL is known to reject. If the server
/// still does not start, a fallback restores the values with which it last ran.
public final class ConfigPlan {

    /// An earlier value of these could weaken access control, encryption, archiving or durability.
    private static final Pattern PROTECTED =
            Pattern.compile(
                    "(hba|ident|hosts|config)_file|data_directory|unix_socket_(group|permissions)|ssl.*"
                            + "|archive_.*|data_sync_retry|wal_log_hints|recovery_.*");

    private ConfigPlan() {}

    /// When new settings reach the files.
    public enum Change {
        /// With the next start, or when the one in progress has completed.
        WHEN_READY,
        /// The end of their trial installs them.
        AFTER_TRIAL,
        /// Write them now, and have the server reload what has changed.
        RELOAD
    }

    /// @param ready whether the server accepts connections, and is not being bootstrapped
    /// @param tried whether these settings have a verdict
    public static Change onChange(boolean ready, boolean tried) {
        return !ready ? Change.WHEN_READY : tried ? Change.RELOAD : Change.AFTER_TRIAL;
    }

    /// What the files get.
    ///
    /// @param wanted what the user wants, apart from invalid values
    /// @param accepted what has passed the trial
    /// @param config the same after the fallback
    /// @param fallback null if there is none, or if it has ended
    public record Write(
            ServerConfig wanted,
            ServerConfig accepted,
            ServerConfig config,
            @Nullable Fallback fallback) {

        /// Returns the settings that do not get their wanted values.
        public Set<String> withheld() {
            return wanted.changesFrom(config);
        }
    }

    /// Until the first verdict, the files keep what they have.
    ///
    /// @param inForce null if this member's server has never run
    public static Write beforeTrial(ServerConfig wanted, @Nullable ServerConfig inForce) {
        ServerConfig config =
                inForce == null ? wanted : wanted.with(wanted.changesFrom(inForce), inForce);
        return new Write(config, config, config, null);
    }

    /// A fallback lasts until one of its settings is changed again.
    ///
    /// @param last null if this member's server has never run
    public static Write afterTrial(
            ServerConfig wanted, ServerConfig accepted, @Nullable StartRecord last) {
        Fallback fallback = last == null ? null : last.fallback();
        return last != null && fallback != null && fallback.appliesTo(accepted)
                ? new Write(
                        wanted,
                        accepted,
                        accepted.with(fallback.settings(), last.started()),
                        fallback)
                : new Write(wanted, accepted, accepted, null);
    }

    /// Returns what a running server has in effect after it has reloaded the files. A value that
    /// waits for a restart has proved nothing.
    public static ServerConfig inEffect(Write written, PendingRestart pending) {
        Map<String, String> running = new HashMap<>();
        pending.reasons().forEach((name, change) -> running.put(name, change.oldValue()));
        running.keySet().removeAll(RecoverySettings.NAMES);
        running.keySet().removeAll(written.accepted().changesFrom(written.config()));
        return written.config().with(running);
    }

    /// An attempt to start the server that has failed.
    ///
    /// @param written null if the settings had no verdict yet
    public record Failure(@Nullable Write written, TaskResult.Failed result) {}

    /// What follows a failed attempt.
    public sealed interface Step {
        /// Start with the same settings, because the cause may have been a passing one.
        record Repeat() implements Step {}

        /// Start with the previous values of some settings. They stay unless that fails too.
        record FallBack(Fallback fallback) implements Step {}

        /// End the start with this result.
        record GiveUp(TaskResult.Failed result) implements Step {}
    }

    /// If the server fails twice with the same error on values that have never been in effect, it
    /// gets one attempt with their previous values.
    ///
    /// @param failures all attempts of this start, in order
    /// @param last null if there is nothing to fall back to
    /// @param startupOnly the parameters that PostgreSQL reads only at startup
    public static Step afterFailure(
            List<Failure> failures, @Nullable StartRecord last, Set<String> startupOnly) {
        Fallback first = remedy(failures.getFirst(), last, startupOnly);
        if (failures.size() == 1) {
            return first == null
                    ? new Step.GiveUp(failures.getFirst().result())
                    : new Step.Repeat();
        }
        Fallback second = remedy(failures.get(1), last, startupOnly);
        return failures.size() == 2 && first != null && second != null && second.repeats(first)
                ? new Step.FallBack(second)
                : new Step.GiveUp(failures.get(1).result());
    }

    /// Returns null unless the server has reported an error, and had a new value that may be
    /// restored.
    private static @Nullable Fallback remedy(
            Failure failure, @Nullable StartRecord last, Set<String> startupOnly) {
        Write written = failure.written();
        String problem = failure.result().problem();
        if (written == null || last == null || StartErrors.of(problem).isEmpty()) {
            return null;
        }
        Set<String> untried = written.config().changesFrom(last.started());
        untried.removeIf(name -> !isRestorable(name, startupOnly));
        Set<String> settings = written.accepted().changesFrom(written.config());
        return settings.addAll(untried)
                ? new Fallback(written.accepted(), settings, problem)
                : null;
    }

    static boolean isRestorable(String setting, Set<String> startupOnly) {
        return startupOnly.contains(setting) && !PROTECTED.matcher(setting).matches();
    }
}
