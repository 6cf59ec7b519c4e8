package io.tamada.client;

import io.tamada.client.internal.ClusterDcs;
import io.tamada.client.internal.GroupView;
import io.tamada.client.internal.PrimaryTracker;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.internal.Errors;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Watches a cluster: reads the DCS on each change notification, and periodically in case a
/// notification is lost. It occupies one thread while it reads or calls its listener, and none
/// otherwise.
final class ClusterWatch implements Subscription {

    private static final System.Logger LOG = System.getLogger(ClusterWatch.class.getName());
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private final ClusterDcs dcs;
    private final PrimaryTracker.Listener listener;
    private final @Nullable ClusterListener outages;
    private final Subscription notifications;
    private final Subscription polls;
    private volatile boolean closed;

    // Guarded by this object's lock.
    private boolean changed;
    private boolean active;
    private @Nullable Thread thread;

    // Used only by the active thread.
    private @Nullable List<Object> reported;
    private boolean failing;

    /// @param outages is notified when the DCS becomes unreachable and reachable again; may be null
    ClusterWatch(
            ClusterDcs dcs, PrimaryTracker.Listener listener, @Nullable ClusterListener outages) {
        this.outages = outages;
        this.dcs = dcs;
        this.listener = listener;
        notifications = dcs.watch(_ -> wake());
        polls = dcs.connections().every(POLL_INTERVAL, this::wake);
        wake();
    }

    private void wake() {
        synchronized (this) {
            changed = true;
            if (active || closed) {
                return;
            }
            active = true;
        }
        dcs.connections().execute(this::follow);
    }

    private void follow() {
        Thread current = Thread.currentThread();
        String idleName = current.getName();
        current.setName("tamada-watch " + dcs.id());
        while (takeChange()) {
            try {
                publishState(dcs.read());
            } catch (ClientException e) {
                reportOutage(e);
            } catch (RuntimeException | Error e) {
                if (!closed) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "Could not follow cluster " + dcs.id() + "; retrying",
                            e);
                }
            }
        }
        current.setName(idleName);
    }

    /// Returns whether the DCS must be read again, and clears that flag. If not, the calling thread
    /// stops working for this watch.
    private synchronized boolean takeChange() {
        active = changed && !closed;
        changed = false;
        thread = active ? Thread.currentThread() : null;
        return active;
    }

    private void publishState(GroupView group) {
        if (failing && outages != null) {
            reported = null;
            callListener(outages::dcsBack);
        }
        failing = false;
        ClusterState state = ClusterState.of(group);
        SystemId systemId = group.view().systemId();
        List<Object> now = List.of(withoutPositions(state), String.valueOf(systemId));
        if (!now.equals(reported)) {
            reported = now;
            callListener(() -> listener.accept(state, systemId));
        }
    }

    private void reportOutage(ClientException cause) {
        if (closed) {
            return;
        }
        LOG.log(
                failing ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                "Could not read cluster {0} from the DCS; retrying: {1}",
                dcs.id(),
                Errors.text(cause));
        ClusterListener outageListener = outages;
        if (!failing && outageListener != null) {
            callListener(() -> outageListener.dcsLost(cause));
        }
        failing = true;
    }

    /// Calls a listener and logs its exceptions. A listener may use the client, and an exception
    /// from there must not be mistaken for a failed read of this watch.
    private void callListener(Runnable call) {
        if (closed) {
            return;
        }
        try {
            call.run();
        } catch (RuntimeException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "A listener of cluster " + dcs.id() + " failed",
                    e);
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
        notifications.close();
        polls.close();
        synchronized (this) {
            if (thread != null) {
                thread.interrupt();
            }
        }
    }
}
