package io.tamada.ha.runtime;

import io.tamada.ha.policy.Evidence;
import io.tamada.ha.policy.Memory;
import io.tamada.ha.policy.StoreAnswer;
import io.tamada.ha.port.Mailbox.WakeReason;
import java.time.Duration;
import java.util.Set;

/// Leaves a previously unmanaged server unchanged until the DCS has responded once. The DCS address
/// may be mistyped, and no lease has expired that another member could now hold.
///
/// The same applies to a primary left by a previous agent while its lease lasts. No other member
/// can be the leader during that time, and the lease guard knows when it ends.
final class InitialDcsWait {

    private static final System.Logger LOG = System.getLogger("io.tamada.ha");
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private InitialDcsWait() {}

    /// Waits for the first DCS response if that is required.
    ///
    /// @return false if the agent must terminate instead
    static boolean await(EngineContext context, Observer observer) throws InterruptedException {
        boolean neverManaged = context.postgres().wasNeverManaged();
        Long lease = context.watchdog().inheritedUntilNanos();
        long nextLogNanos = context.time().nanos();
        while (!observer.isShuttingDown()) {
            long now = context.time().nanos();
            Duration stop = observer.deadlines().stopMargin(observer.settings());
            if (!neverManaged && (lease == null || lease - now <= stop.toNanos())) {
                return true;
            }
            observer.beginCycle(Set.of(WakeReason.STORE_CHANGED));
            if (!(observer.store() instanceof StoreAnswer.Silent(String problem))) {
                return true;
            }
            if (!neverManaged && !observer.observe(Memory.EMPTY, Evidence.NONE).postgres().isUp()) {
                return true;
            }
            if (now - nextLogNanos >= 0) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "Waiting for the DCS; until it responds, PostgreSQL{0} is left unchanged: {1}",
                        neverManaged ? ", which no cluster has managed yet," : "",
                        problem);
                nextLogNanos = now + LOG_INTERVAL.toNanos();
            }
            var _ = context.mailbox().await(now + RETRY_DELAY.toNanos());
        }
        return !neverManaged;
    }
}
