package io.tamada.testkit;

import io.tamada.dcs.internal.Timestamps;
import io.tamada.ha.model.Lsn;
import io.tamada.ha.model.MemberName;
import io.tamada.ha.model.SystemId;
import io.tamada.ha.model.Timeline;
import io.tamada.ha.model.Upstream;
import io.tamada.ha.time.TimeSource;
import io.tamada.testkit.internal.InMemoryStore;
import io.tamada.testkit.internal.Waiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The simulated environment that [FakePostgres] servers share: replication connections and client
/// commits.
///
/// Anything that takes time is a scheduled event. There is no background thread: due events run
/// when a server is used or [#tick] is called. [#nextDueNanos] gives a simulation the time of the
/// next event. Thread-safe, non-blocking, and deterministic if its callers are.
@SuppressWarnings("deprecation") // FakePostgres
public final class FakeReplication {

    private record Event(long atNanos, long order, Runnable action) {}

    private final TimeSource time;
    private final Map<MemberName, FakeServer> servers = new TreeMap<>();
    private final List<Commit> commits = new ArrayList<>();
    private final List<Runnable> toNotify = new ArrayList<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>((a, b) ->
                    a.atNanos() == b.atNanos()
                            ? Long.compare(a.order(), b.order())
                            : Long.signum(a.atNanos() - b.atNanos()));
    private BiPredicate<MemberName, MemberName> reachable = (_, _) -> true;
    private Duration delay = Duration.ofMillis(1);
    private Duration timeout = Duration.ofSeconds(10);
    private Duration reconnect = Duration.ofSeconds(1);
    private long scheduled;
    private long clusters;
    private long now;

    /// Creates an environment without servers and with a fault-free network.
    public FakeReplication(TimeSource time) {
        this.time = time;
        this.now = time.nanos();
    }

    /// Sets which servers can reach each other. The predicate is evaluated in both directions for
    /// every transmission, and must not call back into this object.
    public synchronized FakeReplication network(BiPredicate<MemberName, MemberName> canReach) {
        reachable = canReach;
        return this;
    }

    /// Sets the one-way delay for WAL and for its acknowledgment.
    public synchronized FakeReplication delay(Duration oneWay) {
        delay = oneWay;
        return this;
    }

    /// Sets the timeout after which a replication connection without contact is closed
    /// (`wal_sender_timeout`).
    public synchronized FakeReplication timeout(Duration value) {
        timeout = value;
        return this;
    }

    /// Sets how long a standby waits before it reconnects (`wal_retrieve_retry_interval`).
    public synchronized FakeReplication reconnect(Duration value) {
        reconnect = value;
        return this;
    }

    /// Creates a server without data.
    ///
    /// @param waiter how its tasks wait
    public FakePostgres server(MemberName name, Waiter waiter) {
        return server(name, waiter, FakeWork.usual());
    }

    /// Creates a server without data.
    ///
    /// @param work determines the duration and outcome of its tasks
    public synchronized FakePostgres server(MemberName name, Waiter waiter, FakeWork work) {
        FakeServer server = new FakeServer(this, name);
        if (servers.putIfAbsent(name, server) != null) {
            throw new IllegalArgumentException("a server named " + name + " already exists");
        }
        return new FakePostgres(this, server, waiter, work);
    }

    /// Runs the events that are due.
    public void tick() {
        perform(() -> true);
    }

    /// Returns the clock reading at which the next event is due.
    public synchronized OptionalLong nextDueNanos() {
        Event next = events.peek();
        return next == null ? OptionalLong.empty() : OptionalLong.of(next.atNanos());
    }

    /// Every commit that a client made, in order.
    public synchronized List<Commit> commits() {
        return List.copyOf(commits);
    }

    /// Returns the acknowledged commits that this WAL does not contain.
    public synchronized List<Commit> lostBy(Wal wal) {
        return commits.stream().filter(c -> c.isAcknowledged() && !c.isIn(wal)).toList();
    }

    /// Discards completed commits, to limit the memory use of long runs.
    public synchronized void forgetCommits() {
        commits.removeIf(c -> c.state() != Commit.State.PENDING);
    }

    /// Runs the due events and then the action, and notifies the listeners.
    <R> R perform(Supplier<R> action) {
        R result;
        List<Runnable> notices;
        synchronized (this) {
            long until = time.nanos();
            for (Event next = events.peek();
                    next != null && next.atNanos() - until <= 0;
                    next = events.peek()) {
                events.remove();
                now = next.atNanos();
                next.action().run();
            }
            now = until;
            result = action.get();
            notices = InMemoryStore.drained(toNotify);
        }
        notices.forEach(Runnable::run);
        return result;
    }

    // The remaining methods are for servers and streams, which hold this object's lock.

    long now() {
        return now;
    }

    Duration delay() {
        return delay;
    }

    Duration timeout() {
        return timeout;
    }

    Duration reconnect() {
        return reconnect;
    }

    TimeSource time() {
        return time;
    }

    String wallText() {
        return Timestamps.iso(time.wall());
    }

    void after(Duration duration, Runnable action) {
        events.add(new Event(now + duration.toNanos(), scheduled++, action));
    }

    void notifyLater(List<Runnable> listeners) {
        toNotify.addAll(listeners);
    }

    boolean linked(FakeServer a, FakeServer b) {
        return reachable.test(a.name(), b.name()) && reachable.test(b.name(), a.name());
    }

    /// Returns the server of an upstream. A remote upstream is found by its host name.
    @Nullable FakeServer find(Upstream upstream) {
        return switch (upstream) {
            case Upstream.None() -> null;
            case Upstream.Member(MemberName name, _) -> servers.get(name);
            case Upstream.Remote(var source) ->
                    source.host() == null ? null : servers.get(MemberName.of(source.host()));
        };
    }

    SystemId newCluster() {
        return new SystemId(Long.toString(7_000_000_000_000_000_000L + ++clusters));
    }

    Wal newWal() {
        return new Wal(
                new Wal.Branch(Timeline.FIRST, null, Lsn.ZERO, wallText()), Lsn.of(0x1000000));
    }

    void record(Commit commit) {
        commits.add(commit);
    }
}
