package io.tamada.ha.runtime;

import io.tamada.ha.model.ClusterView;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.Observation;
import io.tamada.ha.policy.Outcome;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.policy.TaskView;
import io.tamada.ha.policy.questions.WriteAuthority;
import io.tamada.ha.port.PostgresTask;
import io.tamada.ha.port.Watchdog;

/// Updates the watchdog from each observation, independently of the decision: disarms it when
/// fencing is not needed, and passes on the expiry of failsafe consent.
final class WatchdogController {

    private final Watchdog watchdog;
    private long consentUntilNanos;

    /// Whether a promotion request may be pending in PostgreSQL. Such a request outlives its task
    /// and the agent that issued it.
    private boolean promotionMayBePending = true;

    WatchdogController(Watchdog watchdog) {
        this.watchdog = watchdog;
    }

    /// Disarms the watchdog in maintenance mode, and when no server accepts writes or is about to.
    /// The next server to start is either a standby, which needs no fencing, or a primary, for
    /// which the watchdog is armed first. Once armed for that, it stays armed for the rest of the
    /// cycle.
    void update(Observation seen) {
        promotionMayBePending = mayPromotionBePending(seen);
        if ((cannotAcceptWrites(seen) && !wasJustArmed(seen)) || seen.settings().paused()) {
            watchdog.disable();
        } else {
            watchdog.onCycle();
        }
    }

    /// Handles the last observation before the agent exits. No later cycle can disarm the watchdog.
    void beforeExit(Observation seen) {
        if (cannotAcceptWrites(seen)) {
            watchdog.disable();
        }
    }

    private boolean cannotAcceptWrites(Observation seen) {
        return !seen.postgres().mayAcceptWrites()
                && !mayBecomeWritable(seen.task())
                && !promotionMayBePending;
    }

    private static boolean wasJustArmed(Observation seen) {
        return seen.evidence().outcomes().values().stream()
                .anyMatch(Outcome.OfGuard.class::isInstance);
    }

    private static boolean mayBecomeWritable(TaskView view) {
        return view instanceof TaskView.Running(PostgresTask task, _, _)
                && !(task instanceof PostgresTask.StartStandby);
    }

    /// A promotion request remains possible until the server stops or the DCS shows that this
    /// member is not the leader, which implies that the server was stopped.
    private boolean mayPromotionBePending(Observation seen) {
        boolean ordered =
                seen.isTaskRunning(PostgresTask.Promote.class)
                        || seen.task() instanceof TaskView.Ended(PostgresTask.Promote _, _);
        boolean leads =
                !(seen.store() instanceof StoreAnswer.Seen(ClusterView view))
                        || view.leader().isHeldBy(seen.me().name());
        return ordered || (promotionMayBePending && leads && seen.postgres().isUp());
    }

    /// Extends the watchdog for a primary that runs by failsafe consent.
    void consented(Memory memory, WriteAuthority authority) {
        long until = memory.lease().consentUntilNanos();
        if (until != consentUntilNanos && until != 0) {
            extend(watchdog, authority);
        }
        consentUntilNanos = until;
    }

    /// Passes the expiry of the lease or failsafe consent to the watchdog. If there is neither, the
    /// watchdog keeps its last deadline.
    static void extend(Watchdog watchdog, WriteAuthority authority) {
        if (!authority.isNone()) {
            watchdog.keepAlive(authority.untilNanos());
        }
    }
}
