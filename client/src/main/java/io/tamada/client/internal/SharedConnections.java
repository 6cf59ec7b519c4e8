package io.tamada.client.internal;

import io.tamada.client.ClientException;
import io.tamada.ha.dcs.ClusterId;
import io.tamada.ha.dcs.DcsConnection;
import io.tamada.ha.dcs.DcsProvider;
import io.tamada.ha.dcs.DcsProviders;
import io.tamada.ha.dcs.DistributedConfigStore;
import io.tamada.ha.dcs.Subscription;
import io.tamada.ha.model.internal.Errors;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.TimeSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The connections and threads that the clients of one builder share. They are created on first
/// use, and closed when the last client is.
public final class SharedConnections {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /// Spreads the periodic reads of the watches, so that they rarely need a thread at once.
    private static final long STAGGER_MILLIS = 97;

    private final ClientSettings settings;
    private final DcsProvider provider;
    private final DcsConnection.Context context;
    private final MemberHttpClients members;
    private final Executor workers = PlatformThreads.pool("watch");
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, PlatformThreads.factory("watch-timer"));
    private @Nullable DcsConnection dcs;
    private int users = 1;
    private long timed;

    /// Creates the connections with one user, who must call [#release].
    public SharedConnections(ClientSettings settings, DcsProviders providers, TimeSource time) {
        String section = settings.storeSection(providers.sections());
        this.settings = settings;
        provider = providers.forSection(section);
        context =
                new DcsConnection.Context(
                        settings.document().section(section),
                        settings.namespace(),
                        settings.timings(),
                        time);
        members = new MemberHttpClients(settings.restAccess(), CONNECT_TIMEOUT);
        timer.setRemoveOnCancelPolicy(true);
    }

    static IllegalStateException closedClient() {
        return new IllegalStateException("The client is closed");
    }

    /// Adds a user, unless these connections are closed or were made with other settings.
    ///
    /// @param wanted unused connections with the settings that the user needs
    public synchronized boolean tryShare(SharedConnections wanted) {
        boolean suits =
                users > 0
                        && provider.equals(wanted.provider)
                        && context.equals(wanted.context)
                        && members.hasSameAccess(wanted.members);
        if (suits) {
            users++;
        }
        return suits;
    }

    public synchronized void release() {
        if (--users == 0) {
            timer.shutdownNow();
            members.close();
            if (dcs != null) {
                dcs.close();
            }
        }
    }

    TimeSource time() {
        return context.time();
    }

    /// Returns the configured servers of an embedded DCS.
    List<String> peers() {
        return provider.peers(settings.document().section(provider.section()));
    }

    public MemberHttpClients members() {
        return members;
    }

    private synchronized DcsConnection dcs() {
        if (dcs == null) {
            dcs = opening(() -> provider.connect(context));
        }
        return dcs;
    }

    DistributedConfigStore open(ClusterId cluster) {
        DcsConnection connection = dcs();
        return opening(() -> connection.open(cluster));
    }

    private static <T> T opening(Supplier<T> part) {
        try {
            return part.get();
        } catch (IllegalArgumentException e) {
            throw new ClientException.InvalidConfiguration(
                    "Could not open the DCS: " + Errors.text(e), e);
        }
    }

    /// Lists the clusters of the namespace.
    ///
    /// @param timeout the timeout of the whole call; null for none
    public List<ClusterId> clusters(@Nullable Duration timeout) {
        TimeSource time = time();
        CallTimeout limit = new CallTimeout(time, timeout);
        long begun = time.nanos();
        DcsConnection connection = dcs();
        String what =
                "Could not list the clusters in the namespace %s: ".formatted(context.namespace());
        try {
            return switch (connection.clusters(
                    ClusterDcs.deadline(settings, time, limit, time.nanos() - begun))) {
                case DcsConnection.Listing.Seen(List<ClusterId> clusters) -> clusters;
                case DcsConnection.Listing.Denied(String problem) ->
                        throw new ClientException.InvalidConfiguration(
                                what
                                        + problem
                                        + ". Use credentials that may read the whole namespace",
                                new IOException(problem));
                case DcsConnection.Listing.Unknown(String problem) ->
                        throw new ClientException.Unavailable(
                                "%s%s. Check that the DCS is running, and check its address in %s"
                                        .formatted(what, problem, settings.names().dcsAddress()),
                                new IOException(problem));
                case DcsConnection.Listing.Unsupported _ ->
                        throw new ClientException.InvalidConfiguration(
                                "%sthe DCS backend '%s' does not support that. Open each cluster by its name"
                                        .formatted(what, provider.section()),
                                null);
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientException.Interrupted(e);
        }
    }

    /// Runs a task that may block. A thread is started only if all others are busy.
    public void execute(Runnable task) {
        workers.execute(task);
    }

    /// Runs a task at an interval, until the subscription is closed. The task must not block.
    public synchronized Subscription every(Duration interval, Runnable task) {
        long millis = interval.toMillis();
        long first = millis - timed * STAGGER_MILLIS % millis;
        timed++;
        Future<?> scheduled =
                timer.scheduleWithFixedDelay(task, first, millis, TimeUnit.MILLISECONDS);
        return () -> scheduled.cancel(false);
    }
}
