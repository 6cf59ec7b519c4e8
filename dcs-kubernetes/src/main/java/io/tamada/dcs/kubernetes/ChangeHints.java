package io.tamada.dcs.kubernetes;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.Subscribers;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.port.PlatformThreads;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Notifies subscribers of changed entries and of leader lease expiry. A renewal changes no entry
/// and causes no notification.
final class ChangeHints implements AutoCloseable {

    private final Supplier<List<Entry>> entries;
    private final LeaderClock clock;
    private final Subscribers subscribers = new Subscribers();
    private Map<String, Entry> seen = Map.of();
    private @Nullable Thread expiryThread;
    private volatile boolean closed;

    /// @param entries supplies the current entries
    ChangeHints(Supplier<List<Entry>> entries, LeaderClock clock) {
        this.entries = entries;
        this.clock = clock;
    }

    synchronized Subscription add(WakeUps wakeUps) {
        if (subscribers.isEmpty()) {
            seen = currentEntries();
        }
        if (expiryThread == null && !closed) {
            expiryThread = PlatformThreads.start("kubernetes-lease-alarm", this::watchLeaseExpiry);
        }
        return subscribers.add(wakeUps);
    }

    private void watchLeaseExpiry() {
        try {
            while (true) {
                clock.awaitExpiry();
                notifyChanges();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Compares the current entries with the previous ones.
    synchronized void notifyChanges() {
        if (closed || subscribers.isEmpty()) {
            return;
        }
        Map<String, Entry> now = currentEntries();
        Set<WakeUps.Hint> changes = EnumSet.noneOf(WakeUps.Hint.class);
        now.forEach((key, entry) -> {
            if (!entry.equals(seen.get(key))) {
                changes.add(KeyPaths.hint(key));
            }
        });
        seen.keySet().stream()
                .filter(key -> !now.containsKey(key))
                .forEach(key -> changes.add(KeyPaths.hint(key)));
        seen = now;
        changes.forEach(this::notifySubscribers);
    }

    private Map<String, Entry> currentEntries() {
        Map<String, Entry> all = new HashMap<>();
        entries.get().forEach(entry -> all.put(entry.key(), entry));
        return all;
    }

    void notifySubscribers(WakeUps.Hint hint) {
        if (!closed) {
            subscribers.tell(hint);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (expiryThread != null) {
            expiryThread.interrupt();
        }
    }
}
