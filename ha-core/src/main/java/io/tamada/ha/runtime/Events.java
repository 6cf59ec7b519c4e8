package io.tamada.ha.runtime;

import io.tamada.ha.HaEvent;
import io.tamada.ha.HaListener;
import io.tamada.ha.dcs.Subscription;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/// Delivers events in order and one at a time. No thread waits for another's delivery.
final class Events {
    private static final System.Logger LOG = System.getLogger("io.tamada.ha");

    private final List<HaListener> listeners = new CopyOnWriteArrayList<>();
    private final Queue<HaEvent> queued = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean delivering = new AtomicBoolean();

    Subscription listen(HaListener listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /// Queues an event, which fixes its position in the order. The next [#deliver] passes it to the
    /// listeners.
    void add(HaEvent event) {
        queued.add(event);
    }

    void deliver() {
        while (!queued.isEmpty() && delivering.compareAndSet(false, true)) {
            try {
                for (HaEvent event = queued.poll(); event != null; event = queued.poll()) {
                    notifyListeners(event);
                }
            } finally {
                delivering.set(false);
            }
        }
    }

    private void notifyListeners(HaEvent event) {
        for (HaListener listener : listeners) {
            try {
                listener.on(event);
            } catch (RuntimeException | Error e) {
                LOG.log(Level.WARNING, "A listener failed on event " + event, e);
            }
        }
    }
}
