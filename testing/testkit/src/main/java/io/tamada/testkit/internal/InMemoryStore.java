package io.tamada.testkit.internal;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueDcs;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/// An in-memory key-value store that acts as the DCS server for any number of clients.
///
/// Sessions expire by the given clock. There is no background thread: due work runs on any call,
/// including [#tick]. Thread-safe, non-blocking, and deterministic if its callers are.
public final class InMemoryStore {

    /// Any TTL, atomic reads and immediate change notifications.
    public static final DcsCapabilities CAPABILITIES =
            new DcsCapabilities(
                    true,
                    DcsCapabilities.Expiry.STORE,
                    Duration.ofMillis(1),
                    Duration.ofMillis(1),
                    true,
                    false);

    /// A request in flight whose caller has timed out.
    private record InFlight(long atNanos, long order, Supplier<?> request) {}

    /// Not a record: subscriptions with equal fields must stay distinct.
    private static final class Watcher {
        private final StoreNetwork network;
        private final WakeUps wakeUps;

        Watcher(StoreNetwork network, WakeUps wakeUps) {
            this.network = network;
            this.wakeUps = wakeUps;
        }
    }

    private final TimeSource time;
    private final DcsCapabilities capabilities;
    private final InMemoryKeys keys;
    private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
    private final PriorityQueue<InFlight> inFlight =
            new PriorityQueue<>((a, b) ->
                    a.atNanos() == b.atNanos()
                            ? Long.compare(a.order(), b.order())
                            : Long.signum(a.atNanos() - b.atNanos()));
    private long sent;

    public InMemoryStore(TimeSource time) {
        this(time, CAPABILITIES);
    }

    /// Creates a store that reports these capabilities and rounds TTLs accordingly.
    public InMemoryStore(TimeSource time, DcsCapabilities capabilities) {
        this.time = time;
        this.capabilities = capabilities;
        this.keys = new InMemoryKeys(capabilities);
    }

    /// Creates a client with its own connection.
    public InMemoryKeyValueStore connect(Waiter waiter, StoreNetwork network) {
        return new InMemoryKeyValueStore(this, time, waiter, network);
    }

    /// Creates a member's DCS client with its own connection.
    public KeyValueDcs dcs(MemberName member, Duration ttl, Waiter waiter, StoreNetwork network) {
        return new KeyValueDcs(connect(waiter, network), member, ttl);
    }

    /// Processes what is due: expired sessions and delayed requests.
    public void tick() {
        perform(() -> true);
    }

    /// Returns the clock reading at which [#tick] next has work to do.
    public synchronized OptionalLong nextDueNanos() {
        OptionalLong expiry = keys.nextExpiry();
        InFlight next = inFlight.peek();
        if (next == null) {
            return expiry;
        }
        return OptionalLong.of(
                expiry.isPresent() && expiry.getAsLong() - next.atNanos() < 0
                        ? expiry.getAsLong()
                        : next.atNanos());
    }

    /// Returns the current keys, sorted.
    public List<Entry> entries() {
        return perform(keys::entries);
    }

    /// Expires a session immediately.
    public void expire(String session) {
        perform(() -> keys.expire(session));
    }

    DcsCapabilities capabilities() {
        return capabilities;
    }

    InMemoryKeys keys() {
        return keys;
    }

    /// Runs the due work and then one request, and notifies the watchers.
    <R> R perform(Supplier<R> request) {
        R result;
        List<String> changed;
        synchronized (this) {
            long now = time.nanos();
            for (InFlight next = inFlight.peek();
                    next != null && next.atNanos() - now <= 0;
                    next = inFlight.peek()) {
                inFlight.remove();
                keys.expireUntil(next.atNanos());
                Object _ = next.request().get();
            }
            keys.expireUntil(now);
            result = request.get();
            changed = keys.takeChanged();
        }
        changed.forEach(this::tell);
        return result;
    }

    /// Schedules a delayed request.
    synchronized void performAt(long atNanos, Supplier<?> request) {
        inFlight.add(new InFlight(atNanos, sent++, request));
    }

    private void tell(String key) {
        WakeUps.Hint hint = KeyPaths.hint(key);
        for (Watcher watcher : watchers) {
            if (watcher.network.delivers(hint)) {
                watcher.wakeUps.wake(hint);
            }
        }
    }

    /// Reports a lost connection to all clients, as client libraries do.
    public void disconnect() {
        watchers.forEach(watcher -> watcher.wakeUps.wake(WakeUps.Hint.CONNECTION));
    }

    Subscription watch(StoreNetwork network, WakeUps wakeUps) {
        Watcher watcher = new Watcher(network, wakeUps);
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }

    public static <T> List<T> drained(List<T> list) {
        List<T> copy = new ArrayList<>(list);
        list.clear();
        return copy;
    }
}
