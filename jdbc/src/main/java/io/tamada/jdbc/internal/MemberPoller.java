package io.tamada.jdbc.internal;

import io.tamada.jdbc.internal.StatusPollResult.Report;
import io.tamada.jdbc.internal.StatusPollResult.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Polls one REST API for all pools in the JVM, whatever members their URLs name. Each poller has
/// its own thread, so an unreachable member does not delay the others.
final class MemberPoller {

    private static final Logger LOG = Logger.getLogger(MemberPoller.class.getName());

    /// The interval while a subscriber is waiting for a server.
    private static final long URGENT_INTERVAL = Duration.ofMillis(200).toNanos();

    private static final long STATUS_INTERVAL = Duration.ofSeconds(1).toNanos();

    // The member list is requested rarely, because Patroni reads the DCS for each such request.
    private static final long MEMBERS_URGENT = Duration.ofSeconds(2).toNanos();
    private static final long MEMBERS_FROM_LEADER = Duration.ofSeconds(10).toNanos();
    private static final long MEMBERS_FROM_OTHERS = Duration.ofSeconds(60).toNanos();

    private static final Map<Key, MemberPoller> RUNNING = new HashMap<>();

    private record Key(Endpoint endpoint, ApiTls tls) {}

    /// What a subscriber needs now.
    record Demand(boolean urgent, Set<Long> lagLimits) {}

    /// Receives the results of a poller. It is called on the poller's threads, which hold no lock.
    interface Subscriber {
        Demand demand();

        void answered(Endpoint endpoint, StatusPollResult answer);

        /// Receives the member list.
        ///
        /// @param members empty if the member could not list them
        void listed(Endpoint endpoint, List<Member> members);
    }

    private final Key key;
    private final MemberApi api;
    private final Semaphore listing = new Semaphore(1);
    private final Set<Subscriber> subscribers = new CopyOnWriteArraySet<>();

    /// The subscribers at the time of the last request.
    private Set<Subscriber> served = Set.of();

    /// The subscribers for which the members have been requested since the role last changed.
    private final Set<Subscriber> informed = new HashSet<>();

    private Role role = Role.OTHER;
    private long askedAt;
    private long listedAt;

    private MemberPoller(Key key) {
        this.key = key;
        api = new MemberApi(key.endpoint(), key.tls());
    }

    static synchronized void subscribe(Endpoint endpoint, ApiTls tls, Subscriber subscriber) {
        Key key = new Key(endpoint, tls);
        MemberPoller poller = RUNNING.get(key);
        if (poller == null) {
            poller = new MemberPoller(key);
            Daemons.start("tamada-jdbc watch " + endpoint, poller::run);
            RUNNING.put(key, poller);
        }
        poller.subscribers.add(subscriber);
    }

    static synchronized void unsubscribe(Endpoint endpoint, ApiTls tls, Subscriber subscriber) {
        MemberPoller poller = RUNNING.get(new Key(endpoint, tls));
        if (poller != null) {
            poller.subscribers.remove(subscriber);
        }
    }

    private static synchronized boolean retire(MemberPoller poller) {
        return poller.subscribers.isEmpty() && RUNNING.remove(poller.key, poller);
    }

    private void run() {
        while (!retire(this)) {
            try {
                pollIfDue(Set.copyOf(subscribers));
            } catch (RuntimeException e) {
                LOG.log(Level.WARNING, "Could not poll " + key.endpoint(), e);
            }
            // Clear an interrupt, so that the loop does not spin. The thread ends only when the
            // last subscriber has left.
            Thread.interrupted();
            LockSupport.parkNanos(URGENT_INTERVAL);
        }
    }

    private void pollIfDue(Set<Subscriber> recipients) {
        boolean urgent = false;
        Set<Long> lagLimits = new HashSet<>();
        for (Subscriber subscriber : recipients) {
            Demand demand = subscriber.demand();
            urgent |= demand.urgent();
            lagLimits.addAll(demand.lagLimits());
        }
        if (!urgent
                && served.containsAll(recipients)
                && System.nanoTime() - askedAt < STATUS_INTERVAL) {
            return;
        }
        askedAt = System.nanoTime();
        served = recipients;
        Report report;
        try {
            report = api.status(lagLimits, urgent);
        } catch (IOException e) {
            role = Role.OTHER;
            recipients.forEach(
                    each -> each.answered(key.endpoint(), new StatusPollResult.Failure(e)));
            return;
        }
        recipients.forEach(each -> each.answered(key.endpoint(), report));
        if (report.role() != role) {
            role = report.role();
            informed.clear();
        }
        informed.retainAll(recipients);
        long usual = role.isLeader() ? MEMBERS_FROM_LEADER : MEMBERS_FROM_OTHERS;
        boolean due =
                !informed.containsAll(recipients)
                        || askedAt - listedAt >= (urgent ? MEMBERS_URGENT : usual);
        if (due && listing.tryAcquire()) {
            informed.addAll(recipients);
            listedAt = askedAt;
            Daemons.start("tamada-jdbc list " + key.endpoint().address(), () -> list(recipients));
        }
    }

    /// Requests the member list. It runs on a separate thread, because the request can wait for the
    /// DCS and must not delay the detection of a promotion.
    private void list(Set<Subscriber> recipients) {
        List<Member> members = List.of();
        try {
            members = api.members();
        } catch (IOException e) {
            LOG.log(Level.FINE, "Could not read the members from " + key.endpoint(), e);
        } finally {
            listing.release();
        }
        for (Subscriber subscriber : recipients) {
            subscriber.listed(key.endpoint(), members);
        }
    }
}
