package io.tamada.ha.port;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An external fencing mechanism that stops the host or the server if this process hangs.
public interface Watchdog extends AutoCloseable {

    /// Arms the watchdog for a lease of this duration, or confirms that it is armed.
    ///
    /// @return false if a required watchdog is unavailable
    boolean activate(Duration ttl, Duration loopWait);

    /// Sets the monotonic time from which PostgreSQL must not accept writes. Called when the lease
    /// is granted or renewed, or failsafe consent is obtained. May be called from several threads,
    /// and before the watchdog is armed.
    void keepAlive(long expiryNanos);

    /// Returns how long before a lease of this duration expires in the DCS this watchdog must have
    /// fired. The engine treats the lease and failsafe consent as ending that much earlier, also in
    /// [#keepAlive], so that it stops the server first. The margin must leave time for the renewal
    /// that is due after a third of the ttl.
    default Duration safetyMargin(Duration ttl) {
        return Duration.ZERO;
    }

    /// Called in every HA cycle in which fencing is needed. A watchdog that counts down from its
    /// last keepalive, such as a device, restarts its timer up to the known lease expiry. The lease
    /// remains valid even if the DCS is unreachable.
    default void onCycle() {}

    /// Returns until when a watchdog armed by a previous agent lets the server run.
    ///
    /// @return a reading of the monotonic clock; null if nothing is armed
    default @Nullable Long inheritedUntilNanos() {
        return null;
    }

    /// Called as soon as the engine has stopped the server, before it can start another. Close to
    /// the lease expiry, the call of [#disable] in the next HA cycle may come too late.
    default void serverStopped() {}

    /// Disarms the watchdog, because the server accepts no writes or the cluster is paused. Often
    /// called when it is not armed.
    void disable();

    /// Returns false if a required watchdog is unavailable.
    boolean isHealthy();

    /// Whether it would currently stop the server or the host. False if it is turned off or failed
    /// to start.
    default boolean isFencing() {
        return true;
    }

    /// Called when the agent terminates. An armed watchdog stays armed, because the server may
    /// still accept writes.
    @Override
    void close();

    /// Combines two watchdogs, both of which receive every call.
    static Watchdog both(Watchdog first, Watchdog second) {
        return new Watchdog() {
            @Override
            public boolean activate(Duration ttl, Duration loopWait) {
                boolean ok = first.activate(ttl, loopWait);
                return second.activate(ttl, loopWait) && ok;
            }

            @Override
            public void keepAlive(long expiryNanos) {
                first.keepAlive(expiryNanos);
                second.keepAlive(expiryNanos);
            }

            @Override
            public Duration safetyMargin(Duration ttl) {
                return Collections.max(List.of(first.safetyMargin(ttl), second.safetyMargin(ttl)));
            }

            @Override
            public void onCycle() {
                first.onCycle();
                second.onCycle();
            }

            @Override
            public @Nullable Long inheritedUntilNanos() {
                Long until = first.inheritedUntilNanos();
                Long other = second.inheritedUntilNanos();
                return until == null || (other != null && other - until < 0) ? other : until;
            }

            @Override
            public void serverStopped() {
                first.serverStopped();
                second.serverStopped();
            }

            @Override
            public void disable() {
                first.disable();
                second.disable();
            }

            @Override
            public boolean isHealthy() {
                return first.isHealthy() && second.isHealthy();
            }

            @Override
            public boolean isFencing() {
                return first.isFencing() || second.isFencing();
            }

            @Override
            public void close() {
                first.close();
                second.close();
            }
        };
    }

    /// No watchdog.
    Watchdog NONE =
            new Watchdog() {
                @Override
                public boolean activate(Duration ttl, Duration loopWait) {
                    return true;
                }

                @Override
                public void keepAlive(long expiryNanos) {}

                @Override
                public void disable() {}

                @Override
                public boolean isHealthy() {
                    return true;
                }

                @Override
                public boolean isFencing() {
                    return false;
                }

                @Override
                public void close() {}
            };
}
