package io.tamada.ha.port;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Something outside this process that stops the machine or the server when this process hangs.
public interface Watchdog extends AutoCloseable {

    /// Arms it, or confirms that it is armed, for a lease of this length.
    ///
    /// @return false when a watchdog is required and can't be had
    boolean activate(Duration ttl, Duration loopWait);

    /// The lease was granted or renewed, or all others consent: nothing may be writable from this
    /// reading of the elapsed clock on. Comes from several threads, before it is armed as well.
    void keepAlive(long edgeNanos);

    /// In every turn in which there is something to guard. What counts from the last word, as a
    /// device of the machine does, begins anew within the edge that it knows: the store may be
    /// silent, and the lease runs on.
    default void engineTurns() {}

    /// Until when what an earlier agent has armed lets the server go on.
    ///
    /// @return a reading of the elapsed clock; null when nothing is armed
    default @Nullable Long inheritedUntilNanos() {
        return null;
    }

    /// Disarms it: nothing here is writable any more, or nobody is to interfere. Often called when
    /// nothing is armed.
    void disable();

    /// True unless a watchdog is required and can't be had.
    boolean isHealthy();

    /// Whether it would stop the server or the machine now. False for one that is switched off or
    /// could not be started.
    default boolean isFencing() {
        return true;
    }

    /// The agent ends. What is armed stays armed: it was not disabled because something may still
    /// be writable.
    @Override
    void close();

    /// Two of them, each of which is told everything.
    static Watchdog both(Watchdog first, Watchdog second) {
        return new Watchdog() {
            @Override
            public boolean activate(Duration ttl, Duration loopWait) {
                boolean ok = first.activate(ttl, loopWait);
                return second.activate(ttl, loopWait) && ok;
            }

            @Override
            public void keepAlive(long edgeNanos) {
                first.keepAlive(edgeNanos);
                second.keepAlive(edgeNanos);
            }

            @Override
            public void engineTurns() {
                first.engineTurns();
                second.engineTurns();
            }

            @Override
            public @Nullable Long inheritedUntilNanos() {
                Long until = first.inheritedUntilNanos();
                return until != null ? until : second.inheritedUntilNanos();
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

    /// No watchdog at all.
    Watchdog NONE =
            new Watchdog() {
                @Override
                public boolean activate(Duration ttl, Duration loopWait) {
                    return true;
                }

                @Override
                public void keepAlive(long edgeNanos) {}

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
