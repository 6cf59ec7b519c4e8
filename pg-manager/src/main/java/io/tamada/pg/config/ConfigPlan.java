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

/// Decides which settings are written to the configuration files, when they are written, and what
/// to do after a failed start. It has no side effects, so the simulator runs it too.
///
/// There are two protections against a bad change. First, a trial holds back the settings that
/// PostgreSQL is known to reject. Second, if the server still does not start, a fallback restores
/// the values with which it last ran.
public final class ConfigPlan {

    /// The parameters that a fallback never restores, because an earlier value could weaken access
    /// control, encryption, archiving or durability.
    private static final Pattern PROTECTED =
            Pattern.compile(
                    "(hba|ident|hosts|config)_file|data_directory|unix_socket_(group|permissions)|ssl.*"
                            + "|archive_.*|data_sync_retry|wal_log_hints|recovery_.*");

    private ConfigPlan() {}

    /// When new settings are written to the files.
    public enum Change {
        /// At the next start, or when the start in progress has completed.
        WHEN_READY,
        /// When their trial has ended.
        AFTER_TRIAL,
        /// Immediately, followed by a reload if the files have changed.
        RELOAD
    }

    /// @param ready whether the server accepts connections, and is not being bootstrapped
    /// @param tried whether the trial of these settings has a result
    public static Change onChange(boolean ready, boolean tried) {
        return !ready ? Change.WHEN_READY : tried ? Change.RELOAD : Change.AFTER_TRIAL;
    }

    /// The configuration to write, and the stages from which it was derived.
    ///
    /// @param wanted the user's configuration, with invalid values corrected
    /// @param accepted the wanted configuration without the changes that failed the trial
    /// @param config the configuration to write: the accepted one with the fallback applied
    /// @param fallback null if there is none, or if it has ended
    public record Selection(
            ServerConfig wanted,
            ServerConfig accepted,
            ServerConfig config,
            @Nullable Fallback fallback) {

        /// Returns the settings that do not get their wanted values.
        public Set<String> withheld() {
            return wanted.changesFrom(config);
        }
    }

    /// Returns what to write before the first trial has a result. The files keep their current
    /// values.
    ///
    /// @param inForce null if this member's server has never run
    public static Selection beforeTrial(ServerConfig wanted, @Nullable ServerConfig inForce) {
        ServerConfig config =
                inForce == null ? wanted : wanted.with(wanted.changesFrom(inForce), inForce);
        return new Selection(config, config, config, null);
    }

    /// Returns what to write after a trial. A fallback lasts until one of its settings is changed
    /// again.
    ///
    /// @param last null if this member's server has never run
    public static Selection afterTrial(
            ServerConfig wanted, ServerConfig accepted, @Nullable StartRecord last) {
        Fallback fallback = last == null ? null : last.fallback();
        return last != null && fallback != null && fallback.appliesTo(accepted)
                ? new Selection(
                        wanted,
                        accepted,
                        accepted.with(fallback.settings(), last.started()),
                        fallback)
                : new Selection(wanted, accepted, accepted, null);
    }

    /// Returns the configuration in effect on a running server after a reload. A value that is
    /// pending a restart is not included, because it is not yet known to work.
    public static ServerConfig inEffect(Selection written, PendingRestart pending) {
        Map<String, String> running = new HashMap<>();
        pending.reasons().forEach((name, change) -> running.put(name, change.oldValue()));
        running.keySet().removeAll(RecoverySettings.NAMES);
        running.keySet().removeAll(written.accepted().changesFrom(written.config()));
        return written.config().with(running);
    }

    /// An attempt to start the server that has failed.
    ///
    /// @param written null if the settings had no trial result yet
    public record Failure(@Nullable Selection written, TaskResult.Failed result) {}

    /// What to do after a failed attempt.
    public sealed interface Step {
        /// Start again with the same settings, because the failure may have been transient.
        record Repeat() implements Step {}

        /// Start with the previous values of some settings. These values are kept unless this
        /// attempt fails too.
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
        Fallback first = fallbackFor(failures.getFirst(), last, startupOnly);
        if (failures.size() == 1) {
            return first == null
                    ? new Step.GiveUp(failures.getFirst().result())
                    : new Step.Repeat();
        }
        Fallback second = fallbackFor(failures.get(1), last, startupOnly);
        return failures.size() == 2 && first != null && second != null && second.repeats(first)
                ? new Step.FallBack(second)
                : new Step.GiveUp(failures.get(1).result());
    }

    /// Returns the fallback that might avoid a failure. Returns null unless the server has reported
    /// an error, and a parameter that may be restored had a new value.
    private static @Nullable Fallback fallbackFor(
            Failure failure, @Nullable StartRecord last, Set<String> startupOnly) {
        Selection written = failure.written();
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
