package io.tamada.simulator.world;

import io.tamada.simulator.baton.BatonScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Carries messages between hosts, the DCS and the clients. Faults delay, drop, duplicate or block
/// them.
public final class Network {

    /// The address of the DCS. A host's address is its name.
    public static final String STORE = "store";

    /// The address of the clients.
    public static final String CLIENTS = "clients";

    private static final long MILLIS = 1_000_000L;

    /// One direction between two addresses.
    public record Route(String from, String to) implements Comparable<Route> {
        @Override
        public int compareTo(Route other) {
            int byFrom = from.compareTo(other.from);
            return byFrom != 0 ? byFrom : to.compareTo(other.to);
        }
    }

    private final BatonScheduler scheduler;
    private final Set<Route> blocked = new TreeSet<>();
    private final Map<String, Long> slowedNanos = new TreeMap<>();
    private final Map<Route, Long> lateNanos = new TreeMap<>();
    private final List<Runnable> listeners = new ArrayList<>();
    private long latencyNanos;
    private double lossRate;
    private double doubleRate;

    public Network(BatonScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /// Registers a listener that runs whenever a route is blocked or opened.
    void onChange(Runnable listener) {
        listeners.add(listener);
    }

    public void block(String from, String to) {
        blocked.add(new Route(from, to));
        listeners.forEach(Runnable::run);
    }

    public void open(String from, String to) {
        blocked.remove(new Route(from, to));
        listeners.forEach(Runnable::run);
    }

    /// Adds a random delay of up to `nanos` to messages to or from this address; zero removes it.
    public void slow(String address, long nanos) {
        if (nanos == 0) {
            slowedNanos.remove(address);
        } else {
            slowedNanos.put(address, nanos);
        }
    }

    /// Adds a fixed delay to messages in this direction only; zero removes it.
    public void delay(String from, String to, long nanos) {
        if (nanos == 0) {
            lateNanos.remove(new Route(from, to));
        } else {
            lateNanos.put(new Route(from, to), nanos);
        }
    }

    /// Adds this delay to every message. It is a property of the network, and no fault.
    public void useLatency(long nanos) {
        latencyNanos = nanos;
    }

    public boolean hasLatency() {
        return latencyNanos > 0;
    }

    /// The time that a login to PostgreSQL spends on the network: five round trips.
    long loginNanos() {
        return 10 * latencyNanos;
    }

    /// Sets the fractions of messages that are lost and duplicated.
    public void disturb(double loss, double doubled) {
        lossRate = loss;
        doubleRate = doubled;
    }

    /// Opens all routes and removes all delay, loss and duplication.
    public void heal() {
        blocked.clear();
        slowedNanos.clear();
        lateNanos.clear();
        disturb(0, 0);
        listeners.forEach(Runnable::run);
    }

    public boolean passes(String from, String to) {
        return blocked.isEmpty() || !blocked.contains(new Route(from, to));
    }

    public boolean connects(String one, String other) {
        return passes(one, other) && passes(other, one);
    }

    /// Draws the latency of one message.
    public long delayNanos(String from, String to) {
        long delay = latencyNanos + MILLIS / 5 + scheduler.random().nextLong(MILLIS);
        if (!lateNanos.isEmpty()) {
            delay += lateNanos.getOrDefault(new Route(from, to), 0L);
        }
        if (slowedNanos.isEmpty()) {
            return delay;
        }
        long slowed =
                Math.max(slowedNanos.getOrDefault(from, 0L), slowedNanos.getOrDefault(to, 0L));
        return slowed == 0 ? delay : delay + scheduler.random().nextLong(slowed);
    }

    /// Sends a message that may be lost. `onArrival` runs outside all simulated threads.
    public void send(String from, String to, Runnable onArrival) {
        boolean lost = lossRate > 0 && scheduler.random().nextDouble() < lossRate;
        if (lost || !passes(from, to)) {
            return;
        }
        Runnable arrival =
                () -> {
                    if (passes(from, to)) {
                        onArrival.run();
                    }
                };
        scheduler.in(delayNanos(from, to), arrival);
        if (doubleRate > 0 && scheduler.random().nextDouble() < doubleRate) {
            scheduler.in(
                    delayNanos(from, to) + scheduler.random().nextLong(1000 * MILLIS), arrival);
        }
    }
}
