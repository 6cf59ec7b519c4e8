package io.tamada.jdbc.internal;

import io.tamada.jdbc.internal.MemberPoller.Demand;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Keeps the [Topology] of a cluster up to date, and aborts the sessions on a former primary.
///
/// It polls only while it is in use, because a JDBC driver is never closed and must leave no
/// threads behind. It remembers the members while it does not poll.
public final class ClusterWatcher {

    private static final Logger LOG = Logger.getLogger(ClusterWatcher.class.getName());
    private static final long LINGER = Duration.ofSeconds(30).toNanos();
    private static final Map<Key, ClusterWatcher> SHARED = new HashMap<>();

    private record Key(
            Set<Endpoint> seeds,
            List<Address> fallbackHosts,
            ApiTls tls,
            @Nullable String systemId) {}

    private final Topology topology;
    private final ApiTls tls;
    private final Polls polls = new Polls();

    /// The open sessions. The references are weak, so that pgjdbc can still clean up a connection
    /// that the application has leaked.
    private final Set<Session> sessions = Collections.newSetFromMap(new WeakHashMap<>());

    private final Set<Connector> waiting = new HashSet<>();
    private final Set<Long> lagLimits = new HashSet<>();
    private Set<Endpoint> polled = Set.of();
    private long neededUntil = System.nanoTime();
    private boolean closed;

    /// Creates a watcher that is not shared.
    ///
    /// @param seeds the REST APIs to ask first
    /// @param fallbackHosts servers to try, besides the listed ones, while no primary is confirmed
    public ClusterWatcher(Set<Endpoint> seeds, List<Address> fallbackHosts, ApiTls tls) {
        this(new Key(seeds, fallbackHosts, tls, null));
    }

    private ClusterWatcher(Key key) {
        topology = new Topology(key.seeds(), key.fallbackHosts(), key.systemId());
        tls = key.tls();
    }

    /// Returns the watcher that all connections with these settings share.
    ///
    /// @throws IOException if the TLS files are unusable
    static synchronized ClusterWatcher shared(
            Set<Endpoint> seeds, List<Address> fallbackHosts, ApiTls tls, @Nullable String systemId)
            throws IOException {
        Key key = new Key(seeds, fallbackHosts, tls, systemId);
        ClusterWatcher watcher = SHARED.get(key);
        if (watcher == null) {
            if (seeds.stream().anyMatch(Endpoint::https)) {
                tls.load();
            }
            watcher = new ClusterWatcher(key);
            SHARED.put(key, watcher);
        }
        return watcher;
    }

    /// Adds what a DCS watch has seen.
    ///
    /// @param leader the member that holds the leader key, if it runs as a primary
    /// @param timeline the leader's timeline; 0 if unknown
    public synchronized void watched(
            String scope,
            @Nullable String systemId,
            List<Member> members,
            @Nullable String leader,
            long timeline) {
        topology.watched(scope, systemId, members, leader, timeline, System.nanoTime());
        update();
    }

    /// Stops polling, and fails the calls that wait for a server. Open connections stay open.
    public synchronized void close() {
        closed = true;
        update();
    }

    /// Returns the servers to try. The caller must [#leave] when it has finished.
    ///
    /// @throws SQLException if waiting cannot help
    synchronized List<Candidate> candidates(Connector caller) throws SQLException {
        if (closed) {
            throw new SQLNonTransientConnectionException(
                    "The data source or its client is closed", "08003");
        }
        if (waiting.add(caller)) {
            if (caller.target().standby()) {
                lagLimits.add(caller.target().maxLag());
            }
            subscribe();
        }
        topology.decideIdentity(caller.isAwaitingFirstResponses(), System.nanoTime());
        List<Candidate> found =
                topology.candidates(
                        caller.target(),
                        caller.turn(),
                        caller.isAwaitingFirstResponses(),
                        System.nanoTime());
        if (found.isEmpty() && !topology.hasMembers()) {
            List<IOException> failures = new ArrayList<>(topology.failures().values());
            failures.removeIf(failure -> !Failures.isTlsRejection(failure));
            if (!failures.isEmpty() && failures.size() == polled.size()) {
                throw new SQLNonTransientConnectionException(
                        "TLS failed with every REST API; check its certificates: "
                                + String.join("; ", problems()),
                        Failures.CANNOT_CONNECT,
                        failures.get(0));
            }
        }
        return found;
    }

    synchronized void leave(Connector caller) {
        waiting.remove(caller);
        neededUntil = System.nanoTime() + LINGER;
    }

    synchronized boolean mayBeForeign(Candidate server) {
        return topology.mayBeForeign(server, System.nanoTime());
    }

    synchronized List<String> trustedHosts(Candidate server) {
        return topology.trustedHosts(server);
    }

    /// Checks the server of a new connection.
    ///
    /// @throws SQLException if the server belongs to another cluster, or is a former primary
    synchronized Login identify(Candidate server, ServerFacts facts) throws SQLException {
        return topology.identify(server, facts, System.nanoTime());
    }

    /// Registers a session, so that it is aborted when another server becomes the primary.
    ///
    /// @return false if that has already happened during the login
    synchronized boolean admit(Session session) {
        return !isDeposed(session, System.nanoTime()) && sessions.add(session);
    }

    synchronized boolean refusesReads(Login login, long maxLag) {
        return topology.refusesReads(login, maxLag, System.nanoTime());
    }

    /// Returns the problems with the REST APIs, for an error message.
    synchronized List<String> problems() {
        List<String> problems = new ArrayList<>();
        topology.failures().forEach((endpoint, cause) -> problems.add(endpoint + ": " + cause));
        String dispute = topology.dispute(System.nanoTime());
        if (dispute != null) {
            problems.add(dispute);
        } else if (!topology.hasMembers()) {
            problems.add("the members of the cluster are not known");
        } else if (topology.confirmedPrimary(System.nanoTime()) == null) {
            problems.add("no member reports that it is the primary");
        }
        return problems;
    }

    private void update() {
        long now = System.nanoTime();
        sessions.removeIf(Session::isClosed);
        Topology.Primary primary = topology.confirmedPrimary(now);
        if (primary != null && !closed) {
            abortDeposed(primary, now);
        }
        if (!sessions.isEmpty()) {
            neededUntil = now + LINGER;
        }
        subscribe();
    }

    private void abortDeposed(Topology.Primary primary, long now) {

        int aborted = 0;
        for (Session session : sessions) {
            if (topology.isOn(primary, session.login())) {
                session.promoted();
            } else if (isDeposed(session, now)) {
                session.abort(primary.member().name());
                aborted++;
            }
        }
        if (aborted > 0) {
            LOG.warning(
                    "Aborted %d connections to the former primary; the primary is now %s"
                            .formatted(aborted, primary.member().name()));
        }
    }

    private boolean isDeposed(Session session, long now) {
        return session.isOnPrimary() && topology.isDeposed(session.login(), now);
    }

    private void subscribe() {
        boolean needed = !closed && (!waiting.isEmpty() || neededUntil - System.nanoTime() > 0);
        Set<Endpoint> wanted = needed ? topology.endpoints() : Set.of();
        for (Endpoint endpoint : polled) {
            if (!wanted.contains(endpoint)) {
                MemberPoller.unsubscribe(endpoint, tls, polls);
            }
        }
        for (Endpoint endpoint : wanted) {
            if (!polled.contains(endpoint)) {
                MemberPoller.subscribe(endpoint, tls, polls);
            }
        }
        polled = wanted;
        if (!needed) {
            topology.suspend();
            lagLimits.clear();
        }
    }

    private final class Polls implements MemberPoller.Subscriber {

        @Override
        public Demand demand() {
            synchronized (ClusterWatcher.this) {
                boolean urgent =
                        topology.addressOf(topology.confirmedPrimary(System.nanoTime())) == null
                                || waiting.stream().anyMatch(Connector::isStuck);
                return new Demand(urgent, Set.copyOf(lagLimits));
            }
        }

        @Override
        public void answered(Endpoint endpoint, StatusPollResult answer) {
            synchronized (ClusterWatcher.this) {
                topology.answered(endpoint, answer, System.nanoTime());
                update();
            }
        }

        @Override
        public void listed(Endpoint endpoint, List<Member> members) {
            synchronized (ClusterWatcher.this) {
                topology.listed(endpoint, members, System.nanoTime());
                update();
            }
        }
    }
}
