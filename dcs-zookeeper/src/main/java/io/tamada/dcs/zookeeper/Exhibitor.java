package io.tamada.dcs.zookeeper;

import io.tamada.dcs.HttpLine;
import io.tamada.dcs.Json;
import io.tamada.dcs.JsonException;
import io.tamada.ha.port.PlatformThreads;
import io.tamada.ha.time.Deadline;
import io.tamada.ha.time.SystemTime;
import io.tamada.io.host.UrlHost;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.curator.ensemble.EnsembleProvider;
import org.jspecify.annotations.Nullable;

/// Polls Exhibitor for the servers of the ensemble while the DCS client is open.
///
/// The last list stays in use while Exhibitor is unreachable.
final class Exhibitor implements EnsembleProvider {

    private static final System.Logger LOG = System.getLogger(Exhibitor.class.getName());
    private static final Duration REQUEST_TIMEOUT = Duration.ofMillis(3100);

    /// The poll interval until the first response.
    private static final Duration INITIAL_INTERVAL = Duration.ofSeconds(5);

    /// An unresolvable placeholder for a client that knows no server yet.
    private static final String NOWHERE = "not-known-yet.invalid:1";

    private final ExhibitorSettings settings;
    private volatile List<InetSocketAddress> servers = List.of();
    private volatile Runnable listener = () -> {};
    private volatile @Nullable Thread polling;
    private boolean failing;

    Exhibitor(ExhibitorSettings settings) {
        this.settings = settings;
    }

    /// Returns the last known servers; empty before the first response.
    List<InetSocketAddress> servers() {
        return servers;
    }

    /// Calls the listener whenever the server list changes, and immediately if it is already known.
    void onChange(Runnable changed) {
        listener = changed;
        if (!servers.isEmpty()) {
            changed.run();
        }
    }

    @Override
    public void start() {
        polling = PlatformThreads.start("exhibitor", this::poll);
    }

    private void poll() {
        try (HttpLine http = new HttpLine(null, REQUEST_TIMEOUT)) {
            while (true) {
                updateServers(fetchServers(http));
                Duration pause = servers.isEmpty() ? INITIAL_INTERVAL : settings.interval();
                TimeUnit.NANOSECONDS.sleep(
                        Math.min(pause.toNanos(), settings.interval().toNanos()));
            }
        } catch (InterruptedException _) {
            // The DCS connection was closed.
        }
    }

    private void updateServers(@Nullable List<InetSocketAddress> answer) {
        if (answer == null && !failing) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot get the list of ZooKeeper servers from any of the Exhibitor hosts {0}",
                    settings.hosts());
        }
        failing = answer == null;
        if (answer != null && !Set.copyOf(answer).equals(Set.copyOf(servers))) {
            servers = answer;
            listener.run();
        }
    }

    /// Queries the hosts in turn, starting with those that run a known ZooKeeper server. Returns
    /// null if none responds.
    private @Nullable List<InetSocketAddress> fetchServers(HttpLine http)
            throws InterruptedException {
        List<String> zooKeeperHosts = new ArrayList<>();
        servers.forEach(
                server -> zooKeeperHosts.add(ExhibitorSettings.bracketed(server.getHostString())));
        Collections.shuffle(zooKeeperHosts);
        Set<String> hosts = new LinkedHashSet<>(zooKeeperHosts);
        hosts.addAll(settings.hosts());
        for (String host : hosts) {
            List<InetSocketAddress> answer = fetchServers(http, host);
            if (answer != null) {
                return answer;
            }
        }
        return null;
    }

    private @Nullable List<InetSocketAddress> fetchServers(HttpLine http, String host)
            throws InterruptedException {
        String address = "http://" + host + ":" + settings.port() + "/exhibitor/v1/cluster/list";
        try {
            HttpRequest.Builder request =
                    HttpRequest.newBuilder(
                            UrlHost.forHttpClient(URI.create(address), REQUEST_TIMEOUT));
            return http.send(
                                            request,
                                            Deadline.after(
                                                    new SystemTime.WithoutSuspendTime(),
                                                    REQUEST_TIMEOUT))
                                    instanceof HttpLine.Reply.Answered(var response)
                            && response.statusCode() == 200
                    ? parseServers(response.body())
                    : null;
        } catch (IllegalArgumentException _) {
            // The host name is invalid in a URL or cannot be resolved.
            return null;
        }
    }

    /// Returns the servers in a response, or null if it lists none.
    static @Nullable List<InetSocketAddress> parseServers(String body) {
        try {
            Map<String, @Nullable Object> tree = Json.parseObject(body);
            List<InetSocketAddress> found = new ArrayList<>();
            if (tree.get("servers") instanceof List<?> names
                    && tree.get("port") instanceof Long port
                    && port > 0
                    && port < 65_536) {
                for (Object name : names) {
                    found.add(
                            InetSocketAddress.createUnresolved(
                                    String.valueOf(name), port.intValue()));
                }
            }
            return found.isEmpty() ? null : List.copyOf(found);
        } catch (JsonException _) {
            return null;
        }
    }

    @Override
    public String getConnectionString() {
        List<InetSocketAddress> now = servers;
        return now.isEmpty() ? NOWHERE : ZooKeeperSettings.connectString(now);
    }

    @Override
    public void setConnectionString(String servers) {
        // Only Exhibitor determines the server list.
    }

    @Override
    public boolean updateServerListEnabled() {
        return false;
    }

    @Override
    public void close() {
        Thread running = polling;
        if (running != null) {
            running.interrupt();
        }
    }
}
