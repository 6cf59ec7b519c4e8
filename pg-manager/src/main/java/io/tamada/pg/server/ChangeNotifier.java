package io.tamada.pg.server;

import io.tamada.ha.dcs.Subscription;
import io.tamada.pg.os.ExitWatch;
import io.tamada.pg.os.OsProcess;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// Notifies listeners of server state changes, and watches the processes whose exit is such a
/// change.
public final class ChangeNotifier implements AutoCloseable {

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private @Nullable ExitWatch postmaster;
    private @Nullable ExitWatch receiver;

    public Subscription listen(Runnable listener) {
        // A separate wrapper lets one listener subscribe twice.
        Runnable entry = () -> listener.run();
        listeners.add(entry);
        return () -> listeners.remove(entry);
    }

    public void notifyListeners() {
        listeners.forEach(Runnable::run);
    }

    public synchronized void watchPostmaster(OsProcess process) {
        postmaster = watched(postmaster, process);
    }

    /// Streaming ends when the WAL receiver exits.
    public synchronized void watchReceiver(@Nullable OsProcess process) {
        if (process != null) {
            receiver = watched(receiver, process);
        }
    }

    private @Nullable ExitWatch watched(@Nullable ExitWatch current, OsProcess process) {
        if (current != null) {
            if (current.process().equals(process)) {
                return current;
            }
            current.close();
        }
        return ExitWatch.on(process, this::notifyListeners);
    }

    @Override
    public synchronized void close() {
        listeners.clear();
        if (postmaster != null) {
            postmaster.close();
        }
        if (receiver != null) {
            receiver.close();
        }
    }
}
