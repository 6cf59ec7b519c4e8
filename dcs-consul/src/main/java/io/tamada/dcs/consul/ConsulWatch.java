package io.tamada.dcs.consul;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.Subscribers;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.model.Revision;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kiwiproject.consul.model.ConsulResponse;
import org.kiwiproject.consul.model.kv.Value;

/// Watches the cluster's keys with consecutive blocking queries. It runs while there is a
/// subscriber.
final class ConsulWatch implements AutoCloseable {

    private static final Duration WAIT = Duration.ofSeconds(20);

    /// The timeout of a blocking query. Consul adds up to one sixteenth to the requested wait time.
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(25);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final ConsulAgent agent;
    private final ConsulKeys keys;
    private final TimeSource time;
    private final Subscribers subscribers = new Subscribers();
    private @Nullable Thread watchThread;
    private boolean closed;

    /// The last response; null while Consul is unreachable.
    private volatile @Nullable QueryResponse last;

    /// The index of this client's last write. A response with a lower index is outdated.
    private final AtomicLong lastWriteIndex = new AtomicLong();

    /// The number of this client's writes with an unknown index. Only a query started after them is
    /// certain to include them.
    private final AtomicLong writesWithoutIndex = new AtomicLong();

    ConsulWatch(ConsulAgent agent, ConsulKeys keys, TimeSource time) {
        this.agent = agent;
        this.keys = keys;
        this.time = time;
    }

    synchronized Subscription add(WakeUps wakeUps) {
        Subscription own = subscribers.add(wakeUps);
        if (watchThread == null && !closed) {
            watchThread = PlatformThreads.start("consul-watch " + keys.paths(), this::watch);
        }
        return () -> remove(own);
    }

    private synchronized void remove(Subscription own) {
        own.close();
        if (subscribers.isEmpty()) {
            stop();
        }
    }

    private synchronized void stop() {
        if (watchThread != null) {
            watchThread.interrupt();
            watchThread = null;
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        stop();
    }

    /// The response to a blocking query.
    ///
    /// @param index the index for the next query
    /// @param atNanos when the response arrived; the keys were current at that time
    /// @param writesWithoutIndexAtStart the number of writes with an unknown index when the query
    ///   started
    private record QueryResponse(
            long index, List<Entry> entries, long atNanos, long writesWithoutIndexAtStart) {
        Map<String, Revision> revisions() {
            return entries.stream().collect(Collectors.toMap(Entry::key, Entry::revision));
        }
    }

    /// Records a write by this client.
    ///
    /// @param index the index of the change; null if unknown
    void recordWrite(@Nullable Long index) {
        if (index == null) {
            writesWithoutIndex.incrementAndGet();
        } else {
            lastWriteIndex.accumulateAndGet(index, Math::max);
        }
    }

    /// Returns the keys of the last response, or null if it is older than `within` or lacks a write
    /// by this client.
    @Nullable List<Entry> cachedEntries(Duration within) {
        QueryResponse seen = last;
        return seen != null
                        && seen.index() >= lastWriteIndex.get()
                        && seen.writesWithoutIndexAtStart() == writesWithoutIndex.get()
                        && time.nanos() - seen.atNanos() < within.toNanos()
                ? seen.entries()
                : null;
    }

    private void watch() {
        QueryResponse seen = new QueryResponse(0, List.of(), time.nanos(), 0);
        boolean lost = false;
        try {
            while (!Thread.currentThread().isInterrupted()) {
                QueryResponse next = next(seen);
                last = next;
                if (next == null) {
                    if (!lost) {
                        subscribers.tell(WakeUps.Hint.CONNECTION);
                    }
                    lost = true;
                    TimeUnit.NANOSECONDS.sleep(RETRY_DELAY.toNanos());
                } else {
                    if (lost) {
                        subscribers.tell(WakeUps.Hint.CONNECTION);
                    }
                    lost = false;
                    subscribers.tell(changes(seen.revisions(), next.revisions()));
                    seen = next;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            last = null;
        }
    }

    /// Waits for a change or the timeout and returns the keys, or null if the query fails.
    private @Nullable QueryResponse next(QueryResponse seen) throws InterruptedException {
        long changes = writesWithoutIndex.get();
        if (!(agent.awaitTree(
                        keys.prefix(), seen.index(), WAIT, Deadline.after(time, QUERY_TIMEOUT))
                instanceof ConsulReply.Answered<ConsulResponse<List<Value>>> answered)) {
            return null;
        }
        ConsulResponse<List<Value>> response = answered.value();
        if (response == null) {
            return null;
        }
        List<Entry> entries = keys.entries(answered.status(), response.getResponse());
        if (entries == null) {
            return null;
        }
        // The index goes backwards after Consul is restored from a snapshot: start again from zero.
        long reportedIndex = response.getIndex().longValue();
        long index = reportedIndex < seen.index() ? 0 : Math.max(1, reportedIndex);
        return new QueryResponse(index, entries, time.nanos(), changes);
    }

    private static Set<WakeUps.Hint> changes(
            Map<String, Revision> before, Map<String, Revision> after) {
        Set<WakeUps.Hint> hints = EnumSet.noneOf(WakeUps.Hint.class);
        after.forEach((key, revision) -> {
            if (!revision.equals(before.get(key))) {
                hints.add(KeyPaths.hint(key));
            }
        });
        before.keySet().stream()
                .filter(key -> !after.containsKey(key))
                .forEach(key -> hints.add(KeyPaths.hint(key)));
        return hints;
    }
}
