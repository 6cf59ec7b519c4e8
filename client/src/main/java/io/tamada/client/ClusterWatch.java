package io.tamada.client;

import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.PrimaryTracker;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Reads the DCS on each change notification, and periodically in case a notification is lost.
final class ClusterWatch implements Subscription {

    private static final System.Logger LOG = System.getLogger(ClusterWatch.class.getName());
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final ClusterDcs dcs;
    private final PrimaryTracker.Listener listener;
    private final @Nullable ClusterListener outages;
    private final Semaphore changed = new Semaphore(1);
    private final Subscription hints;
    private final Thread thread;
    private volatile boolean closed;

    // Used only by the thread.
    private @Nullable List<Object> reported;
    private boolean failing;

    /// @param outages is told when the DCS is lost and back; null for nobody
    ClusterWatch(
            ClusterDcs dcs, PrimaryTracker.Listener listener, @Nullable ClusterListener outages) {
        this.outages = outages;
        this.dcs = dcs;
        this.listener = listener;
        hints = dcs.watch(_ -> changed.release());
        thread = PlatformThreads.start("tamada-watch", this::follow);
    }

    private void follow() {
        while (!closed && Sleeper.REAL_TIME.sleep(POLL_INTERVAL, changed)) {
            changed.drainPermits();
            try {
                seen(dcs.read());
            } catch (ClientException e) {
                lost(e);
            } catch (RuntimeException e) {
                LOG.log(System.Logger.Level.WARNING, "Could not follow the cluster; retrying", e);
            }
        }
    }

    private void seen(GroupView group) {
        if (failing && outages != null) {
            reported = null;
            tell(outages::dcsBack);
        }
        failing = false;
        ClusterState state = ClusterState.of(group);
        SystemId systemId = group.view().systemId();
        List<Object> now = List.of(withoutPositions(state), String.valueOf(systemId));
        if (!now.equals(reported)) {
            reported = now;
            tell(() -> listener.accept(state, systemId));
        }
    }

    private void lost(ClientException cause) {
        if (closed) {
            return;
        }
        LOG.log(
                failing ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                "Could not read the DCS; retrying: {0}",
                Errors.text(cause));
        ClusterListener told = outages;
        if (!failing && told != null) {
            tell(() -> told.dcsLost(cause));
        }
        failing = true;
    }

    /// A listener may use the client, whose exceptions are then no failure of this watch.
    private static void tell(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.WARNING, "A cluster listener failed", e);
        }
    }

    private static List<Object> withoutPositions(ClusterState state) {
        return List.of(
                state.paused(),
                state.members().stream()
                        .map(m ->
                                Arrays.asList(
                                        m.name(),
                                        m.role(),
                                        m.state(),
                                        m.address(),
                                        m.details().role(),
                                        m.details().timeline(),
                                        m.details().tags(),
                                        m.details().isRestartPending(),
                                        m.details().alarm()))
                        .toList());
    }

    @Override
    public void close() {
        closed = true;
        hints.close();
        thread.interrupt();
    }
}
