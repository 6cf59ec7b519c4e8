package io.tamada.simulator.world;

import io.tamada.dcs.KeyValueStore;
import io.tamada.dcs.KeyValueStore.Entry;
import io.tamada.dcs.KeyValueStore.Session;
import io.tamada.dcs.KeyValueStore.SessionResult;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.Revision;
import io.tamada.simulator.baton.BatonScheduler;
import io.tamada.simulator.baton.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The simulated DCS: a linearizable key-value server with sessions that expire by its own clock.
public final class StoreServer {

    private record Item(String value, long revision, @Nullable String session) {}

    private final class Lease {
        private final String id;
        private Duration ttl;
        private Timer expiry;

        Lease(String id, Duration ttl) {
            this.id = id;
            this.ttl = ttl;
            this.expiry = armed();
        }

        private Timer armed() {
            long late =
                    scheduler.random().nextInt(4) == 0
                            ? scheduler.random().nextLong(500_000_000L)
                            : 0;
            return scheduler.in(ttl.toNanos() + late, () -> expire(id));
        }

        void renew() {
            expiry.cancel();
            expiry = armed();
        }
    }

    private final BatonScheduler scheduler;
    private final TreeMap<String, Item> items = new TreeMap<>();
    private final Map<String, Lease> sessions = new TreeMap<>();
    private final List<BiConsumer<String, @Nullable String>> observers = new ArrayList<>();
    private long revision;
    private long sessionsOpened;
    private boolean silent;
    private Map<String, Item> savedItems = Map.of();
    private Map<String, Duration> savedSessions = Map.of();

    public StoreServer(BatonScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /// Registers an observer of each change: the key and its new value, or null for a deletion.
    public void observe(BiConsumer<String, @Nullable String> observer) {
        observers.add(observer);
    }

    /// Makes the DCS unresponsive, or responsive again. Sessions still expire meanwhile.
    public void silence(boolean on) {
        silent = on;
    }

    /// Makes the DCS elect a new leader. It is unresponsive for this long, and then grants every
    /// session its full TTL again.
    public void elect(long nanos) {
        silent = true;
        sessions.values().forEach(lease -> lease.expiry.cancel());
        scheduler.in(
                nanos,
                () -> {
                    silent = false;
                    sessions.values().forEach(Lease::renew);
                });
    }

    /// Deletes the leader key before it expires, as another tool might.
    ///
    /// @param withSessions whether to revoke all sessions too
    public void loseLeaderKey(boolean withSessions) {
        remove("leader", Precondition.whatever());
        if (withSessions) {
            List.copyOf(sessions.keySet()).forEach(this::expire);
        }
    }

    /// Takes a snapshot for [#restore].
    public void backUp() {
        savedItems = new TreeMap<>(items);
        Map<String, Duration> ttls = new TreeMap<>();
        sessions.forEach((id, lease) -> ttls.put(id, lease.ttl));
        savedSessions = ttls;
    }

    /// Restores the snapshot. As in etcd, its sessions get their full TTL again.
    public void restore() {
        sessions.values().forEach(lease -> lease.expiry.cancel());
        sessions.clear();
        savedSessions.forEach((id, ttl) -> sessions.put(id, new Lease(id, ttl)));
        Set<String> keys = new TreeSet<>(items.keySet());
        keys.addAll(savedItems.keySet());
        items.clear();
        items.putAll(savedItems);
        keys.forEach(key -> changed(key, value(key)));
    }

    public boolean isSilent() {
        return silent;
    }

    /// The current value of a key, read directly without the network.
    public @Nullable String value(String key) {
        Item item = items.get(key);
        return item == null ? null : item.value();
    }

    List<Entry> range() {
        List<Entry> entries = new ArrayList<>(items.size());
        items.forEach((key, item) ->
                entries.add(
                        new Entry(
                                key, item.value(), Revision.of(item.revision()), item.session())));
        return entries;
    }

    WriteResult put(String key, String value, Precondition when, @Nullable Session session) {
        if (session != null && !sessions.containsKey(session.id())) {
            return new WriteResult.Refused(KeyValueStore.SESSION_LOST);
        }
        String reason = refusal(items.get(key), when);
        if (reason != null) {
            return new WriteResult.Refused(reason);
        }
        Revision written = Revision.of(++revision);
        items.put(key, new Item(value, revision, session == null ? null : session.id()));
        changed(key, value);
        return new WriteResult.Applied(written);
    }

    /// Writes as an operator or another tool would, without precondition.
    public void force(String key, String value) {
        put(key, value, Precondition.whatever(), null);
    }

    WriteResult remove(String key, Precondition when) {
        Item item = items.get(key);
        if (item == null) {
            return new WriteResult.Applied(Revision.of(++revision));
        }
        String reason = refusal(item, when);
        if (reason != null) {
            return new WriteResult.Refused(reason);
        }
        delete(key);
        return new WriteResult.Applied(Revision.of(revision));
    }

    WriteResult removeOwned(String key, Session session) {
        Item item = items.get(key);
        if (item == null || !session.id().equals(item.session())) {
            return new WriteResult.Refused("not owned by session " + session.id());
        }
        delete(key);
        return new WriteResult.Applied(Revision.of(revision));
    }

    WriteResult removeAll() {
        List.copyOf(items.keySet()).forEach(this::delete);
        return new WriteResult.Applied(Revision.of(revision));
    }

    SessionResult openSession(Duration ttl) {
        Session session = new Session("s" + ++sessionsOpened, ttl);
        sessions.put(session.id(), new Lease(session.id(), ttl));
        return new SessionResult.Granted(session);
    }

    SessionResult renewSession(Session session, @Nullable String ownedKey) {
        Lease lease = sessions.get(session.id());
        if (lease == null) {
            return new SessionResult.Lost("session " + session.id() + " has expired");
        }
        lease.ttl = session.ttl();
        lease.renew();
        if (ownedKey != null) {
            Item item = items.get(ownedKey);
            if (item == null || !session.id().equals(item.session())) {
                return new SessionResult.NotOwner(
                        session, ownedKey + " is not owned by session " + session.id());
            }
        }
        return new SessionResult.Granted(session);
    }

    private static @Nullable String refusal(@Nullable Item item, Precondition when) {
        return switch (when) {
            case Precondition.Absent() -> item == null ? null : "the key exists";
            case Precondition.At(Revision at) ->
                    item != null && Revision.of(item.revision()).equals(at)
                            ? null
                            : "the key is not at revision " + at;
            case Precondition.Whatever() -> null;
        };
    }

    private void expire(String id) {
        sessions.remove(id);
        items.entrySet().stream()
                .filter(e -> id.equals(e.getValue().session()))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::delete);
    }

    private void delete(String key) {
        revision++;
        items.remove(key);
        changed(key, null);
    }

    private void changed(String key, @Nullable String value) {
        for (int i = 0; i < observers.size(); i++) {
            observers.get(i).accept(key, value);
        }
    }
}
