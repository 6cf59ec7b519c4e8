package io.tamada.dcs.zookeeper;

import io.tamada.dcs.KeyPaths;
import io.tamada.dcs.KeyValueStore;
import io.tamada.ha.dcs.DcsCapabilities;
import io.tamada.ha.dcs.Precondition;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.dcs.WakeUps;
import io.tamada.ha.dcs.WriteResult;
import io.tamada.ha.model.ConfigDocument;
import io.tamada.ha.model.Finding;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.jspecify.annotations.Nullable;

/// Stores one cluster's keys in ZooKeeper.
///
/// Reads and persistent keys share one connection. Each lease session has its own.
final class ZooKeeperStore implements KeyValueStore {

    static final String CLOSED = "the DCS client is closed";

    /// The minimum TTL. A server grants at least twice its tick time, which is almost always more
    /// than this.
    private static final Duration TTL_MIN = Duration.ofSeconds(1);

    private static final DcsCapabilities CAPABILITIES =
            new DcsCapabilities(
                    true, DcsCapabilities.Expiry.STORE, TTL_MIN, Duration.ofMillis(1), true, false);

    private final NodeLayout layout;
    private final Consumer<ConfigDocument> reload;
    final SharedConnection connection;
    private final LeaseSessions sessions;
    private final Runnable release;
    private final Set<Subscription> watches = ConcurrentHashMap.newKeySet();
    private final ClusterReader snapshot;
    private final PersistentKeys plain;
    private final EphemeralKeys owned;
    final AclRestriction protection;
    private volatile boolean closed;

    /// @param reload passes the servers of a reloaded section to the [ZooKeeperConnector]
    /// @param release called by [#close], to close a connection that no other client shares
    ZooKeeperStore(
            NodeLayout layout,
            SharedConnection connection,
            Consumer<ConfigDocument> reload,
            TimeSource time,
            Runnable release) {
        this.layout = layout;
        this.reload = reload;
        this.connection = connection;
        this.release = release;
        this.sessions = new LeaseSessions(connection.connector(), time);
        this.snapshot = new ClusterReader(layout, connection);
        this.plain = new PersistentKeys(layout, connection);
        this.owned = new EphemeralKeys(layout, plain);
        this.protection = new AclRestriction(layout, connection, time);
    }

    @Override
    public void reload(ConfigDocument section) {
        reload.accept(section);
    }

    @Override
    public DcsCapabilities capabilities() {
        return CAPABILITIES;
    }

    @Override
    public Range range(Deadline by) throws InterruptedException {
        return closed ? new Range.Unknown(CLOSED) : snapshot.read(by);
    }

    @Override
    public List<Finding> problems() {
        return Stream.concat(snapshot.problems().stream(), connection.problems().stream()).toList();
    }

    @Override
    public WriteResult put(
            String key, String value, Precondition when, @Nullable Session session, Deadline by)
            throws InterruptedException {
        if (closed) {
            return new WriteResult.Unknown(CLOSED);
        }
        if (session == null) {
            return plain.put(key, value, when, by);
        }
        if (key.startsWith(KeyPaths.MEMBERS)) {
            protection.registered(key);
        }
        LeaseSession own = sessions.find(session);
        return own == null
                ? new WriteResult.Refused(SESSION_LOST)
                : owned.put(key, value, when, own, by);
    }

    @Override
    public WriteResult remove(String key, Precondition when, Deadline by)
            throws InterruptedException {
        return closed ? new WriteResult.Unknown(CLOSED) : plain.remove(key, when, by);
    }

    @Override
    public WriteResult removeOwned(String key, Session session, Deadline by)
            throws InterruptedException {
        return closed ? new WriteResult.Unknown(CLOSED) : plain.removeOwned(key, session, by);
    }

    @Override
    public WriteResult removeAll(Deadline by) throws InterruptedException {
        return closed ? new WriteResult.Unknown(CLOSED) : plain.removeAll(by);
    }

    @Override
    public SessionResult openSession(Duration ttl, Deadline by) throws InterruptedException {
        return closed ? new SessionResult.Unknown(CLOSED) : sessions.open(ttl, by);
    }

    @Override
    public SessionResult renewSession(Session session, @Nullable String ownedKey, Deadline by)
            throws InterruptedException {
        if (closed) {
            return new SessionResult.Unknown(CLOSED);
        }
        LeaseSession own = sessions.find(session);
        if (own == null) {
            return new SessionResult.Lost(SESSION_LOST);
        }
        if (ownedKey == null) {
            return toSessionResult(own, own.renew(layout.base(), List.of(), by));
        }
        LeaseSession.Outcome outcome =
                own.renew(layout.base(), List.of(Op.getData(layout.path(ownedKey))), by);
        if (!(outcome instanceof LeaseSession.Outcome.Done(ZooKeeperReply answer))) {
            return new SessionResult.Lost(SESSION_LOST);
        }
        List<OpResult> results = Node.results(answer);
        if (results == null) {
            return new SessionResult.Unknown(answer.problem());
        }
        Session renewed = LeaseSessions.toSession(own);
        Node node = Node.read(results, 0);
        return node != null && own.hasId(node.session())
                ? new SessionResult.Granted(renewed)
                : new SessionResult.NotOwner(
                        renewed, "the key is owned by another session or no longer exists");
    }

    @Override
    public SessionResult keepSession(Session session, Deadline by) throws InterruptedException {
        if (closed) {
            return new SessionResult.Unknown(CLOSED);
        }
        LeaseSession own = sessions.find(session);
        return own == null
                ? new SessionResult.Lost(SESSION_LOST)
                : toSessionResult(own, own.keep(layout.base(), by));
    }

    private SessionResult toSessionResult(LeaseSession own, LeaseSession.Outcome outcome) {
        protection.tick();
        return switch (outcome) {
            case LeaseSession.Outcome.Gone _ -> new SessionResult.Lost(SESSION_LOST);
            case LeaseSession.Outcome.Done(ZooKeeperReply answer) ->
                    LeaseSession.isFromEnsemble(answer)
                            ? new SessionResult.Granted(LeaseSessions.toSession(own))
                            : new SessionResult.Unknown(answer.problem());
        };
    }

    @Override
    public boolean checksOwnerSeparately() {
        return true;
    }

    @Override
    public Subscription watch(WakeUps wakeUps) {
        Subscription watch = connection.watch(layout.paths(), wakeUps);
        watches.add(watch);
        return () -> {
            watches.remove(watch);
            watch.close();
        };
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            sessions.close();
            watches.forEach(Subscription::close);
            release.run();
        }
    }
}
