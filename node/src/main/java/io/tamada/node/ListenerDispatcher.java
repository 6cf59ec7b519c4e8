package io.tamada.node;

import io.tamada.ha.HaEvent;
import io.tamada.ha.HaListener;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.port.PlatformThreads;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Calls the application's listeners on a separate thread, so that they cannot delay the HA loop.
final class ListenerDispatcher implements HaListener, AutoCloseable {

    private static final System.Logger LOG = System.getLogger(ListenerDispatcher.class.getName());
    private static final int QUEUE_SIZE = 1024;

    private final List<HaListener> all = new CopyOnWriteArrayList<>();
    private final ExecutorService thread =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(QUEUE_SIZE),
                    PlatformThreads.factory("tamada-listeners"),
                    new ThreadPoolExecutor.DiscardOldestPolicy());

    Subscription add(HaListener listener) {
        all.add(listener);
        return () -> all.remove(listener);
    }

    @Override
    public void on(HaEvent event) {
        if (!all.isEmpty()) {
            thread.execute(() -> deliver(event));
        }
    }

    private void deliver(HaEvent event) {
        for (HaListener listener : all) {
            try {
                listener.on(event);
            } catch (RuntimeException e) {
                LOG.log(System.Logger.Level.WARNING, "A listener failed on " + event, e);
            }
        }
    }

    /// Stops accepting events. Queued events are still delivered.
    @Override
    public void close() {
        thread.shutdown();
    }
}
