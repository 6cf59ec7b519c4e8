package io.tamada.dcs.consul;

import io.tamada.dcs.KeyPaths;
import io.tamada.ha.model.AlarmCode;
import io.tamada.ha.model.Finding;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.reconcile.Reconciler;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kiwiproject.consul.model.health.Service;

/// Keeps the Consul service in sync with the member's published status. It runs in the background,
/// because an idle member writes its key only once, and Consul may lose or remove the service.
///
/// While `register_service` is off, a service is left alone unless this process has managed it.
final class ServiceRegistration implements AutoCloseable {

    /// The agent cannot register or deregister the member's service. Check the local Consul agent,
    /// and that `consul.token` has `service:write`.
    private static final AlarmCode CODE =
            AlarmCode.critical("consul_service_differs", "Consul service is wrong");

    private static final Duration GRACE = Duration.ofSeconds(15);
    private static final Duration REQUEST_MAX = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /// The desired registration. A change of any component requires a new registration.
    ///
    /// @param token the Consul agent keeps using the token that a service was registered with
    private record DesiredService(
            ServiceEntry entry, ServiceEntry.Template template, @Nullable String token) {
        @Override
        public String toString() {
            return entry.toString();
        }
    }

    private final ConsulAgent agent;
    private final TimeSource time;
    private final String key;
    private final String id;
    private final Duration checkInterval;
    private final Reconciler service;
    private final Semaphore wakeUps = new Semaphore(0);
    private ServiceEntry.Template template;
    private @Nullable String token;

    /// The value of the member key; null if there is none.
    private @Nullable String status;

    private volatile @Nullable DesiredService wanted;
    private volatile boolean closed;
    private @Nullable Thread workerThread;

    /// The last registration that Consul accepted from this process. Its tags are not read back,
    /// because other tools may override them. Only the background thread uses this field.
    private @Nullable DesiredService accepted;

    ServiceRegistration(
            ConsulAgent agent,
            ServiceEntry.Template template,
            @Nullable String token,
            TimeSource time) {
        this.agent = agent;
        this.template = template;
        this.token = token;
        this.time = time;
        this.key = KeyPaths.MEMBERS + template.member();
        this.id = template.id();
        this.checkInterval = template.ttl();
        this.service =
                new Reconciler(
                        time,
                        CODE,
                        GRACE,
                        "clients may not find this member; check the Consul agent, and that consul.token has service:write");
    }

    /// Records a write of a key. The value is null for a deletion.
    synchronized void recordWrite(String which, @Nullable String value) {
        if (which.equals(key)) {
            status = value;
            update();
        }
    }

    synchronized void reload(ConsulSettings.Service settings, @Nullable String changedToken) {
        template = template.with(settings);
        token = changedToken;
        // Until the member has published a status, leave the service alone: the registration of the
        // previous process may still be correct.
        if (status != null) {
            update();
        }
    }

    private synchronized void update() {
        DesiredService before = wanted;
        ServiceEntry entry = status == null ? null : template.of(status);
        wanted = entry == null ? null : new DesiredService(entry, template, token);
        if (workerThread == null && template.settings().enabled()) {
            workerThread = PlatformThreads.start("consul-service", this::work);
        } else if (!Objects.equals(before, wanted)) {
            wakeUps.release();
        }
    }

    /// Returns true if the background thread must end, because `register_service` is off.
    private synchronized boolean stopIfDisabled() {
        if (template.settings().enabled()) {
            return false;
        }
        workerThread = null;
        return true;
    }

    /// Checks the service now, because Consul may have removed it while the member was
    /// disconnected.
    void checkNow() {
        wakeUps.release();
    }

    List<Finding> problems() {
        return service.problems();
    }

    private void work() {
        try {
            boolean last;
            do {
                last = closed;
                DesiredService goal = wanted;
                boolean inPlace =
                        service.reconcile(
                                "the Consul service " + id,
                                () -> difference(goal),
                                () -> applyRegistration(goal));
                if (inPlace && goal == null && stopIfDisabled()) {
                    return;
                }
                if (!last) {
                    Duration pause = inPlace ? checkInterval : RETRY_INTERVAL;
                    boolean _ = wakeUps.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS);
                    wakeUps.drainPermits();
                }
            } while (!last);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private @Nullable String difference(@Nullable DesiredService goal)
            throws IOException, InterruptedException {
        ServiceEntry entry = goal == null ? null : goal.entry();
        boolean inPlace = Objects.equals(goal, accepted) && isListed(entry);
        return inPlace
                ? null
                : "the Consul service "
                        + id
                        + (entry == null
                                ? " is still registered"
                                : " is not registered with the tags " + entry.tags());
    }

    private boolean isListed(@Nullable ServiceEntry entry)
            throws IOException, InterruptedException {
        ConsulReply<Map<String, Service>> answer =
                agent.services(Deadline.after(time, REQUEST_MAX));
        if (!(answer instanceof ConsulReply.Answered(_, _, Map<String, Service> services, _))
                || services == null) {
            throw new IOException(error(answer));
        }
        Service found = services.get(id);
        return entry == null
                ? found == null
                : found != null
                        && found.getAddress().equals(entry.address())
                        && found.getPort() == entry.port();
    }

    private @Nullable String applyRegistration(@Nullable DesiredService goal)
            throws InterruptedException {
        Deadline by = Deadline.after(time, REQUEST_MAX);
        if (goal == null) {
            // Consul returns an error for an unknown service, so only the list of services shows
            // whether the service is gone.
            accepted = null;
            return error(agent.deregister(id, by));
        }
        String error =
                error(
                        agent.register(
                                goal.template().registration(goal.entry()),
                                goal.template().settings().tlsServerName(),
                                by));
        accepted = error == null ? goal : null;
        return error;
    }

    private static @Nullable String error(ConsulReply<?> answer) {
        return switch (answer) {
            case ConsulReply.NoResponse<?> none -> none.problem();
            case ConsulReply.Answered<?> answered -> answered.isOk() ? null : answered.problem();
        };
    }

    /// Stops the background thread. Waits briefly for it to apply the last change, which is usually
    /// the deregistration.
    @Override
    public void close() {
        closed = true;
        wakeUps.release();
        Thread running;
        synchronized (this) {
            running = workerThread;
        }
        try {
            if (running != null && !running.join(CLOSE_TIMEOUT)) {
                running.interrupt();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
