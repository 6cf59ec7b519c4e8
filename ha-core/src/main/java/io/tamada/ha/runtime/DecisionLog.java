package io.tamada.ha.runtime;

import io.tamada.ha.model.internal.LogLine;
import io.tamada.ha.policy.Decision;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.Rule;
import io.tamada.ha.policy.Step;
import io.tamada.ha.policy.StoreAnswer;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Writes decisions to the log. Used only by the engine thread.
///
/// Each message ends with the rule ID, as in `[rule=promote]`. The ID is a suffix so that messages
/// taken from Patroni still start with Patroni's text, which alerts match. The `Lock owner` line
/// and the lines of [PatroniLogLines] have no suffix.
final class DecisionLog {

    private static final Set<Rule> HEARTBEATS =
            Set.of(
                    Rule.LEADS,
                    Rule.LEADS_STANDBY_CLUSTER,
                    Rule.FOLLOWS,
                    Rule.FOLLOWS_STANDBY_LEADER);

    private final System.Logger log;
    private final PatroniLogLines compatible;

    private String lastKey = "";
    private long lastLoggedAt;

    /// Uses the agent's loggers. The agent prints messages from the second one as CRITICAL.
    DecisionLog() {
        this(System.getLogger("io.tamada.ha"), System.getLogger("io.tamada.ha.critical"));
    }

    DecisionLog(System.Logger log, System.Logger critical) {
        this.log = log;
        this.compatible = new PatroniLogLines(log, critical);
    }

    /// Logs a decision before it is executed. A watchdog decision is left to [#executed], because
    /// only then is it known whether there is a watchdog.
    void decided(Observation seen, Step step) {
        if (!(step.decision() instanceof Decision.Guard)) {
            write(seen, step);
        }
    }

    /// Logs the outcome of a decision.
    ///
    /// @param fenced whether a watchdog or lease guard was active before or after the decision
    void executed(Observation seen, Step step, @Nullable Outcome outcome, boolean fenced) {
        if (outcome instanceof Outcome.OfGuard(boolean ok)) {
            if (ok && !fenced) {
                return;
            }
            write(seen, step);
        }
        String result = JournalText.outcome(outcome);
        log.log(
                Level.DEBUG,
                () -> withRule(step.says() + (result.isEmpty() ? "" : " -> " + result), step));
    }

    /// Logs every action and every change of state, and an unchanged state once per interval.
    private void write(Observation seen, Step step) {
        Rule rule = step.decision().rule();
        boolean hold = step.decision() instanceof Decision.Hold;
        // Messages of one waiting rule may differ only in a countdown, which is not a change.
        String key = hold ? rule + " " + owner(seen) + heartbeat(seen, step) : step.says();
        if (hold
                && key.equals(lastKey)
                && seen.now() - lastLoggedAt < interval(seen, rule).toNanos()) {
            return;
        }
        if (!hold && Journal.isRoutine(rule)) {
            return;
        }
        compatible.write(seen, rule);
        if (hold) {
            log.log(
                    Level.INFO,
                    "Lock owner: {0}; I am {1}",
                    owner(seen),
                    seen.me().name(),
                    LogLine.LOCK_OWNER);
        }
        for (String reason : step.because()) {
            boolean warning = step.warnings().contains(reason);
            // Alarms logs these when they change.
            if (!step.alarms().contains(reason)) {
                line(warning ? Level.WARNING : Level.INFO, reason, step);
            }
        }
        String prefix = seen.settings().paused() ? "PAUSE: " : "";
        line(Level.INFO, prefix + step.says(), step);
        lastKey = key;
        lastLoggedAt = seen.now();
    }

    private void line(Level level, String message, Step step) {
        if (level == Level.INFO && HEARTBEATS.contains(step.decision().rule())) {
            log.log(level, "{0}", withRule(message, step), LogLine.HEARTBEAT);
        } else {
            log.log(level, withRule(message, step));
        }
    }

    private static String withRule(String message, Step step) {
        return message + " [rule=" + step.decision().rule().label() + "]";
    }

    /// Returns a key that changes when the "no action" line must be logged again; empty for other
    /// decisions.
    private static String heartbeat(Observation seen, Step step) {
        return HEARTBEATS.contains(step.decision().rule())
                ? Alarms.withoutNumbers(seen.settings().paused() + step.says() + step.because())
                : "";
    }

    /// Returns how often an unchanged state is logged: once per `loop_wait`, or once a minute for
    /// "no action" and while the DCS is unreachable.
    private static Duration interval(Observation seen, Rule rule) {
        return HEARTBEATS.contains(rule) || seen.store() instanceof StoreAnswer.Silent
                ? Duration.ofMinutes(1)
                : seen.settings().timings().loopWait().minusMillis(100);
    }

    private static String owner(Observation seen) {
        return Objects.toString(seen.viewOrEmpty().leaderName(), "None");
    }
}
