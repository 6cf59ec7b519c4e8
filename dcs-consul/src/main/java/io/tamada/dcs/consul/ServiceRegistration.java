package io.tamada.dcs.consul;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps the member registered as it published itself. On the side: nobody waits for it, and what
/// failed is tried again until it is done. A member at rest writes its entry only once.
final class ServiceRegistration implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(ServiceRegistration.class.getName());
    private static final Duration REQUEST_MAX = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration FAREWELL_MAX = Duration.ofSeconds(2);

    private final ConsulAgent agent;
    private final ServiceEntry.Template template;
    private final TimeSource time;
    private final String key;
    private final CountDownLatch closed = new CountDownLatch(1);

    private @Nullable ServiceEntry wanted;
    private @Nullable ServiceEntry registered;

    /// False while it isn't known what Consul has: an earlier process may have left an entry.
    private boolean known;

    private boolean failing;
    private @Nullable Thread working;

    ServiceRegistration(ConsulAgent agent, ServiceEntry.Template template, TimeSource time) {
        this.agent = agent;
        this.template = template;
        this.time = time;
        this.key = KeyPaths.MEMBERS + template.member();
    }

    /// A key was written; null when it was deleted.
    synchronized void written(String which, @Nullable String value) {
        if (!which.equals(key)) {
            return;
        }
        wanted = value == null ? null : template.of(value);
        if (working == null && !isUpToDate()) {
            working = Thread.ofVirtual().name("consul-service").start(this::work);
        }
    }

    /// Consul may have removed the service while the member was away: the next write registers it.
    synchronized void doubt() {
        known = false;
    }

    private synchronized boolean isUpToDate() {
        return known && Objects.equals(wanted, registered);
    }

    private void work() {
        try {
            boolean more = true;
            while (more) {
                ServiceEntry next = next();
                String problem = done(next);
                more = finished(next, problem);
                if (more && problem != null) {
                    more = !closed.await(PAUSE.toNanos(), TimeUnit.NANOSECONDS);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized @Nullable ServiceEntry next() {
        return wanted;
    }

    /// True when there is more to do.
    private synchronized boolean finished(@Nullable ServiceEntry entry, @Nullable String problem) {
        if (problem == null) {
            registered = entry;
            known = true;
        } else if (!failing) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the service {0} could not be registered or deregistered: {1}",
                    template.id(),
                    problem);
        }
        failing = problem != null;
        boolean more = !isUpToDate();
        if (!more) {
            working = null;
        }
        return more;
    }

    /// Null on success, else the problem.
    private @Nullable String done(@Nullable ServiceEntry entry) throws InterruptedException {
        Deadline by = Deadline.after(time, REQUEST_MAX);
        Answer<String> answer =
                entry == null
                        ? agent.deregister(template.id(), by)
                        : agent.register(
                                template.registration(entry),
                                template.settings().tlsServerName(),
                                by);
        return switch (answer) {
            case Answer.Silent(String problem, _) -> problem;
            case Answer.Answered<String> answered -> {
                // What isn't registered is as good as deregistered; Consul says 404, or 500.
                boolean unknown =
                        entry == null
                                && (answered.status() == 404
                                        || answered.error().contains("Unknown service"));
                yield answered.isOk() || unknown ? null : answered.problem();
            }
        };
    }

    /// Lets a deregistration that is under way come to its end.
    @Override
    public void close() {
        closed.countDown();
        Thread running;
        synchronized (this) {
            running = working;
        }
        if (running != null) {
            try {
                running.join(FAREWELL_MAX);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
