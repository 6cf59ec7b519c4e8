package io.tamada.dcs.consul;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps the Consul service in sync with the member's published status. It runs in the background
/// and retries until it succeeds, because an idle member writes its key only once.
final class ServiceRegistration implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(ServiceRegistration.class.getName());
    private static final Duration REQUEST_MAX = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final ConsulAgent agent;
    private final ServiceEntry.Template template;
    private final TimeSource time;
    private final String key;
    private final CountDownLatch closed = new CountDownLatch(1);

    private @Nullable ServiceEntry wanted;
    private @Nullable ServiceEntry registered;

    /// False while the state in Consul is unknown: an earlier process may have left a registration.
    private boolean known;

    private boolean failing;
    private @Nullable Thread working;

    ServiceRegistration(ConsulAgent agent, ServiceEntry.Template template, TimeSource time) {
        this.agent = agent;
        this.template = template;
        this.time = time;
        this.key = KeyPaths.MEMBERS + template.member();
    }

    /// Records a write of a key. The value is null for a deletion.
    synchronized void written(String which, @Nullable String value) {
        if (!which.equals(key)) {
            return;
        }
        wanted = value == null ? null : template.of(value);
        if (working == null && !isUpToDate()) {
            working = Thread.ofVirtual().name("consul-service").start(this::work);
        }
    }

    /// Makes the next write register the service again, because Consul may have removed it while
    /// the member was disconnected.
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
                    "cannot register or deregister the Consul service {0}: {1}",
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
            case Answer.NoResponse(String problem, _) -> problem;
            case Answer.Answered<String> answered -> {
                // Deregistering an unknown service succeeds, although Consul returns 404 or 500.
                boolean unknown =
                        entry == null
                                && (answered.status() == 404
                                        || answered.error().contains("Unknown service"));
                yield answered.isOk() || unknown ? null : answered.problem();
            }
        };
    }

    /// Waits briefly for a deregistration in progress.
    @Override
    public void close() {
        closed.countDown();
        Thread running;
        synchronized (this) {
            running = working;
        }
        if (running != null) {
            try {
                running.join(CLOSE_TIMEOUT);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
